import type en from "../en/cluster-events";
import type { Same } from "../texts";

const texts: Same<typeof en> = {
  title: "Ereignisse",
  time: "Zeit",
  type: "Typ",
  reason: "Grund",
  object: "Objekt",
  message: "Meldung",
  count: "Anzahl",
  phoneLine: { one: "{reason}, {object}", other: "{reason}, {object}, {n}-mal" },
  warning: "Warnung",
  past: "Frühere Warnung",
  normal: "Normal",
  onlyWarnings: "Nur Warnungen",
  all: "Alle",
  which: "Ereignisfilter",
  none: "Keine Ereignisse",
  noneHint: "Kubernetes speichert Ereignisse eine Stunde lang. Der aktuelle Status des Clusters steht in der Übersicht.",
  noWarnings: "Keine Warnungen",
};
export default texts;
