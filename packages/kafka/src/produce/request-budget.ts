/**
 * Limits how many bytes of events one Produce request stores. Each of its batches may grow to 16 MiB by decompression,
 * so a request of a few megabytes with thousands of batches could otherwise fill a disk.
 */
import type { PackedEvents } from "@meshwork/log";
import { ErrorCode, Refusal } from "../wire/error-codes.js";
import type { RequestOf } from "../wire/messages.js";

/** The events of the largest batch fit into this size, so each request makes progress. */
const LEAST_BYTES = 32 * 2 ** 20;
/** A large request may also grow by this factor, which is more than the compression of ordinary records reaches. */
const GROWTH = 16;

export class RequestBudget {
  readonly #advice: string;
  #leftBytes = LEAST_BYTES;

  constructor({ acks, topicData }: RequestOf<"Produce">) {
    this.#advice =
      acks === 0
        ? "with acks=0 this batch is lost, and the port closes the connection; use acks=1, or smaller requests"
        : "send this batch again";
    for (const { partitionData } of topicData)
      for (const { records } of partitionData) this.#leftBytes += GROWTH * (records?.length ?? 0);
  }

  /** Packs a batch. Rejects with an error after which producers retry, if the request has no room for its events. */
  async admit(pack: () => Promise<PackedEvents>): Promise<PackedEvents> {
    if (this.#leftBytes >= 0) {
      const events = await pack();
      this.#leftBytes -= events.byteCount;
      if (this.#leftBytes >= 0) return events;
      events.release();
    }
    throw new Refusal(ErrorCode.REQUEST_TIMED_OUT, `the request is too large after decompression; ${this.#advice}`);
  }
}
