/**
 * Remembers how far each idempotent producer has got in each partition of one topic, so that a retry stores nothing
 * twice. The states follow from this node's own events alone. The topic's ledger feeds them with these events, and
 * stores them in its checkpoint, where they outlive the events.
 *
 * 1. A state never moves back, even if older events come back from keepers after newer events.
 * 2. A producer's records are stored in order, so a record proves that the producer's earlier records were stored too.
 *
 * The ledger owns the instance. A state is removed after `MAX_IDLE_MS`, or when it is the oldest of `MAX_STATES`.
 */
import { DecodeError, setNewest } from "@meshwork/base";
import { FLAG, SEQUENCE_COUNT, sequenceAfter, sequenceDistance } from "./kafka-label.js";
import type { StoredEvent } from "./stored-event.js";

export const MAX_STATES = 10_000;
/** Kafka forgets a producer after a day too. Clients give a batch up after a few minutes. */
const MAX_IDLE_MS = 24 * 3_600_000;
/** The times of the events measure idleness. One step counts at most this much, in case the clock has jumped. */
const MAX_STEP_MS = 3_600_000;
/** A producer has at most five batches under way, and a crash can split each of them. */
const MAX_RUNS = 10;
const FORMAT = 1;
const [HEAD_BYTES, STATE_BYTES, RUN_BYTES] = [25, 31, 16];

/** Records whose sequence numbers and offsets are both consecutive. */
interface Run {
  readonly sequence: number;
  readonly offset: number;
  count: number;
}

/** Says which records of a producer's newest epoch are stored in one partition. */
export interface Progress {
  readonly epoch: number;
  /** The sequence number that follows the last stored record. */
  readonly next: number;
  /** This many records before `next` are known to be stored. */
  readonly count: number;
}

interface State extends Progress {
  readonly id: number;
  readonly partition: number;
  next: number;
  count: number;
  usedAtMs: number;
  runs: Run[];
}

export const producerKey = (id: number, partition: number): string => `${id}/${partition}`;

export class ProducerStates {
  /** The latest time at which a record of this node has changed its key. */
  latestChangeMs = 0;
  /** The state that was used last comes last. */
  readonly #states = new Map<string, State>();
  /** The sum of the steps between the times of the records. */
  #elapsedMs = 0;
  #lastTimeMs = 0;
  /** The state and the sequence number of the previous event, if an idempotent producer has sent it. */
  #current: State | undefined;
  #sequence = 0;

  get size(): number {
    return this.#states.size;
  }

