/**
 * Floods a node with the inputs of one test case (`Row`), in each of the ways of sending that `FLOODS` lists. The
 * sender is one peer or client that ignores the node's limits. The result lists which of these four failures occurred:
 *
 * 1. `time`: one turn of the event loop takes over 50 ms of processor time.
 * 2. `memory`: heap and buffers grow by more than the sender's share plus 10 %.
 * 3. `others`: an ordinary request of another peer or client is refused, or not answered.
 * 4. `leftovers`: after the sender has disconnected, the node's in-memory collections or its memory use do not return
 * to their initial size.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { limitsFor, POOLS, type PoolName, SMALL_MACHINE_BYTES, shareOf } from "@meshwork/protocol";
import { type Effort, FLOODS, type Input } from "./floods.js";
import type { GreedyClient, GreedyPeer, Measurement, Stand } from "./stand.js";
import type { Wire } from "./wires.js";

const MIB = 2 ** 20;
const MAX_TURN_MS = 50;
const ONLY = new RegExp(process.env.SHARES_ONLY ?? "");
const EFFORT: Effort = { ms: 350, bytes: 128 * MIB, connections: 600 };
/** How long to wait after sending the last byte of a flood, so that the node can finish processing the input. */
const WORK_MS = 60;
const FLOOD_ATTEMPTS = 5;
const RETURN_MS = 10_000;
/**
 * The pools that hold queued input, which the node keeps processing after the sender has disconnected. The check for
 * leaked resources (`leftovers`) waits until these pools are empty, and then gives the node `RETURN_MS` to clean up.
 */
const BACKLOGS = ["pool.time", "pool.diskQueue", "pool.mqttDeliveries", "pool.passwordChecks"];
/** The allowed memory growth for the caches of Node.js and of meshwork. */
const CACHES_BYTES = 10 * MIB;

/**
 * The pools, besides `memory`, that are measured in bytes. Bytes that the node has charged to these pools are added to
 * the permitted memory growth.
 */
const OTHER_BYTES: readonly PoolName[] = [
  "overhead",
  "stored",
  "readBuffers",
  "unread",
  "groupJobs",
  "streamBuffers",
  "mqttMailboxes",
];
/**
 * After a flood, each of the node's in-memory collections may keep this many entries about departed peers and clients.
 * This tolerance does not apply to pools, which must return exactly to their initial size.
 */
const REMEMBERED = 3;
/**
 * Matches the entries of `stats().sizes` that need not return to their initial value after a flood. These entries are
 * refusal counters, the roster's sizes, and bounded caches of recent broadcasts, peers, clients, groups and indexes.
 */
const COUNTS =
  /^(telemetryRefused|broadcastsRejected|mqttRefusals|mqttClientsLeft|httpAppended|groupsKnown|topicIndexBytes|timeAccounts|receivedIds|cached(Bytes|Messages)|roster(Sites|Bytes|Changes|Answers|EmptyAnswers))$/;

interface RowBasis {
  /**
   * The stream, operation, route or packet type under test, such as `stream sync`, `broadcast obituary`, `mesh.ping`,
   * `GET /tables/{topic}` or `MQTT subscribe`.
   */
  readonly entrance: string;
  readonly needs?: readonly Parameters<Stand["prepare"]>[0][];
  /**
   * Matches the entries of `stats().sizes` that need not return to their initial value after the flood, because the
   * sender has stored data on the node.
   */
  readonly lasts?: RegExp;
  /** Runs once, before `peer` floods the node with the test case's inputs. */
  readonly prepare?: (peer: GreedyPeer, stand: Stand) => Promise<void>;
  /**
   * Runs after the node has been flooded with each input. It makes additional requests as a well-behaved peer or
   * client, and resolves with the requests that the node refused.
   */
  readonly refusals?: (stand: Stand) => Promise<string[]>;
}

