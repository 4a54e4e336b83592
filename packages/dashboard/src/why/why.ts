/**
 * Pure functions that explain why node A does not see node B. They use the latest events, and the directories,
 * connections and processes of both nodes. Each finding states its source. If a node did not answer, that is reported
 * as a finding too.
 */
import type { DirectoryLine, DirectoryView, EventView, LinkView, NodeView } from "@meshwork/console/api-types";
import { ageText } from "../format/texts.js";

const ID = /[0-9a-f]{64}/g;
const PROCESS_EVENTS: readonly string[] = ["process.frozen", "process.exited"];

export interface WhyFacts {
  readonly a: NodeView;
  readonly b: NodeView;
  /**
   * The directories of the two nodes `a` and `b`. A directory is null if its node did not answer, and `failureOfA` or
   * `failureOfB` then says why.
   */
  readonly ofA: DirectoryView | null;
  readonly ofB: DirectoryView | null;
  readonly failureOfA: string | null;
  readonly failureOfB: string | null;
  readonly links: readonly LinkView[];
  /**
   * The latest entries of the console's event log, such as suspicions and departures of nodes. The newest entry comes
   * first.
   */
  readonly events: readonly EventView[];
}

export interface Finding {
  readonly tone: "good" | "warn" | "bad" | "plain";
  readonly text: string;
}

export interface Why {
  readonly verdict: Finding;
  readonly findings: readonly Finding[];
}

export function whyOf(facts: WhyFacts): Why {
  const { a, b, ofA } = facts;
  const line = lineOf(ofA, b);
  const findings = [
    directoryFinding(a, b, ofA, facts.failureOfA),
    directoryFinding(b, a, facts.ofB, facts.failureOfB),
    linkFinding(facts),
    ...processFindings(a, facts.events),
    ...processFindings(b, facts.events),
    ...lastEvents(facts),
  ];
  return { verdict: verdictOf(facts, line), findings };
}

function verdictOf(facts: WhyFacts, line: DirectoryLine | undefined): Finding {
  const { a, b, ofA } = facts;
  const [nameA, nameB] = [nameOf(a), nameOf(b)];
  if (ofA === null) return silenceOf(facts);
  if (line?.state === "alive") return { tone: "good", text: `${nameA} sees ${nameB}` };
  if (line?.state === "suspected")
    return { tone: "warn", text: `${nameA} sees ${nameB} but suspects it, because it has not responded lately` };
  if (line?.siteState !== undefined)
    return { tone: "plain", text: `${nameA} does not see ${nameB}: ${nameB} is ${line.siteState}` };
  if (line !== undefined) {
    const by = line.accusedBy.length === 0 ? "" : ` by ${line.accusedBy.join(" and ")}`;
    const how = line.state === "left" ? "left its mesh" : line.state === "dead" ? `was declared dead${by}` : line.state;
    const since = line.stateAgeMs === null ? "" : ` ${ageText(line.stateAgeMs)} ago`;
    return { tone: "bad", text: `${nameA} does not see ${nameB}: ${nameB} ${how}${since}` };
  }
  // A node lists its neighbours for every mesh that it takes part in. If A has no such list for B's mesh, A does not
  // observe that mesh.
  if (a.mesh !== b.mesh && !(b.mesh in (a.activeViews ?? {})))
    return {
      tone: "plain",
      text: `${nameA} does not see ${nameB}. This is expected: ${nameA} is in ${a.mesh} and does not observe ${b.mesh}`,
    };
  if (!b.live)
    return {
      tone: "bad",
      text: `${nameA} does not see ${nameB}. The console also lists it as ${b.siteState ?? b.state}`,
    };
  return {
    tone: "bad",
    text: `${nameA} has no record of ${nameB}: none has arrived, or it was removed long ago`,
  };
}

/**
 * Explains why node A did not answer the request for its directory. If A's process is frozen or has ended, or A is not
 * live, that is the explanation. Otherwise the request's error is shown.
 */