  /** Call this for each event of this node, in the order of the log, with the offset that the event has got. */
  add(event: StoredEvent, offset: number): void {
    if (event.isFromKafka && event.changedAtMs !== this.#lastTimeMs) this.#advance(event.changedAtMs);
    if (event.flags & FLAG.isStamped) {
      this.#current = this.#stateOf(event);
      this.#sequence = event.sequence;
    } else if (event.flags & FLAG.followsStamp) this.#sequence = sequenceAfter(this.#sequence, 1);
    else this.#current = undefined;
    if (this.#current !== undefined) addRecord(this.#current, this.#sequence, offset);
  }

  #advance(timeMs: number): void {
    this.#elapsedMs += Math.min(Math.max(0, timeMs - this.#lastTimeMs), MAX_STEP_MS);
    this.#lastTimeMs = timeMs;
    this.latestChangeMs = Math.max(this.latestChangeMs, timeMs);
    for (const [key, { usedAtMs }] of this.#states) {
      if (this.#elapsedMs - usedAtMs <= MAX_IDLE_MS) break;
      this.#states.delete(key);
    }
  }

  /** Returns undefined if the event belongs to an earlier epoch of its producer. */
  #stateOf({ producerId: id, producerEpoch: epoch, chosenPartition: partition, sequence }: StoredEvent) {
    const key = producerKey(id, partition);
    let state = this.#states.get(key);
    if (state !== undefined && state.epoch > epoch) return undefined;
    if (state?.epoch !== epoch) state = { id, partition, epoch, next: sequence, count: 0, usedAtMs: 0, runs: [] };
    state.usedAtMs = this.#elapsedMs;
    setNewest(this.#states, key, state, MAX_STATES);
    return state;
  }

  progressOf(id: number, partition: number): Progress | undefined {
    return this.#states.get(producerKey(id, partition));
  }

  /** Returns the first offset of stored records. Returns undefined unless their offsets are known and consecutive. */
  offsetOf(id: number, partition: number, epoch: number, sequence: number, count: number): number | undefined {
    const state = this.#states.get(producerKey(id, partition));
    for (const run of state?.epoch === epoch ? state.runs : []) {
      const index = sequenceDistance(run.sequence, sequence);
      if (index >= 0 && index + count <= run.count) return run.offset + index;
    }
    return undefined;
  }

  /** Call this when the ledger begins a new range, in which the stored records have other offsets. */
  forgetOffsets(): void {
    for (const state of this.#states.values()) state.runs = [];
  }

  /** The result is complete only between two batches of the log, because each batch begins with a stamp. */
  encode(): Buffer {
    let size = HEAD_BYTES;
    for (const { runs } of this.#states.values()) size += STATE_BYTES + runs.length * RUN_BYTES;
    const bytes = Buffer.alloc(size);
    let at = bytes.writeUInt8(FORMAT);
    for (const timeMs of [this.latestChangeMs, this.#elapsedMs, this.#lastTimeMs]) at = bytes.writeDoubleBE(timeMs, at);
    for (const { id, usedAtMs, partition, next, count, epoch, runs } of this.#states.values()) {
      at = bytes.writeDoubleBE(usedAtMs, bytes.writeDoubleBE(id, at));
      for (const value of [partition, next, count]) at = bytes.writeUInt32BE(value >>> 0, at);
      at = bytes.writeUInt8(runs.length, bytes.writeUInt16BE(epoch, at));
      for (const run of runs)
        at = bytes.writeUInt32BE(run.count, bytes.writeUInt32BE(run.sequence, bytes.writeDoubleBE(run.offset, at)));
    }
    return bytes;
  }

  /** Throws only `DecodeError`. */
  static decode(stored: Uint8Array): ProducerStates {
    const bytes = Buffer.from(stored.buffer, stored.byteOffset, stored.length);
    let at = 0;
    const take = (size: number): number => {
      if (at + size > bytes.length) throw new DecodeError("the states of producers are cut off", at);
      at += size;
      return size === 8 ? bytes.readDoubleBE(at - size) : bytes.readUIntBE(at - size, size);
    };
    if (take(1) !== FORMAT) throw new DecodeError("the states of producers have an unknown format", 0);
    const states = new ProducerStates();
    [states.latestChangeMs, states.#elapsedMs, states.#lastTimeMs] = [take(8), take(8), take(8)];
    while (at < bytes.length) {
      const state = {
        id: take(8),
        usedAtMs: take(8),
        partition: take(4),
        next: take(4),
        count: take(4),
        epoch: take(2),
      };
      const runs = Array.from({ length: take(1) }, () => ({ offset: take(8), sequence: take(4), count: take(4) }));
      setNewest(states.#states, producerKey(state.id, state.partition), { ...state, runs }, MAX_STATES);
    }
    return states;
  }
}

/** `sequenceDistance` cannot tell numbers apart that differ by more than half of their range. */
const MAX_COUNT = SEQUENCE_COUNT / 4;

function addRecord(state: State, sequence: number, offset: number): void {
  const ahead = sequenceDistance(state.next, sequence);
  state.count = Math.min(MAX_COUNT, ahead < 0 ? Math.max(state.count, -ahead) : state.count + ahead + 1);
  if (ahead < 0) return;
  state.next = sequenceAfter(sequence, 1);
  const run = state.runs[state.runs.length - 1];
  if (run !== undefined && ahead === 0 && offset === run.offset + run.count && run.count < MAX_COUNT) run.count++;
  else if (state.runs.push({ sequence, offset, count: 1 }) > MAX_RUNS) state.runs.shift();
}
