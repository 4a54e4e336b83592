/**
 * The alert rules, as pure functions of the measured figures. Each rule has one limit that raises its alert and another
 * limit that clears it. Between these limits the alert keeps its state, which prevents flapping. The `AlertTracker`
 * decides how long a condition must last.
 */

import { DISK_CLEARED, leastFreeBytes } from "@meshwork/protocol";
import type { DeathFacts } from "../live/deaths.js";
import { judgeArchive } from "./archive-rules.js";
import { judgeCalls } from "./call-rules.js";
import type { AlertCode } from "./catalogue.js";
import type { ConsoleFacts, Facts, Figure, MeshFacts, NodeFacts, ReaderFacts, TopicFacts } from "./facts.js";
import { judgeGroup } from "./group-rules.js";
import { type Disk, fullestDisks, lateTexts, type Machine, machinesOf, waitsForMachine } from "./hosts.js";
import { judgeIssuers, judgeKeptTopic, judgeLostKeeper } from "./keeper-rules.js";
import { judgeSinks, sinkFaultOf } from "./sink-rules.js";
import { above, type Judgement, listOf, type Place, type Verdict, verdict } from "./verdict.js";

const LIMITS = {
  /**
   * A CPU or memory alert is raised when a node exceeds its configured budget, and clears when the use falls to this
   * fraction of the budget.
   */
  budgetCleared: 0.9,
  /** The alert thresholds for the CPU use of a node without peers, in cores. An idle node uses less than 0.01. */
  isolatedCpuBad: 0.1,
  isolatedCpuGood: 0.05,
  /**
   * The alert thresholds for the rate of new connections. In a stable mesh, a node opens fewer than one a minute. It
   * needs those connections to check that other members are alive, and to exchange lists of gossip peers.
   */
  openedPerMinuteBad: 30,
  openedPerMinuteGood: 10,
  /** The alert thresholds for the age of a node's record, in multiples of the node's refresh interval. */
  refreshBad: 2,
  refreshGood: 1.25,
  loopDelayBadMs: 200,
  loopDelayGoodMs: 50,
  /**
   * An alert is raised if a writer's events wait longer than `waitingMs` for a keeper. It is also raised if events are
   * waiting and the writer's log has grown beyond the fraction `ownShare` of its size limit.
   */
  waitingMs: 600_000,
  ownShare: 0.8,
  /** The alert thresholds for the age of a reader's oldest unread event. */
  readerDelayBadMs: 300_000,
  readerDelayGoodMs: 60_000,
  /**
   * At least this many nodes must show signs of a network split before an alert is raised. A single node may just have
   * an outdated directory.
   */
  splitNodes: 2,
  /**
   * A node counts as split off if its directory lists clearly fewer members than the console's. The difference must
   * exceed this fraction of the mesh's live members.
   */
  splitShare: 0.1,
} as const;

export function judge(facts: Facts): Verdict[] {
  const live = new Map(facts.meshes.map((mesh) => [mesh.mesh, mesh.live]));
  return [
    ...facts.nodes.flatMap((node) => judgeNode(node, live.get(node.mesh) ?? 1)),
    ...fullestDisks(facts.nodes).map(judgeDisk),
    ...machinesOf(facts.nodes).map(judgeMachine),
    ...facts.deaths.map(died),
    ...facts.meshes.map((mesh) => split(mesh, facts.nodes)),
    ...facts.calls.flatMap(judgeCalls),
    ...judgeSinks(facts.topics),
    ...facts.topics.flatMap(judgeTopic),
    ...facts.keptTopics.map(judgeKeptTopic),
    ...(facts.lostKeepers ?? []).map((keeper) => judgeLostKeeper(keeper, facts)),
    ...(facts.issuers ?? []).map(judgeIssuers),
    ...judgeConsole(facts.console),
  ];
}

