/**
 * Remembers how far each idempotent producer has got in each partition of one topic, so that a retry stores nothing
 * twice. The states follow from this node's own events alone. The topic's ledger feeds them with these events, and
 * stores them in its checkpoint, where they outlive the events.
 *
 * 1. A state never moves back, even if older events come back from keepers after newer events.
 * 2. A batch has an offset only if its records so far have consecutive offsets.
 *
 * The ledger owns the instance. A state is removed after `MAX_IDLE_MS`, or when it is the oldest of too many.
 */
import { DecodeError, dropOldest, setNewest } from "@meshwork/base";
import { FLAG, sequenceAfter, sequenceDistance } from "./kafka-label.js";
import type { StoredEvent } from "./stored-event.js";

export const MAX_STATES = 10_000;
/** The states of all topics of a port together, which take between 250 and 900 bytes each. */
export const MAX_PORT_STATES = 50_000;
/** Kafka forgets a producer after a day too. Clients give a batch up after a few minutes. */
const MAX_IDLE_MS = 24 * 3_600_000;
/** The times of the events measure idleness. One step counts at most this much, in case the clock has jumped. */
const MAX_STEP_MS = 3_600_000;
/** Kafka remembers five batches, which is how many its own clients have under way. */
const MAX_BATCHES = 10;
const FORMAT = 1;
const [HEAD_BYTES, STATE_BYTES, BATCH_BYTES] = [25, 27, 20];

/** A batch of a producer. After a crash, only its first records may be stored. */
interface KnownBatch {
  readonly baseSequence: number;
  readonly count: number;
  /** The number of its records that were found in the log. */
  foundCount: number;
  /** The offset of its first record, or -1 unless the offsets of its records are known and consecutive. */
  offset: number;
}

/** Says which records of a producer's newest epoch are stored in one partition. */
export interface Progress {
  readonly epoch: number;
  /** The sequence number that follows the last stored record. */
  readonly next: number;
  /** The newest batches, oldest first. */
  readonly batches: readonly Readonly<KnownBatch>[];
}

interface State extends Progress {
  readonly id: number;
  readonly partition: number;
  next: number;
  usedAtMs: number;
  readonly batches: KnownBatch[];
}

const producerKey = (id: number, partition: number): string => `${id}/${partition}`;

export class ProducerStates {
  /** The state that was used last comes last. */
  readonly #states = new Map<string, State>();
  /** The sum of the steps between the times of the records. */
  #elapsedMs = 0;
  #lastTimeMs = 0;
  /** If an idempotent producer has sent the previous event, these fields hold its state and its place in a batch. */
  #current: State | undefined;
  #baseSequence = 0;
  #batchCount = 0;
  #index = 0;

  get size(): number {
    return this.#states.size;
  }

