/** An event of a kept topic can have labels besides its body. labelled-event.ts encodes and decodes such events. */
import type { EventSource } from "./derived-event.js";

/** Readers and workers see the label `appendedFor` as this header. */
export const APPENDED_FOR_HEADER = "appended-for";

export interface EventLabels {
  readonly key?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** From this Unix time on, readers leave the event out. */
  readonly expiresAtMs?: number | undefined;
  /** In a table: the change with the latest time wins. */
  readonly changedAtMs?: number | undefined;
  /** In a derived topic. */
  readonly source?: EventSource | undefined;
  /**
   * A program, a client or a device has chosen the topic or the headers of this event, so the product reads no meaning
   * into them. It is set only where the event could otherwise pass for one of the product's own.
   */
  readonly isOfProgram?: boolean | undefined;
  /** The id of the node for which a keeper has appended this event in its own name. */
  readonly appendedFor?: string | undefined;
  /** Only with `isOfProgram`: the node itself has set the header `idempotency-key`, for a request of an HTTP client. */
  readonly hasOwnRequestName?: boolean | undefined;
}

export interface LabelledEvent extends EventLabels {
  /** The body is undefined if the event deletes its key. */
  readonly body: Uint8Array | undefined;
}
