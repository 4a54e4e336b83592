/**
 * Stores a value of more than 1 MiB as several events (`large-events.ts`): first the value's parts, and then a closing
 * event, called the head. The head has the value's key. Each part's key is derived from the value's key and the part's
 * index. When the value is replaced, the new parts therefore get the same keys as the old parts, and compaction removes
 * the old parts.
 *
 * `StoredValues` owns this object. The object holds at most one partly read value for each writer, and the number of
 * parts of each large value.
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

  /**
   * A large value is split into parts, and each part is stored as an event. The keys of these events begin with
   * `prefix`.
   */
  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /**
   * Returns the events that store a value. A large value is split into parts, with one event for each part. If the
   * key's previous value had more parts, the result also includes deletions of the surplus parts.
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
   * Call this with each event of the topic. Returns the value if the event holds a whole value, or is the closing event
   * of a large value. Returns undefined if the event is only one part of a large value, or if compaction has already
   * removed the value's parts.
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