function judgeTopic(facts: TopicFacts): Verdict[] {
  const { node: name, mesh, topic, ageMs, waiting, waitingMs, ownShare, lacks, lateReaders, damagedFiles } = facts;
  const of = (code: AlertCode, value: number, isBad: boolean, headline: string, cause: string) => ({
    ...verdict(code, `${name} ${topic}`, { name, mesh }, { value, ageMs }, 0, isBad ? "bad" : "good", cause),
    headline,
    about: { mesh, topic },
  });
  const isWaiting = waitingMs > LIMITS.waitingMs || ownShare > LIMITS.ownShare;
  const since = `${Math.max(1, Math.round(waitingMs / 60_000))} min`;
  const waits = `${waiting === 1 ? `1 event of ${topic} waits` : `${waiting} events of ${topic} wait`} for a keeper`;
  const full = ownShare > LIMITS.ownShare ? `, and fill ${Math.round(100 * ownShare)} % of the space for them` : "";
  const lacking = `the node lacks ${lacks} events of ${topic} that another keeper has`;
  const readers = `${lateReaders} reader(s) of ${topic} will soon lose events`;
  return [
    of("M019", waiting, isWaiting, waits, `${waits}, the oldest for ${since}${full}`),
    {
      ...of("M020", lacks, lacks > 0, `A keeper lacks events of ${topic}`, lacking),
      parts: facts.keepersAhead?.map((other) => [name, other]),
    },
    of("M021", lateReaders, lateReaders > 0, readers, readers),
    of(
      "M022",
      damagedFiles,
      damagedFiles > 0,
      facts.missing ? `Events of ${topic} are missing` : `Stored events of ${topic} are damaged`,
      facts.missing
        ? `${facts.missing} event(s) of ${topic} are missing on this node`
        : `${damagedFiles} file(s) of ${topic} are damaged`,
    ),
    of(
      "M034",
      Number(facts.isForbidden === true),
      facts.isForbidden === true,
      `A rule forbids a copy of ${topic}`,
      `the node is told to keep or follow ${topic}, but a rule forbids that`,
    ),
    ...judgeArchive(facts),
    ...facts.readers.map((reader) => judgeReader(facts, reader)),
    ...facts.groups.flatMap((group) => judgeGroup(facts, group)),
  ];
}

function judgeReader(facts: TopicFacts, { name, behind, delayMs }: ReaderFacts): Verdict {
  const { mesh, topic, ageMs } = facts;
  const delay = { value: delayMs, ageMs };
  const { readerDelayBadMs, readerDelayGoodMs } = LIMITS;
  const judgement = above(delay, readerDelayBadMs, readerDelayGoodMs);
  const events = behind === 1 ? "1 event" : `${behind} events`;
  const cause = `the node has not taken ${events} of ${topic}, the oldest for ${Math.round(delayMs / 60_000)} min`;
  const judged = verdict("M024", `${topic} ${name}`, { name, mesh }, delay, readerDelayBadMs, judgement, cause);
  const fault = name.startsWith("sink ") ? sinkFaultOf(facts) : undefined;
  const headline = `A reader of ${topic} is ${events} behind`;
  // The name of a reader ends with the name of its node, as in "billing at shop.hub.c13c29".
  const parts = [name.split(" ").slice(-1)];
  return { ...judged, badForMs: delayMs, about: { mesh, topic }, headline, fault, parts };
}

function judgeNode(node: NodeFacts, meshLive: number): Verdict[] {
  const { name, mesh, peers, cpuUsedCores: cpu } = node;
  const of = (code: AlertCode, figure: Figure | undefined, limit: number, judgement: Judgement, cause: string) =>
    verdict(code, node.id, { name, mesh }, figure, limit, judgement, cause);
  const alone = peers?.value === 0;
  const opened = node.connectionsOpenedPerMinute;
  const dropped = node.telemetryDropped;
  const further = node.furtherConnections;
  return [
    overBudget("M001", node, cpu, node.cpuBudgetCores, (value) => `${value.toFixed(2)} cores`),
    overBudget("M002", node, node.ramUsedBytes, node.ramBudgetBytes, (value) => `${Math.round(value / 2 ** 20)} MiB`),
    of(
      "M003",
      peers,
      0,
      alone && meshLive > 1 ? "bad" : "good",
      `the node has no neighbours, and its mesh has ${meshLive} live members`,
    ),
    of(
      "M004",
      peers === undefined ? undefined : cpu,
      LIMITS.isolatedCpuBad,
      alone ? above(cpu, LIMITS.isolatedCpuBad, LIMITS.isolatedCpuGood) : "good",
      `the node uses ${cpu?.value.toFixed(2)} cores and has no neighbours`,
    ),
    of("M005", further, 0, above(further, 0, 0), `the node has ${further?.value} connection(s) more than peers`),
    {
      ...of("M006", node.oneSidedLinks, 0, above(node.oneSidedLinks, 0, 0), ghosts(node.oneSidedTo)),
      parts: [...node.oneSidedTo.holds, ...node.oneSidedTo.heldBy].map((other) => [name, other]),
    },
    of(
      "M007",
      opened,
      LIMITS.openedPerMinuteBad,
      above(opened, LIMITS.openedPerMinuteBad, LIMITS.openedPerMinuteGood),
      `the node opened ${Math.round(opened?.value ?? 0)} connections per minute`,
    ),
    refreshLate(node),
    of("M010", dropped, 0, above(dropped, 0, 0), `the node lost ${dropped?.value} spans in the last few minutes`),
    of("M016", node.overflows, 0, above(node.overflows, 0, 0), `${node.overflows?.value} messages met a full queue`),
    loopLate(node),
    of("M012", { value: 0, ageMs: 0 }, 0, "good", ""),
  ];
}

