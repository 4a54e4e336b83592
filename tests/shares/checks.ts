/**
 * Floods a node with the inputs of one test case (`Row`), in the ways of sending that `FLOODS` defines. The sender is
 * one peer or client that ignores the node's limits. This module makes two checks, and neither check depends on the
 * machine's speed:
 *
 * 1. `others`: an ordinary request of another peer or client is refused, or not answered.
 * 2. `leftovers`: after the sender has disconnected, a pool or an in-memory collection does not return to its size.
 *
 * `bench/entrances.mjs` adds its measurements of time and memory through a `Meter`.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Effort, FLOODS, type Input } from "./floods.js";
import type { GreedyClient, GreedyPeer, Sizes, Stand } from "./stand.js";

const ONLY = new RegExp(process.env.SHARES_ONLY ?? "");
const MAX_POLL_MS = 200;
/** A node whose backlog has not changed for this long counts as hanging, and will not release anything more. */
const HANG_MS = 45_000;
/** The pools that hold queued input, which the node keeps processing after the sender has disconnected. */
const BACKLOGS = ["pool.time", "pool.diskQueue", "pool.mqttDeliveries", "pool.passwordChecks"];
/**
 * After a flood, each of the node's in-memory collections may keep this many entries about departed peers and clients.
 * This tolerance does not apply to pools, which must return exactly to their initial size.
 */
const REMEMBERED = 3;
/**
 * Matches the entries of `stats().sizes` that need not return to their initial value after a flood. These entries are
 * refusal counters, the roster's sizes, and bounded caches of recent broadcasts, peers, clients, groups, indexes
 * and batches.
 */
const COUNTS =
  /^(telemetryRefused|broadcastsRejected|problems|(mqtt|kafka)Refusals|kafkaTopicUsers|kafka(FetchCache|Ledger)Bytes|mqttClientsLeft|httpAppended|groupsKnown|topicIndexBytes|timeAccounts|siteClocks|receivedIds|cached(Bytes|Messages)|roster(Sites|Bytes|Changes|Answers|EmptyAnswers))$/;

interface RowBasis {
  /**
   * The stream, operation, route or packet type under test, such as `stream sync`, `broadcast obituary`, `mesh.ping`,
   * `GET /tables/{topic}`, `MQTT subscribe` or `Kafka Fetch`.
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
        readonly right: "stranger" | "read" | "append" | "work" | "manage" | "call" | "mqtt";
        readonly inputs: (client: GreedyClient, stand: Stand) => readonly Input[];
      }
  );

export interface Failure {
  readonly check: "time" | "memory" | "others" | "leftovers";
  readonly what: string;
}

/** Makes further checks while a test case runs. */
interface Meter {
  /** Called before the sender connects. */
  start(): Promise<void>;
  /** Called after each flood, while the flood's connections are still open. */
  flooded(name: string): Promise<Failure[]>;
  /** Called after the sender has disconnected and the node has cleaned up. */
  left(): Promise<Failure[]>;
}

export interface Trial {
  /**
   * The ways in which each input is sent, by their names in `FLOODS`. `requests` selects the ordinary requests that
   * follow the flood. By default, one request of each kind follows.
   */
  readonly ways: Readonly<Record<string, { readonly effort: Effort; readonly requests?: readonly string[] }>>;
  /** The amount of the pool `memory` that one peer or client may use. */
  readonly shareBytes: number;
  /** Names further entries of `stats().sizes` that need not return to their initial value. */
  readonly ignored?: readonly string[];
  readonly meter?: Meter;
  /** Replaces `HANG_MS`. */
  readonly hangMs?: number;
}

async function greedyFor(row: Row, stand: Stand) {
  if (row.right !== "member" && row.right !== "guest")
    return { inputs: row.inputs(stand.client() as never, stand), leave: async () => {} };
  const peer = await stand.peer(row.right === "guest");
  await row.prepare?.(peer, stand);
  return { inputs: row.inputs(peer, stand), leave: peer.close };
}

/** Runs a test case. The stand must have the data that the row needs, and must be warmed up. */
export async function failuresOf(row: Row, stand: Stand, trial: Trial): Promise<Failure[]> {
  const { ways, shareBytes, ignored, meter, hangMs = HANG_MS } = trial;
  const failures: Failure[] = [];
  const refused = (when: string, refusals: readonly string[] = []) =>
    failures.push(...refusals.map((what) => ({ check: "others" as const, what: `${when}: ${what}` })));

  // The node publishes the commits of an earlier row after a pause. They must not count as this row's leftovers.
  const start = await settled(stand, hangMs, (sizes) => !sizes.kafkaUnpublished);
  await meter?.start();
  const { inputs, leave } = await greedyFor(row, stand);
  for (const input of inputs) {
    // Wait until the node has processed most of the previous input. Until then, the backlog fills the sender's share of
    // memory. The node would refuse the next input outright, and that input would test nothing.
    await settled(stand, hangMs, (sizes) => sizes["pool.memory"]! < shareBytes / 4);
    for (const [way, { effort, requests }] of Object.entries(ways)) {
      const name = `${input.name}, ${way}`;
      if (!ONLY.test(name) && !row.entrance.startsWith("planted.")) continue;
      const wires = await FLOODS[way]!(input, effort);
      if (wires.length === 0) throw new Error(`${name}: the flood has sent nothing`);
      refused(name, await stand.ordinary.refusals(requests));
      failures.push(...((await meter?.flooded(name)) ?? []));
      for (const wire of wires) wire.close();
    }
    refused(input.name, await row.refusals?.(stand));
  }
  await leave();

  const grownIn = (sizes: Sizes) =>
    Object.entries(sizes).filter(
      ([name, size]) =>
        size > (start[name] ?? 0) + (name.startsWith("pool.") ? 0 : REMEMBERED) &&
        !COUNTS.test(name) &&
        !ignored?.includes(name) &&
        !row.lasts?.test(name),
    );
  for (const [name, size] of grownIn(await settled(stand, hangMs, (sizes) => grownIn(sizes).length === 0)))
    failures.push({ check: "leftovers", what: `${name} is ${size} instead of ${start[name]}` });
  refused("after the sender has gone", await stand.ordinary.refusals());
  return [...failures, ...((await meter?.left()) ?? [])];
}

/** Resolves with the node's sizes as soon as they satisfy `isDone`, or when the node hangs. */
async function settled(stand: Stand, hangMs: number, isDone: (sizes: Sizes) => boolean): Promise<Sizes> {
  let [lastBacklog, progressAtMs] = [-1, 0];
  for (let pollMs = 5; ; pollMs = Math.min(MAX_POLL_MS, 2 * pollMs)) {
    const sizes = await stand.sizes();
    const backlog = BACKLOGS.reduce((sum, name) => sum + sizes[name]!, 0);
    if (backlog !== lastBacklog) [lastBacklog, progressAtMs] = [backlog, performance.now()];
    if (isDone(sizes) || performance.now() - progressAtMs >= hangMs) return sizes;
    await sleep(pollMs);
  }
}
