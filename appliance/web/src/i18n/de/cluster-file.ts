import type en from "../en/cluster-file";
import type { Same } from "../texts";

const texts: Same<typeof en> = {
  file: "Datei",
  theFile: "die Datei",
  cloneLine: "den Befehl zum Klonen",
  asOf: "Stand {commit}",
  none: "Die Datei kann nicht angezeigt werden",
  noneHint: "Der Claim besteht aus gemeinsam genutzten Dateien. Klonen Sie das Repository, um sie zu sehen.",
  edit: "Bearbeiten mit Git",
  editText: "Jede Änderung auf dieser Seite bearbeitet diese Datei. Sie können sie auch mit Git bearbeiten; Kommentare bleiben erhalten:",
  problems: "Fehler",
};
export default texts;