/**
 * Checks whether a node's event loop is delayed too much. A delay is measured only after it has ended, so the result
 * says that the problem has already lasted for the length of the delay (`badForMs`).
 */
function loopLate(node: NodeFacts): Verdict {
  const { id, name, mesh, loopDelayMs } = node;
  const { loopDelayBadMs, loopDelayGoodMs } = LIMITS;
  const judgement = waitsForMachine(node) ? "good" : above(loopDelayMs, loopDelayBadMs, loopDelayGoodMs);
  const { cause, headline } = lateTexts(node);
  const judged = verdict("M015", id, { name, mesh }, loopDelayMs, loopDelayBadMs, judgement, cause);
  return { ...judged, headline, badForMs: loopDelayMs?.value ?? 0 };
}

function judgeMachine({ host, node: name, names, delay }: Machine): Verdict {
  const { loopDelayBadMs, loopDelayGoodMs } = LIMITS;
  const late = Math.round(delay?.value ?? 0);
  const cause = `the event loops of ${listOf(names)} were up to ${late} ms late, because their machine had no processor for them`;
  const judgement = above(delay, loopDelayBadMs, loopDelayGoodMs);
  return verdict("M023", host, { name, mesh: null }, delay, loopDelayBadMs, judgement, cause);
}

function judgeDisk({ host, names, free, sizeBytes }: Disk): Verdict {
  const limit = leastFreeBytes(sizeBytes);
  const freeBytes = free?.value ?? 0;
  const judgement = freeBytes < limit ? "bad" : freeBytes >= DISK_CLEARED * limit ? "good" : "between";
  const gib = (bytes: number) => `${(bytes / 2 ** 30).toFixed(1)} GiB`;
  const cause = `${gib(freeBytes)} of ${gib(sizeBytes)} are free on the disk of ${listOf(names)}`;
  const judged = verdict("M017", host, { name: names[0]!, mesh: null }, free, limit, judgement, cause);
  if (free?.value !== 0) return judged;
  const refused = `the disk of ${listOf(names)} takes nothing more: it is full, read-only or broken, or has a quota`;
  return { ...judged, cause: refused, headline: "A disk takes no more data" };
}

function overBudget(
  code: "M001" | "M002",
  { id, name, mesh }: NodeFacts,
  used: Figure | undefined,
  budget: number | undefined,
  text: (value: number) => string,
): Verdict {
  const known = budget !== undefined && budget > 0 ? used : undefined;
  const limit = budget ?? 0;
  const cause = `the node uses ${text(used?.value ?? 0)}, and its budget is ${text(limit)}`;
  return verdict(code, id, { name, mesh }, known, limit, above(known, limit, limit * LIMITS.budgetCleared), cause);
}

function refreshLate({ id, name, mesh, record }: NodeFacts): Verdict {
  const limit = (record?.refreshIntervalMs ?? 0) * LIMITS.refreshBad;
  const age = record === undefined ? undefined : { value: record.ageMs, ageMs: 0 };
  const good = (record?.refreshIntervalMs ?? 0) * LIMITS.refreshGood;
  const [seconds, interval] = [record?.ageMs ?? 0, record?.refreshIntervalMs ?? 0].map((ms) => Math.round(ms / 1_000));
  const cause = `the node's record is ${seconds} s old, and its refresh interval is ${interval} s`;
  return verdict("M009", id, { name, mesh }, age, limit, above(age, limit, good), cause);
}

