/**
 * Walks through the records of one partition, as a consumer sees them. It leaves out expired events, outdated values
 * and the parts of large MQTT messages, whose offsets are holes.
 */
import type { Share } from "@meshwork/base";
import { FAILED_HEADER } from "@meshwork/protocol";
import type { Call } from "../call.js";
import { isSame } from "../records/bytes.js";
import type { ServedTopic } from "../topics/served-topic.js";
import { ErrorCode, Refusal } from "../wire/error-codes.js";
import { startOfEvent } from "./batch-cache.js";
import { EventCursor, event, readEventAt } from "./event-cursor.js";
import type { OutdatedValues } from "./outdated-values.js";
import type { TopicReader } from "./readers.js";

const FAILED_ID = Buffer.from(FAILED_HEADER.id);

/** A topic that one request reads. */
export interface OpenTopic extends ServedTopic {
  readonly reader: TopicReader;
}

export class RecordCursor {
  readonly events: EventCursor;
  /** The value of the current record, if it is a large message. */
  value: Buffer | undefined;
  /** Set if the cursor has stopped at an event that the client may not read. Its `stop` is then `end`. */
  refusal: Refusal | undefined;
  readonly #topic: OpenTopic;
  readonly #partition: number;
  readonly #mayReadFailed: boolean;
  #outdated: OutdatedValues | undefined;
  #nowMs = 0;
  /** The parts that were collected so far for the large message at the offset `#partsOf`. */
  #parts: Buffer[] = [];
  #partsOf = -1;
  #needsScan = false;

  constructor(topic: OpenTopic, partition: number, offset: number, call: Call) {
    this.events = new EventCursor({ ledger: topic.ledger, batches: topic.reader.batches, partition }, offset);
    this.#topic = topic;
    this.#partition = partition;
    this.#mayReadFailed = call.mayReadFailed(topic.topic.name);
  }

  /** Call this after each wait, before `next`. `nowMs` is the time against which events expire. */
  begin(nowMs: number): void {
    const { isCompacted, reader } = this.#topic;
    this.#nowMs = nowMs;
    this.#needsScan = false;
    this.events.stopFor("turn");
    if (isCompacted) this.#outdated = reader.outdatedValues(this.#partition, this.events.offset);
  }

  /** Moves to the first record from `events.offset` on, and reads it into `event`. Returns false if it stops earlier. */
  next(end: number): boolean {
    const { events } = this;
    const outdated = this.#outdated;
    const decidedEnd = outdated === undefined ? end : Math.min(end, decidedEndOf(outdated, events.offset));
    for (; events.next(decidedEnd); events.offset++) {
      if (event.expiresAtMs <= this.#nowMs || event.isPart || outdated?.has(events.offset)) continue;
      if (!this.#mayReadFailed && isFailedEvent()) return this.#refuse();
      this.value = undefined;
      const isWhole = event.partCount === 0 || this.#joinParts();
      if (isWhole !== undefined) return isWhole;
    }
    if (events.stop !== "end" || events.offset >= end) return false;
    this.#needsScan = events.offset >= outdated!.end;
    return events.stopFor(this.#needsScan ? "disk" : "lost");
  }

  /** Collects the value of a large message. Returns undefined if a part is gone, and false if the cursor stops. */
  #joinParts(): boolean | undefined {
    const { events } = this;
    const { batch, n, offset } = events;
    const { writer, incarnation } = batch;
    const { partCount } = event;
    const stored = this.#topic.reader.batches.stored!;
    if (this.#partsOf !== offset) [this.#parts, this.#partsOf] = [[], offset];
    if (n - partCount < batch.origin.from) return undefined;
    for (let part = n - partCount + this.#parts.length; part <= n; part++) {
      const { state } = stored.stateOf(writer, incarnation, part, part);
      if (state === "gone") return undefined;
      const cached = events.batchOf({ writer, incarnation, n: part }, state);
      if (cached === undefined) return false;
      readEventAt(cached, startOfEvent(cached, part));
      if (part === n) break;
      if (!event.isPart) return undefined;
      // The part is copied, because the cache may reuse its memory while the cursor waits for the next part.
      this.#parts.push(Buffer.from(event.bytes.subarray(event.valueAt, event.valueEnd)));
    }
    this.value = Buffer.concat(this.#parts.splice(0));
    return true;
  }

  #refuse(): false {
    const why = "it holds failed events of another topic; give the client --read for that topic too";
    this.refusal = new Refusal(ErrorCode.TOPIC_AUTHORIZATION_FAILED, why);
    return this.events.stopFor("end");
  }

  /** Waits for what has stopped the cursor. */
  resume(share: Share): Promise<void> {
    return this.#needsScan ? this.#outdated!.extend(this.events.offset) : this.events.resume(share);
  }
}

/** Returns where the results of the scan end for a consumer at this offset. */
const decidedEndOf = ({ end, undecidedFrom, undecidedEnd }: OutdatedValues, offset: number): number =>
  offset < undecidedEnd ? Math.min(end, undecidedFrom) : end;

function isFailedEvent(): boolean {
  for (event.beginHeaders(); event.nextHeader(); )
    if (isSame(event.bytes, event.nameAt, event.nameEnd, FAILED_ID)) return true;
  return false;
}