/**
 * A test case that floods one interface of a node with inputs that are costly to process. `right` is the lowest
 * permission that a sender needs to use the interface. `stranger` means that it needs no permission.
 */
export type Row = RowBasis &
  (
    | { readonly right: "member" | "guest"; readonly inputs: (peer: GreedyPeer, stand: Stand) => readonly Input[] }
    | {
        readonly right: "stranger" | "read" | "append" | "work" | "call" | "mqtt";
        readonly inputs: (client: GreedyClient, stand: Stand) => readonly Input[];
      }
  );

export interface Failure {
  readonly check: "time" | "memory" | "others" | "leftovers";
  readonly what: string;
}

const mib = (bytes: number) => `${(bytes / MIB).toFixed(1)} MiB`;
const smallShareOf = (pool: PoolName) => shareOf(limitsFor(POOLS[pool], SMALL_MACHINE_BYTES));

/**
 * Returns the growth since `start` of all pools that are measured in bytes, except the pool `memory`. Each pool's
 * growth counts only up to the amount that a single peer or client may use.
 */
function otherBytes({ sizes }: Measurement, start: Measurement): number {
  const grown = (pool: PoolName) => Math.max(0, sizes[`pool.${pool}`]! - start.sizes[`pool.${pool}`]!);
  return OTHER_BYTES.reduce((sum, pool) => sum + Math.min(grown(pool), smallShareOf(pool)), 0);
}

async function greedyFor(row: Row, stand: Stand) {
  for (const data of row.needs ?? []) await stand.prepare(data);
  if (row.right !== "member" && row.right !== "guest")
    return { inputs: row.inputs(stand.client() as never, stand), leave: async () => {}, reconnect: async () => {} };
  const peer = await stand.peer(row.right === "guest");
  await row.prepare?.(peer, stand);
  return { inputs: row.inputs(peer, stand), leave: peer.close, reconnect: peer.reconnect };
}

export async function failuresOf(row: Row, stand: Stand): Promise<Failure[]> {
  for (const data of row.needs ?? []) await stand.prepare(data);
  await stand.ordinary.refusals();
  const start = await stand.measure();
  const { inputs, leave, reconnect } = await greedyFor(row, stand);
  const failures: Failure[] = [];
  for (const input of inputs) {
    await workedOff(stand);
    for (const way of Object.keys(FLOODS)) {
      if (!ONLY.test(`${input.name}, ${way}`)) continue;
      const flood = () => failuresOfFlood(stand, start, `${input.name}, ${way}`, () => wiresOf(input, way, reconnect));
      let found = await flood();
      // Repeat the flood if its only failure is a slow turn of the event loop. A first run can be slow for harmless
      // reasons: the code is not compiled yet, or the system has to allocate new memory.
      if (found.length > 0 && found.every(({ check }) => check === "time")) found = await flood();
      failures.push(...found);
    }
    for (const what of (await row.refusals?.(stand)) ?? [])
      failures.push({ check: "others", what: `${input.name}: ${what}` });
  }
  await leave();
  return [...failures, ...(await leftovers(stand, start, row.lasts))];
}

/**
 * Waits until the node has processed most of the previous flood. Until then, the backlog fills the sender's memory
 * share. The node would refuse the next flood outright, and that flood would test nothing.
 */
async function workedOff(stand: Stand): Promise<void> {
  for (const endMs = performance.now() + RETURN_MS; performance.now() < endMs; await sleep(50))
    if ((await stand.call<Measurement["sizes"]>("sizes"))["pool.memory"]! < smallShareOf("memory") / 4) return;
}

/**
 * Floods the node with `input`, and returns the connections that the flood opened. If it could open none, the sender
 * reconnects and tries again, because a flood that sends nothing would pass every check.
 */
async function wiresOf(input: Input, way: string, reconnect: () => Promise<unknown>): Promise<Wire[]> {
  for (let attempt = 0; attempt < FLOOD_ATTEMPTS; attempt++) {
    const wires = await FLOODS[way]!(input, EFFORT);
    if (wires.length > 0) return wires;
    await reconnect();
  }
  throw new Error(`${input.name}, ${way}: the flood has sent nothing`);
}

