import type en from "../en/sign-in";
import type { Same } from "../texts";

const texts: Same<typeof en> = {
  windowTitle: "Anmelden · Kubehenge",
  title: "Anmelden",
  lede: "Mit Ihrem Konto in Proxmox VE.",
  user: "Benutzername",
  password: "Passwort",
  realm: "Domäne",
  signIn: "Anmelden",
  continueWith: "Weiter mit {realm}",
  openIDNote: "Sie melden sich bei Ihrem Identitätsanbieter an und kommen dann hierher zurück.",
  wrong: "Benutzername, Passwort oder Code ist falsch.",
  openIDFailed: "Die Anmeldung beim Identitätsanbieter ist fehlgeschlagen oder hat zu lange gedauert. Versuchen Sie es erneut.",
  ended: "Ihre Sitzung ist beendet. Melden Sie sich erneut an.",
  wait: { one: "Zu viele Versuche. Noch {n} Sekunde warten.", other: "Zu viele Versuche. Noch {n} Sekunden warten." },
  tooMany: "Zu viele Versuche.",
  secondTitle: "Zweiter Faktor",
  secondOne: "Geben Sie einen Code für {user} ein.",
  secondSeveral: "Geben Sie einen Code für {user} ein, oder verwenden Sie einen anderen Faktor.",
  totpLabel: "Sechsstelliger Code",
  yubicoLabel: "Code Ihres YubiKeys",
  recoveryLabel: "Wiederherstellungsschlüssel",
  useTotp: "Code aus der App verwenden",
  useYubico: "YubiKey verwenden",
  useRecovery: "Wiederherstellungsschlüssel verwenden",
  moreDigits: { one: "Noch eine Ziffer.", other: "Noch {n} Ziffern." },
  typeFirst: "Geben Sie zuerst den Code oder Schlüssel ein.",
  continue: "Weiter",
  back: "Zurück",
};
export default texts;