  /** Call this for each event of this node, in the order of the log, with the offset that the event has got. */
  add(event: StoredEvent, offset: number): void {
    if (event.isFromKafka && event.storedAtMs !== this.#lastTimeMs) this.#advance(event.storedAtMs);
    if (event.flags & FLAG.isStamped) {
      this.#current = this.#stateOf(event);
      this.#baseSequence = event.baseSequence;
      this.#batchCount = event.batchCount;
      this.#index = event.indexInBatch;
    } else if (event.flags & FLAG.followsStamp) this.#index++;
    else this.#current = undefined;
    if (this.#current !== undefined) this.#addRecord(this.#current, offset);
  }

  #addRecord(state: State, offset: number): void {
    const { batches } = state;
    const index = this.#index;
    const sequence = sequenceAfter(this.#baseSequence, index);
    let batch = batches[batches.length - 1];
    if (batch !== undefined && sequenceDistance(state.next, sequence) < 0) return;
    state.next = sequenceAfter(sequence, 1);
    if (batch?.baseSequence !== this.#baseSequence) {
      batch = { baseSequence: this.#baseSequence, count: this.#batchCount, foundCount: 0, offset };
      if (batches.push(batch) > MAX_BATCHES) batches.shift();
    }
    if (index !== batch.foundCount || batch.offset < 0 || offset !== batch.offset + index) batch.offset = -1;
    batch.foundCount++;
  }

  #advance(timeMs: number): void {
    this.#elapsedMs += Math.min(Math.max(0, timeMs - this.#lastTimeMs), MAX_STEP_MS);
    this.#lastTimeMs = timeMs;
    for (const [key, { usedAtMs }] of this.#states) {
      if (this.#elapsedMs - usedAtMs <= MAX_IDLE_MS) break;
      this.#states.delete(key);
    }
  }

  /** Returns undefined if the event belongs to an earlier epoch of its producer. */
  #stateOf({ producerId: id, producerEpoch: epoch, chosenPartition: partition }: StoredEvent) {
    const key = producerKey(id, partition);
    let state = this.#states.get(key);
    if (state !== undefined && state.epoch > epoch) return undefined;
    if (state?.epoch !== epoch) state = { id, partition, epoch, next: 0, usedAtMs: 0, batches: [] };
    state.usedAtMs = this.#elapsedMs;
    setNewest(this.#states, key, state, MAX_STATES);
    return state;
  }

  /**
   * Keeps the topics of a port within `MAX_PORT_STATES`. The topic with the most states loses its oldest ones, so a
   * client that makes up producers cannot push out the states of a smaller topic.
   */
  static limitTogether(all: readonly ProducerStates[]): void {
    while (all.reduce((sum, { size }) => sum + size, 0) > MAX_PORT_STATES) {
      const largest = all.reduce((one, other) => (other.size > one.size ? other : one));
      dropOldest(largest.#states, Math.floor(0.9 * largest.size));
    }
  }

  progressOf(id: number, partition: number): Progress | undefined {
    return this.#states.get(producerKey(id, partition));
  }

  /** Call this when the ledger begins a new range, in which the stored records have other offsets. */
  forgetOffsets(): void {
    for (const { batches } of this.#states.values()) for (const batch of batches) batch.offset = -1;
  }

  /** The result is complete only between two batches of the log, because each batch begins with a stamp. */
  encode(): Buffer {
    let size = HEAD_BYTES;
    for (const { batches } of this.#states.values()) size += STATE_BYTES + batches.length * BATCH_BYTES;
    const bytes = Buffer.alloc(size);
    let at = bytes.writeUInt8(FORMAT);
    // The first of the three times is unused.
    for (const timeMs of [0, this.#elapsedMs, this.#lastTimeMs]) at = bytes.writeDoubleBE(timeMs, at);
    for (const { id, usedAtMs, partition, next, epoch, batches } of this.#states.values()) {
      at = bytes.writeDoubleBE(usedAtMs, bytes.writeDoubleBE(id, at));
      at = bytes.writeUInt32BE(next, bytes.writeUInt32BE(partition >>> 0, at));
      at = bytes.writeUInt8(batches.length, bytes.writeUInt16BE(epoch, at));
      for (const { offset, baseSequence, count, foundCount } of batches) {
        at = bytes.writeDoubleBE(offset, at);
        for (const value of [baseSequence, count, foundCount]) at = bytes.writeUInt32BE(value, at);
      }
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
    [, states.#elapsedMs, states.#lastTimeMs] = [take(8), take(8), take(8)];
    const takeBatch = () => ({ offset: take(8), baseSequence: take(4), count: take(4), foundCount: take(4) });
    while (at < bytes.length) {
      const state = { id: take(8), usedAtMs: take(8), partition: take(4), next: take(4), epoch: take(2) };
      const batches = Array.from({ length: take(1) }, takeBatch);
      setNewest(states.#states, producerKey(state.id, state.partition), { ...state, batches }, MAX_STATES);
    }
    return states;
  }
}