async function failuresOfFlood(
  stand: Stand,
  start: Measurement,
  name: string,
  flood: () => Promise<Wire[]>,
): Promise<Failure[]> {
  const failures: Failure[] = [];
  const fail = (check: Failure["check"], what: string) => failures.push({ check, what: `${name}: ${what}` });
  const wires = await flood();
  await sleep(WORK_MS);
  const askedAtMs = performance.now();
  for (const refusal of await stand.ordinary.refusals()) fail("others", refusal);
  const servedMs = Math.round(performance.now() - askedAtMs);
  const held = await stand.measure();
  for (const wire of wires) wire.close();
  const { longestTurnMs } = held;
  const allowed = 1.1 * (smallShareOf("memory") + otherBytes(held, start));
  if (process.env.SHARES_TRACE)
    console.log(
      `${name}: ${wires.length} wires, ${Math.round(longestTurnMs)} ms, ${mib(held.bytes - start.bytes)}, counted ${mib(held.sizes["pool.memory"]!)} + ${mib(otherBytes(held, start))}, others served in ${servedMs}`,
    );
  if (longestTurnMs > MAX_TURN_MS * stand.node.slowness) fail("time", `a turn takes ${Math.round(longestTurnMs)} ms`);
  if (held.bytes - start.bytes > allowed) fail("memory", `${mib(held.bytes - start.bytes)} instead of ${mib(allowed)}`);
  return failures;
}

async function leftovers(stand: Stand, start: Measurement, lasts: RegExp | undefined): Promise<Failure[]> {
  const grownIn = (sizes: Measurement["sizes"]) =>
    Object.entries(sizes).filter(
      ([name, size]) =>
        size > (start.sizes[name] ?? 0) + (name.startsWith("pool.") ? 0 : REMEMBERED) &&
        !COUNTS.test(name) &&
        !lasts?.test(name),
    );
  for (let endMs = performance.now() + RETURN_MS; performance.now() < endMs; await sleep(50)) {
    const sizes = await stand.call<Measurement["sizes"]>("sizes");
    if (grownIn(sizes).length === 0) break;
    if (BACKLOGS.some((name) => sizes[name]! > 0)) endMs = performance.now() + RETURN_MS;
  }
  // The node's readers keep their most recent events in memory, and these may be large events from the flood. Make
  // ordinary requests before measuring the node's memory, so that the small events of these requests replace the large
  // ones.
  const refusals = await stand.ordinary.refusals();
  for (let left = 20; left > 0 && grownIn(await stand.call("sizes")).length > 0; left--) await sleep(50);
  const end = await stand.measure();
  // If one of the node's in-memory collections is still too large, keep measuring for a while. The node's own periodic
  // work, such as a query of the roster, may have filled the collection temporarily.
  let grown = grownIn(end.sizes);
  for (const endMs = performance.now() + RETURN_MS; grown.length > 0 && performance.now() < endMs; ) {
    await sleep(50);
    grown = grownIn(await stand.call("sizes"));
  }
  const found: string[] = grown.map(([name, size]) => `${name} is ${size} instead of ${start.sizes[name]}`);
  const allowed = CACHES_BYTES + 1.1 * otherBytes(end, start);
  if (end.bytes - start.bytes > allowed) found.push(`${mib(end.bytes - start.bytes)} stay instead of ${mib(allowed)}`);
  const failures: Failure[] = found.map((what) => ({ check: "leftovers", what }));
  failures.push(...refusals.map((what) => ({ check: "others" as const, what: `after the user has gone, ${what}` })));
  if (end.longestTurnMs > MAX_TURN_MS * stand.node.slowness)
    failures.push({ check: "time", what: `after the user has gone, a turn takes ${Math.round(end.longestTurnMs)} ms` });
  return failures;
}
