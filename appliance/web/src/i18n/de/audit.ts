import type en from "../en/audit";
import type { Same } from "../texts";

const texts: Same<typeof en> = {
  title: "Audit-Log",
  home: "Start",
  lede: "Wer was von wo geändert, sich angemeldet oder eine Kubeconfig heruntergeladen hat. Neueste zuerst.",
  time: "Zeit",
  user: "Benutzer",
  from: "Quelle",
  what: "Aktion",
  on: "Objekt",
  result: "Ergebnis",
  refusedWhy: "Abgelehnt: {reason}",
  "what-commit": "Änderung",
  "what-push": "Push",
  "what-kubeconfig": "Kubeconfig",
  "what-sign-in": "Anmeldung",
  "what-sign-out": "Abmeldung",
  filter: "Filtern",
  filterHint: "Benutzer, Cluster oder Wörter",
  which: "Ereignisfilter",
  all: "Alle",
  onlyRefused: "Nur abgelehnte",
  howMany: "Anzahl der Ereignisse",
  newest: "Neueste {n}",
  none: "Noch keine Ereignisse",
  noneFound: "Keine passenden Ereignisse",
  nobody: "niemand",
  more: "Ältere Ereignisse stehen in audit.jsonl im Datenverzeichnis der Appliance.",
};
export default texts;
