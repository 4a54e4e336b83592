/**
 * Writes the logs that a keeper and a box (an edge device) would have after running for a long time. Such logs span
 * many restarts, and real nodes would need days to produce them. So this module builds the batches itself and stores
 * them directly in the logs.
 *
 * Signing every batch would take most of the run time. A batch therefore has a real signature only if a node might
 * verify it.
 */
import { generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { encodeEvent } from "@meshwork/protocol";
import { encodeBatch, Log, NO_HASH, NodeDisk } from "../../../packages/log/dist/index.js";
import { loadIdentity } from "../../../packages/node/dist/identity/identity.js";

export const MESH = "fleet";
export const READING = Buffer.alloc(200, "x");
/** The very first batch of a keeper's log has this key, and no later batch has it. */
export const SILENT_KEY = "truck/silent";
export const ACTIVE_KEY = "truck/0";
/**
 * The benchmark measures a read that uses the option `since` to get only the newest events. That read returns this many
 * events, however large the keeper's log is.
 */
export const NEW_EVENTS = 1_000;

const EVENTS_PER_BATCH = 10;
/** The time between the timestamps of two consecutive generated batches. */
const STEP_MS = 1_000;
/**
 * The number of batches at the end of a log that get real signatures. They need them because a node verifies the
 * signatures of a log's last 512 batches (`MAX_BUFFERED_SUMS`) when it recomputes their checksums.
 */
const SIGNED_LAST_BATCHES = 1_000;
const BATCHES_PER_TAKE = 2_000;
const NO_SIGNATURE = new Uint8Array(64);

/** Makes the batches of one node, across its restarts. */
class Writer {
  #identity;
  #topic;
  #last = 0;
  #incarnation;
  #origin;
  #before;

  constructor(identity, topic) {
    this.#identity = identity;
    this.#topic = `${MESH}/${topic}`;
  }

  restart() {
    this.#origin = { from: this.#last + 1, previous: this.#incarnation };
    this.#incarnation = randomBytes(6).toString("hex");
    this.#before = NO_HASH;
  }

  nextBatch(events, timeMs, isSigned) {
    const { id, sign } = this.#identity;
    const [incarnation, origin, before] = [this.#incarnation, this.#origin, this.#before];
    const batch = encodeBatch(
      this.#topic,
      { id, incarnation, origin, before, first: this.#last + 1, timeMs, events },
      isSigned ? sign : () => NO_SIGNATURE,
    );
    this.#last = batch.last;
    this.#before = batch.hash;
    return batch;
  }
}

function newIdentity() {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const id = publicKey.export({ type: "spki", format: "der" }).subarray(-32).toString("hex");
  return { id, sign: (message) => sign(null, message, privateKey) };
}

/** Divides `total` evenly into `parts` whole numbers, and returns the number with this index. */
const shareOf = (total, parts, index) => Math.ceil(((index + 1) * total) / parts) - Math.ceil((index * total) / parts);

/**
 * In each round, every writer adds one batch. Returns whether a writer restarts before `round`, if its restarts are
 * spread evenly over all rounds. The result is always true for the first round.
 */
const restartsBefore = (round, rounds, restarts) => shareOf(restarts, rounds, round) > 0;

/**
 * Fills a keeper's log with the batches of writers that take turns. Resolves with the timestamp at which the last
 * `NEW_EVENTS` events begin.
 */
export async function fillKeeper({ dataDir, topic, size: { events, writers, restarts, keys } }) {
  const all = Array.from({ length: writers }, () => new Writer(newIdentity(), topic));
  const rounds = Math.max(restarts, Math.ceil(events / writers / EVENTS_PER_BATCH));
  const oldBatches = rounds * writers;
  const total = oldBatches + NEW_EVENTS / EVENTS_PER_BATCH;
  const firstMs = Date.now() - total * STEP_MS;
  function* batches() {
    for (let index = 0; index < total; index++) {
      const writer = all[index % writers];
      const isOld = index < oldBatches;
      if (isOld && restartsBefore(Math.floor(index / writers), rounds, restarts)) writer.restart();
      const key = index === 0 ? SILENT_KEY : `truck/${index % keys}`;
      const count = isOld ? shareOf(events, oldBatches, index) : EVENTS_PER_BATCH;
      const isSigned = key === SILENT_KEY || key === ACTIVE_KEY || index >= total - SIGNED_LAST_BATCHES;
      const event = encodeEvent({ key, body: READING });
      yield writer.nextBatch(Array(count).fill(event), firstMs + index * STEP_MS, isSigned);
    }
  }
  await store(batches(), [await openLog(dataDir, topic, newIdentity(), "everything")]);
  return firstMs + oldBatches * STEP_MS;
}

/**
 * Fills the log of an edge device with readings that were appended one by one, and stores the same readings in its
 * keeper's log.
 */
export async function fillBox({ dataDir, keeperDir, topic, size: { events, restarts } }) {
  const identity = loadIdentity(dataDir);
  const writer = new Writer(identity, topic);
  const firstMs = Date.now() - events * STEP_MS;
  function* batches() {
    for (let index = 0; index < events; index++) {
      if (restartsBefore(index, events, restarts)) writer.restart();
      yield writer.nextBatch([READING], firstMs + index * STEP_MS, index >= events - SIGNED_LAST_BATCHES);
    }
  }
  const logs = [await openLog(dataDir, topic, identity), await openLog(keeperDir, topic, newIdentity(), "everything")];
  await store(batches(), logs);
  identity.release();
}

function openLog(dataDir, topic, { id, sign }, keeps) {
  const directory = join(dataDir, "topics", MESH, topic);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  return Log.open({ disk: new NodeDisk(directory), topic: `${MESH}/${topic}`, id, sign, keeps });
}

/** Stores the batches in each of the logs, and then closes the logs. */
async function store(batches, logs) {
  const waiting = [];
  const flush = async () => {
    const taken = waiting.splice(0);
    const refusal = (await Promise.all(logs.map((log) => log.take(taken)))).find(Boolean);
    if (refusal !== undefined) throw refusal;
  };
  for (const batch of batches) if (waiting.push(batch) === BATCHES_PER_TAKE) await flush();
  await flush();
  await Promise.all(logs.map((log) => log.close()));
}