function died({ id, name, mesh, forMs, isDeclared, process, by }: DeathFacts): Verdict {
  const signers = by.join(" and ");
  const said = isDeclared
    ? `the node was declared dead by ${signers}`
    : `the node stopped refreshing its record, according to ${signers}`;
  const cause = process === undefined ? said : `the node's process ${process}${isDeclared ? `, and ${said}` : ""}`;
  return { ...verdict("M012", id, { name, mesh }, { value: 1, ageMs: 0 }, 0, "bad", cause), by, badForMs: forMs };
}

/**
 * Describes a node's one-sided neighbour relations for an alert. The text names the neighbours that do not list the
 * node, and the nodes that wrongly list it as their neighbour.
 */
function ghosts({ holds, heldBy }: NodeFacts["oneSidedTo"]): string {
  const parts = [
    ...(holds.length > 0 ? [`the node has neighbours that do not list it: ${listOf(holds)}`] : []),
    ...(heldBy.length > 0 ? [`the node is a neighbour of nodes that it does not list: ${listOf(heldBy)}`] : []),
  ];
  return parts.join("; ");
}

/**
 * Checks whether the mesh has split. A split has three signs:
 * - The nodes' directories differ in size.
 * - Some nodes report a live member as suspected or dead.
 * - Nodes still send reports although the console's directory lists them as gone.
 */
function split({ mesh, live, doubted, cutOff }: MeshFacts, nodes: readonly NodeFacts[]): Verdict {
  const told = nodes.filter((node) => node.mesh === mesh && node.ownMeshListed !== undefined);
  const least = live - Math.max(1, Math.floor(live * LIMITS.splitShare));
  const behind = told.filter(({ ownMeshListed, ownMeshNewer }) => ownMeshListed!.value + ownMeshNewer < least);
  const signs: [number, string][] = [
    [behind.length, `${listOf(behind.map(({ name }) => name))} list fewer than ${least} of the mesh's ${live} members`],
    [doubted.length, `at least two nodes each suspect or have given up ${listOf(doubted)}`],
    [cutOff.length, `${listOf(cutOff)} still report, although the console's directory considers them gone`],
  ];
  const seen = signs.filter(([count]) => count >= LIMITS.splitNodes);
  const value = Math.max(...signs.map(([count]) => count));
  const ageMs = Math.max(0, ...told.map(({ ownMeshListed }) => ownMeshListed!.ageMs));
  const figure = told.length === 0 && value === 0 ? undefined : { value, ageMs };
  const cause = seen.map(([, text]) => text).join("; ");
  return verdict(
    "M008",
    mesh,
    { name: null, mesh },
    figure,
    LIMITS.splitNodes,
    seen.length > 0 ? "bad" : "good",
    cause,
  );
}

function judgeConsole({ name, loopDelayMs, rejectedSpans, webhook }: ConsoleFacts): Verdict[] {
  const delay = { value: loopDelayMs, ageMs: 0 };
  const { loopDelayBadMs, loopDelayGoodMs } = LIMITS;
  const lag = above(delay, loopDelayBadMs, loopDelayGoodMs);
  const rejected = { value: rejectedSpans, ageMs: 0 };
  const refused = `the console refused ${rejectedSpans} spans in the last few minutes because they were malformed or above a limit`;
  const at = { name, mesh: null };
  return [
    verdict(
      "M011",
      "console",
      at,
      delay,
      loopDelayBadMs,
      lag,
      `the console's event loop was up to ${Math.round(loopDelayMs)} ms late`,
    ),
    verdict("M010", "console", at, rejected, 0, above(rejected, 0, 0), refused),
    ...(webhook === undefined ? [] : [judgeWebhook(webhook, at)]),
  ];
}

function judgeWebhook({ undelivered, why }: NonNullable<ConsoleFacts["webhook"]>, at: Place): Verdict {
  const figure = { value: undelivered, ageMs: 0 };
  const cause = `${undelivered === 1 ? "an alert" : `${undelivered} alerts`} did not reach the webhook: ${why}`;
  return verdict("M018", "console", at, figure, 0, above(figure, 0, 0), cause);
}