function silenceOf({ a, failureOfA, events }: WhyFacts): Finding {
  const [own] = processFindings(a, events);
  if (own !== undefined) return own;
  if (!a.live) return { tone: "bad", text: `${nameOf(a)} is ${a.state}, so it sees nobody` };
  const why = failureOfA === null ? "" : `: ${failureOfA.replaceAll(ID, (id) => id.slice(0, 6))}`;
  return { tone: "warn", text: `${nameOf(a)} did not answer${why}` };
}

function directoryFinding(
  observer: NodeView,
  subject: NodeView,
  view: DirectoryView | null,
  failure: string | null,
): Finding {
  const [name, other] = [nameOf(observer), nameOf(subject)];
  if (view === null)
    return { tone: "warn", text: `${name}'s directory: no answer${failure === null ? "" : ` (${failure})`}` };
  const line = lineOf(view, subject);
  if (line === undefined)
    return {
      tone: "bad",
      text: `${name}'s directory: ${other} is missing among its ${view.entries.length} live members`,
    };
  const since = line.stateAgeMs === null || line.state === "alive" ? "" : ` for ${ageText(line.stateAgeMs)}`;
  const tone = line.state === "alive" ? "good" : line.state === "suspected" ? "warn" : "bad";
  const by = line.accusedBy.length === 0 ? "" : `, by ${line.accusedBy.join(" and ")}`;
  return {
    tone,
    text: `${name}'s directory: ${other} is ${line.state}${since}${by}; record ${ageText(line.ageMs)} old, address ${line.location ?? "unknown"}`,
  };
}

function linkFinding({ a, b, links }: WhyFacts): Finding {
  const between = links.filter((link) => (link.a === a.id && link.b === b.id) || (link.a === b.id && link.b === a.id));
  if (between.length === 0)
    return {
      tone: "plain",
      text: "no link between them. This is normal: a node links to only a few others, and records spread by gossip",
    };
  const told = between.map((link) => {
    const [ofA, ofB] = link.a === a.id ? [link.aReports, link.bReports] : [link.bReports, link.aReports];
    if (ofA === true && ofB === true) return `in ${link.mesh}, reported by both ends`;
    return `in ${link.mesh}, reported only by ${ofA === true ? nameOf(a) : nameOf(b)}`;
  });
  const whole = between.every((link) => link.aReports === true && link.bReports === true);
  return { tone: whole ? "good" : "warn", text: `link between them: ${told.join("; ")}` };
}

function processFindings(node: NodeView, events: readonly EventView[]): Finding[] {
  const state = node.process?.state;
  const changed = events.find((event) => event.node === node.name && PROCESS_EVENTS.includes(event.kind));
  const age = changed === undefined ? null : ageText(changed.ageMs);
  if (state === "frozen") {
    const lasting = age === null ? "is frozen" : `has been frozen for ${age}`;
    return [{ tone: "bad", text: `${nameOf(node)}'s process ${lasting} and cannot respond until it is thawed` }];
  }
  if (state === "exited" || (node.process?.supervised === true && node.process.pid === null && !node.live))
    return [{ tone: "bad", text: `${nameOf(node)}'s process has ended${age === null ? "" : `, ${age} ago`}` }];
  return [];
}

/** The latest suspicion and the latest departure of each node. */
function lastEvents({ a, b, events }: WhyFacts): Finding[] {
  return [b, a].flatMap((node) => {
    const own = events.filter((event) => event.node !== null && event.node === node.name);
    const last = (kinds: readonly string[]) => own.find(({ kind }) => kinds.includes(kind));
    return [last(["node.suspected"]), last(["node.dead", "node.left", "node.expired"])]
      .filter((event) => event !== undefined)
      .map((event): Finding => ({ tone: "warn", text: `${ageText(event.ageMs)} ago: ${event.message}` }));
  });
}

function lineOf(view: DirectoryView | null, { id }: NodeView): DirectoryLine | undefined {
  return view?.entries.find((line) => line.id === id) ?? view?.departed.find((line) => line.id === id);
}

function nameOf({ name, key }: NodeView): string {
  return name ?? key;
}
