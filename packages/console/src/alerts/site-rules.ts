/**
 * The alert rules for a roster: silent sites, leaves with nearly full disks, and a roster that is full.
 *
 * 1. A silent site gets an alert of its own, and keeps that alert until the site is back.
 * 2. If a mesh would have more than `MAX_OWN` such alerts, the further sites share one alert. While the shared alert
 *    lasts, each site that falls silent joins it. A large outage therefore raises only a few alerts, and no new alerts
 *    are raised while the sites return.
 */
import { SITE_LIMITS } from "@meshwork/protocol";
import type { OverdueSite, RosterFacts } from "../sites/roster-facts.js";
import { above, listOf, type Verdict, verdict } from "./verdict.js";

const MAX_OWN = 10;

type Naming = (site: Pick<OverdueSite, "name" | "label">) => string;
const labelOf: Naming = ({ label, name }) => label ?? name;
const nameOf: Naming = ({ name }) => name;

/**
 * Evaluates the alert rules for the sites of a roster. `alerted` names the sites and meshes that already have an open
 * or dismissed alert M027, which reports silent sites.
 */
export function judgeRoster(roster: RosterFacts, alerted: ReadonlySet<string>): Verdict[] {
  const { mesh, ageMs, silent, unchecked, listed, isFull } = roster;
  const isKnown = roster.unknownForMs === undefined;
  const subjectOf = ({ id }: OverdueSite) => `${mesh}/${id}`;
  const own = new Set([...alerted].filter((subject) => subject.startsWith(`${mesh}/`)));
  const further = silent.filter((site) => !own.has(subjectOf(site)));
  if (!alerted.has(mesh) && own.size + further.length <= MAX_OWN) for (const site of further) own.add(subjectOf(site));

  const judgeSites = (subject: string, isMeant: (site: OverdueSite) => boolean): Verdict => {
    const sites = isKnown ? silent.filter(isMeant) : [];
    const [oldest] = sites;
    if (oldest === undefined) {
      const figure = isKnown && !unchecked.some(isMeant) ? { value: 0, ageMs } : undefined;
      return verdict("M027", subject, { name: null, mesh }, figure, 0, "good", "");
    }
    const place = { name: subject === mesh ? null : oldest.name, mesh };
    const judged = verdict("M027", subject, place, { value: sites.length, ageMs }, 0, "bad", causeOf(sites, labelOf));
    return { ...judged, badForMs: oldest.forMs, causeByName: causeOf(sites, nameOf) };
  };
  const size = isKnown ? { value: listed, ageMs } : undefined;
  const full = `the roster of ${mesh} lists ${listed} sites, and takes no further ones`;
  return [
    ...[...own].map((subject) => judgeSites(subject, (site) => subjectOf(site) === subject)),
    judgeSites(mesh, (site) => !own.has(subjectOf(site))),
    verdict("M029", mesh, { name: null, mesh }, size, SITE_LIMITS.sites, isFull ? "bad" : "good", full),
    judgeLeafDisks(roster),
  ];
}

function judgeLeafDisks({ mesh, ageMs, lowDisks, readOnlyDisks, unknownForMs }: RosterFacts): Verdict {
  const figure = unknownForMs === undefined ? { value: lowDisks.length, ageMs } : undefined;
  const full = lowDisks.filter((site) => !readOnlyDisks.includes(site));
  const causeBy = (naming: Naming) =>
    Object.entries({ "read-only": readOnlyDisks, "nearly full": full })
      .flatMap(([state, sites]) => (sites.length > 0 ? `the disk is ${state} on ${listOf(sites.map(naming))}` : []))
      .join(", and ");
  const judged = {
    ...verdict("M033", mesh, { name: null, mesh }, figure, 0, above(figure, 0, 0), causeBy(labelOf)),
    causeByName: causeBy(nameOf),
  };
  return readOnlyDisks.length > 0 ? { ...judged, headline: "Disk of a leaf is read-only" } : judged;
}

/** Describes the silent sites. Times are in UTC, because the text also goes to chats and logs in any time zone. */
function causeOf(sites: readonly OverdueSite[], naming: Naming): string {
  const names = listOf(sites.map(naming));
  const time = new Date(sites[0]!.lastContactMs).toJSON()?.slice(0, 16).replace("T", " ");
  return sites.length === 1
    ? `the last contact with ${names} was at ${time} UTC`
    : `${sites.length} sites are silent, the first one since ${time} UTC: ${names}`;
}
