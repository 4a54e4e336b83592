/**
 * Collects each node's view of which members are alive, suspected or dead, mainly from telemetry. A node sends a span
 * when it sees a member change state, and reports once a minute how many members it suspects. Spans can be lost, so a
 * collected view may be out of date. The console therefore requests the directories of the nodes that seem to disagree
 * with it. It asks one node at a time, and only while a client watches the console.
 *
 * Telemetry is used even if the console considers its sender dead, because the sender may be on the other side of a
 * network split.
 *
 * `LiveState` owns this object. observations.ts explains when a node's view of a member is forgotten.
 */
import type { DirectoryChange, MeshNode, RemoteDirectoryEntry } from "@meshwork/node";
import type { IntakeSpan } from "@meshwork/telemetry";
import type { ConsoleClock } from "../ports/clock.js";
import { isDeparted, isEnded, isLive } from "../schemas/node-states.js";
import { nodeIdOf, peerIdOf, STATE_BY_SPAN } from "../store/vocabulary.js";
import type { MemberEvents } from "./member-events.js";
import type { NodeRow } from "./node-row.js";
import type { NodeTable } from "./node-table.js";
import { type Observation, Observations } from "./observations.js";

/**
 * If a node sends nothing for this long, the console forgets what that node has said about other members. Nodes report
 * once a minute, so this time means two missed reports.
 */
const SILENT_MS = 150_000;
const ASK_AGAIN_MS = 30_000;
/**
 * The minimum time between two requests for a node's directory. Requests must be rare, because a directory has 250 kB
 * in a mesh of a thousand nodes.
 */
const ASK_GAP_MS = 5_000;
const ASK_TIMEOUT_MS = 1_500;

export class ObserverViews {
  readonly #node: MeshNode;
  readonly #clock: ConsoleClock;
  readonly #nodes: NodeTable;
  readonly #events: MemberEvents;
  readonly #observations: Observations;
  /**
   * When each node was last asked for its directory. An entry is removed when its node agrees with the console about
   * all members again.
   */
  readonly #askedMs = new Map<string, number>();
  #lastAskedMs = Number.NEGATIVE_INFINITY;
  #isAsking = false;

