/**
 * Words the events of sites for people. A site with an allowance is offline, however its node has departed. The words
 * are chosen when an event is shown, because a console logs earlier departures before it has loaded the roster.
 */
import type { HistoryMark } from "../schemas/api-types.js";
import type { Rosters } from "./rosters.js";
import { hasAllowance } from "./site-views.js";

const DEPARTURES: ReadonlySet<string> = new Set(["node.dead", "node.expired", "node.left"]);

/** Returns the event as people should see it. Its `kind` stays, because scripts select by it. */
export function inSiteWords<Event extends Omit<HistoryMark, "peer">>(event: Event, rosters: Rosters): Event {
  const { kind, node, message } = event;
  const site = node === null ? undefined : rosters.siteOf(node);
  if (site === undefined || !hasAllowance(site)) return event;
  if (kind === "node.joined") return { ...event, message: message.replace(/\(it was \w+\)$/, "(it was offline)") };
  if (!DEPARTURES.has(kind)) return event;
  const offline = `${node} is offline${kind === "node.left" ? " (shut down)" : ""}`;
  return { ...event, severity: "info", siteState: "offline", message: offline };
}
