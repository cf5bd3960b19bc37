import type { Section } from "../texts";

export default {
  file: "File",
  theFile: "the file",
  cloneLine: "the clone command",
  asOf: "as of {commit}",
  none: "The file cannot be shown",
  noneHint: "The claim is built from shared files. Clone the repository to see them.",
  edit: "Editing with Git",
  editText: "Every change on this page edits this file. You can also edit it with Git; comments are kept:",
  problems: "Errors",
} as const satisfies Section;