  constructor(node: MeshNode, clock: ConsoleClock, nodes: NodeTable, events: MemberEvents) {
    this.#node = node;
    this.#clock = clock;
    this.#nodes = nodes;
    this.#events = events;
    this.#observations = new Observations({
      stateOf: (id) => nodes.get(id)?.state,
      isHeard: (id, nowMs) => isStillHeard(nodes.get(id), nowMs),
    });
  }

  get size(): number {
    return this.#observations.size;
  }

  of(memberId: string): readonly Observation[] {
    return this.#observations.of(memberId);
  }

  changed(change: DirectoryChange): void {
    const begins = change.kind === "joined" || (change.kind === "updated" && hasRestarted(change));
    if (!begins && change.kind !== "left") return;
    const { id } = change.entry;
    this.#observations.forgetMember(id);
    // Also drop what this member has reported about other members. The member has restarted, left or come back, so
    // those reports are out of date.
    this.#touch(this.#observations.withdraw(id));
  }

  /**
   * Replaces everything that a node has reported about other members with the states in the directory that it has just
   * returned.
   */
  receiveDirectory(observerId: string, lines: readonly RemoteDirectoryEntry[]): void {
    const nowMs = this.#clock.nowMs();
    const listed = new Set(lines.map(({ id }) => id));
    this.#touch(this.#observations.withdraw(observerId, (memberId) => !listed.has(memberId)));
    for (const { id, state, stateAgeMs } of lines) this.#store(observerId, id, state, nowMs - (stateAgeMs ?? 0), nowMs);
  }

  /** Records a span in which a node reports another node as suspected, dead or alive again. */
  receivePeerSpan(span: IntakeSpan): void {
    const state = STATE_BY_SPAN.get(span.name);
    const [observerId, memberId] = [nodeIdOf(span), peerIdOf(span)];
    if (state === undefined || observerId === null || memberId === null) return;
    const nowMs = this.#clock.nowMs();
    const before = this.#observations.of(memberId).find((view) => view.observerId === observerId)?.state;
    const isNews = this.#store(observerId, memberId, state, nowMs, nowMs);
    // Log no event if a node reports that a dead member has returned. The console learns of the return from its own
    // directory.
    if (isNews && (state !== "alive" || before === "suspected")) this.#events.observed(observerId, memberId, state);
  }

  /**
   * Records that a node has sent its periodic metrics. `suspected` is the number of members that the node suspects, or
   * undefined if the metrics lack this number.
   */
  receiveReport(id: string, suspected: number | undefined): void {
    const row = this.#nodes.get(id);
    if (row === undefined) return;
    row.heardAtMs = this.#clock.nowMs();
    if (suspected === 0) this.#touch(this.#observations.withdraw(id, (_, state) => state === "suspected"));
  }

  sweep(nowMs: number): void {
    this.#touch(this.#observations.sweep(nowMs));
  }

  /**
   * Picks one node that disagrees with the console about a member's state, and requests that node's directory. Does
   * nothing if the previous request is unfinished or too recent. Called every second while a client watches the
   * console.
   */
  askDissenters(): void {
    const nowMs = this.#clock.nowMs();
    const dissenters = this.#observations.dissenters();
    for (const id of this.#askedMs.keys()) if (!dissenters.has(id)) this.#askedMs.delete(id);
    if (this.#isAsking || nowMs - this.#lastAskedMs < ASK_GAP_MS) return;
    const heardMs = ([id, reportedMs]: readonly [string, number]) =>
      Math.max(reportedMs, this.#askedMs.get(id) ?? reportedMs);
    const canBeAsked = (id: string) => isLive(this.#nodes.get(id)?.state ?? "expired");
    const due = [...dissenters]
      .filter((each) => nowMs - heardMs(each) >= ASK_AGAIN_MS && canBeAsked(each[0]))
      .sort((a, b) => heardMs(a) - heardMs(b))[0];
    if (due !== undefined) void this.#ask(due[0], nowMs);
  }

  async #ask(id: string, nowMs: number): Promise<void> {
    this.#isAsking = true;
    this.#lastAskedMs = nowMs;
    this.#askedMs.set(id, nowMs);
    try {
      this.receiveDirectory(id, await this.#node.directoryOf(id, { timeoutMs: ASK_TIMEOUT_MS }));
    } catch {
      // Ignore the failed request. The console keeps using the queried node's earlier reports about other members, for
      // as long as that node still sends metrics.
    } finally {
      this.#isAsking = false;
    }
  }

  /**
   * Stores the state in which one node sees a member, and returns whether that state is new. Stores nothing if the
   * reporting node is the console's own node. It also stores nothing unless the console lists both the reporting node
   * and the member.
   */
  #store(observerId: string, memberId: string, state: string, sinceMs: number, nowMs: number): boolean {
    const [observer, member] = [this.#nodes.get(observerId), this.#nodes.get(memberId)];
    if (observer === undefined || hasEnded(observer) || observerId === this.#node.id) return false;
    if (member === undefined || member === observer || (member.state === "left" && !isDeparted(state))) return false;
    observer.heardAtMs = nowMs;
    const isNews = this.#observations.store(memberId, { observerId, state, sinceMs, reportedMs: nowMs });
    if (isNews) this.#nodes.touch(memberId);
    return isNews;
  }

  #touch(ids: readonly string[]): void {
    for (const id of ids) this.#nodes.touch(id);
  }
}

function isStillHeard(row: NodeRow | undefined, nowMs: number): boolean {
  return row !== undefined && !hasEnded(row) && nowMs - row.heardAtMs <= SILENT_MS;
}

/**
 * Whether the node has ended, according to the node itself or the supervisor. A death that other nodes declared does
 * not count.
 */
function hasEnded({ state, process, processGone }: NodeRow): boolean {
  return processGone || isEnded(process?.state) || state === "left" || state === "exited" || state === "starting";
}

function hasRestarted({ entry, previous }: Extract<DirectoryChange, { kind: "updated" }>): boolean {
  return entry.record.generation !== previous.record.generation;
}
