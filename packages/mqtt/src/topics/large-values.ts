/**
 * Stores values beyond 1 MiB as several part events and a final head event (`large-events.ts`). The head has the
 * value's key, and each part has a key derived from it. A new value therefore reuses the same keys, so compaction
 * removes the parts of the earlier value.
 *
 * `StoredValues` owns this object. It holds at most one incomplete value for each writer, and one number for each key
 * with a large value.
 */
import { createHash } from "node:crypto";
import type { ReadEvent } from "@meshwork/events";
import { encodeEvent, type LabelledEvent } from "@meshwork/protocol";
import { encodeInParts, readHead } from "./large-events.js";
import { HEAD_HEADER, PART_HEADER } from "./message.js";

type Content = Pick<LabelledEvent, "body"> & Pick<ReadEvent, "headers">;

export class LargeValues {
  readonly #prefix: string;
  /** For each writer, the parts read so far of a large value that is still incomplete. */
  readonly #parts = new Map<string, ReadEvent[]>();
  /** For each key with a large value, the number of parts in which that value is stored. */
  readonly #counts = new Map<string, number>();

  /** The keys of parts begin with `prefix`. */
  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /**
   * Returns the events that store a value. If the key's previous value had more parts, the result also includes
   * deletions of the surplus parts.
   */
  encode(event: LabelledEvent & { readonly key: string }): Uint8Array[] {
    const { key, changedAtMs } = event;
    const part = (index: number) => `${this.#prefix}+part/${createHash("sha256").update(key).digest("hex")}/${index}`;
    const events = encodeInParts(event, { head: key, part });
    const deletions: Uint8Array[] = [];
    for (let index = events.length - 1; index < (this.#counts.get(key) ?? 0); index++)
      deletions.push(encodeEvent({ key: part(index), body: undefined, changedAtMs, headers: { [PART_HEADER]: "" } }));
    return [...deletions, ...events];
  }

  /**
   * Call this with each event of the topic. Returns the value that the event completes. Returns undefined if the event
   * is only one part of a large value, or if compaction has already removed the value's parts.
   */
  decode(event: ReadEvent): Content | undefined {
    const { key = "", headers, labels, from, changedAtMs } = event;
    const index = headers[PART_HEADER];
    if (index === "0") this.#parts.set(from.id, []);
    const parts = this.#parts.get(from.id);
    if (index !== undefined) return void (index === `${parts?.length}` && parts?.push(event));
    const head = headers[HEAD_HEADER] === undefined ? undefined : readHead(headers);
    if (head === undefined) {
      this.#counts.delete(key);
      return { body: labels?.body, headers };
    }
    this.#parts.delete(from.id);
    this.#counts.set(key, head.count);
    if (parts?.length !== head.count || parts.some((each) => each.changedAtMs !== changedAtMs)) return undefined;
    return { body: Buffer.concat(parts.map(({ body }) => body)), headers: head.headers };
  }
}
