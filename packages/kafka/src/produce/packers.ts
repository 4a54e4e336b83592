/**
 * Checks a producer's batch, and turns all its records into events before any of them goes to the log. Nothing of a
 * refused batch is therefore stored. The client's share pays for the memory and the time.
 *
 * `Produce` owns the instance, which keeps at most `MAX_IDLE_PACKERS` packers with about 2 MiB of buffers each.
 */
import type { Share } from "@meshwork/base";
import { type PackedEvents, UnitPacker } from "@meshwork/log";
import { MAX_REQUEST_BYTES } from "../limits.js";
import { type Placement, RecordEncoder } from "../records/record-to-event.js";
import { AT, type Batch, type BatchProducer, invalidRecord, readBatch } from "../wire/batch.js";
import { readInt64 } from "../wire/bytes.js";
import { decompress } from "../wire/decompress.js";
import { ErrorCode, Refusal } from "../wire/error-codes.js";
import { RecordReader } from "../wire/record-reader.js";

/**
 * The log stores a batch's events without a pause, so their number needs a limit. A megabyte of the smallest records
 * with keys stays below it. Java's producer splits a batch that is refused as too large.
 */
const MAX_RECORDS = 2 ** 17;
const MAX_PLAIN_BYTES = MAX_REQUEST_BYTES;
/** Packing pauses for other users after this many bytes of records. */
const STEP_BYTES = 32 * 1024;
const MAX_IDLE_PACKERS = 2;

export const noTransactions = (): Refusal =>
  new Refusal(
    ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    "this port has no transactions; remove transactional.id from the producer, or choose at-least-once delivery",
  );

/** Returns the one batch that a request may have for a partition. Throws a `Refusal` if its header is not valid. */
export function checkedBatch(records: Buffer | null): Batch {
  if (records === null) throw invalidRecord("a request has no records for a partition");
  const batch = readBatch(records);
  if (batch.end !== records.length) throw invalidRecord("a request has several batches for one partition");
  if (batch.isTransactional) throw noTransactions();
  if (batch.count === 0 || batch.lastOffsetDelta !== batch.count - 1)
    throw invalidRecord("a batch has no records, or offsets that do not match their number");
  if (batch.count > MAX_RECORDS)
    throw new Refusal(ErrorCode.MESSAGE_TOO_LARGE, `a batch has more than ${MAX_RECORDS} records; lower batch.size`);
  if (batch.producerId >= 0 && !isIdempotent(batch))
    throw invalidRecord("a batch has an impossible producer id, epoch or sequence number");
  return batch;
}

const isIdempotent = ({ producerId, producerEpoch, baseSequence }: BatchProducer): boolean =>
  Number.isSafeInteger(producerId) && Math.min(producerId, producerEpoch, baseSequence) >= 0;

/** Returns the idempotent producer that a batch names, even if the batch is damaged. */
export function claimedProducer(records: Buffer | null): BatchProducer | undefined {
  if (records === null || records.length < AT.records) return undefined;
  const producer = {
    producerId: readInt64(records, AT.producerId),
    producerEpoch: records.readInt16BE(AT.producerEpoch),
    baseSequence: records.readInt32BE(AT.baseSequence),
  };
  return isIdempotent(producer) ? producer : undefined;
}

export class Packers {
  readonly #idle: UnitPacker[] = [];

  get size(): number {
    return this.#idle.length;
  }

  /** Rejects with a `Refusal`, or with MESH_E_OVERLOADED if the share has no room for the decompressed records. */
  async pack(batch: Batch, placement: Placement, share: Share): Promise<PackedEvents> {
    const packer = this.#idle.pop() ?? new UnitPacker();
    const memory = share.count("memory");
    try {
      const budget = {
        maxBytes: MAX_PLAIN_BYTES,
        charge: (bytes: number) => memory.resize(bytes),
        step: () => share.step(),
      };
      const reader = new RecordReader(batch, await decompress(batch, budget));
      const encoder = new RecordEncoder(packer, placement);
      for (let index = 0; index < placement.storedCount; index++) reader.next();
      // The events take about as much memory as their records, until the caller charges them to the disk's queue.
      memory.set(memory.amount + reader.bytes.length);
      do {
        const turn = share.step();
        if (turn !== undefined) await turn;
      } while (addSome(reader, encoder));
      return packer.take();
    } catch (error) {
      packer.take().release();
      throw error;
    } finally {
      memory.release();
      if (this.#idle.length < MAX_IDLE_PACKERS) this.#idle.push(packer);
    }
  }

  close(): void {
    this.#idle.length = 0;
  }
}

/** Returns false after the batch's last record. */
function addSome(reader: RecordReader, encoder: RecordEncoder): boolean {
  for (const end = reader.end + STEP_BYTES; reader.end < end; encoder.add(reader)) if (!reader.next()) return false;
  return true;
}
