/**
 * Remembers how far each client has got each partition. A port that stops gracefully compares these offsets with the
 * commits of the clients' groups, and waits for the missing commits. Otherwise the groups would get those records again.
 *
 * `Fetching` owns this object. It forgets the oldest of more than `MAX_ENTRIES` entries.
 */
import { setNewest } from "@meshwork/base";
import type { Call } from "../call.js";

const MAX_ENTRIES = 10_000;
const MAX_ID_CHARS = 100;

/** A Fetch names no group, and may use another connection than the group's requests. These fields connect the two. */
type Client = Pick<Call, "user" | "address" | "clientId">;

export interface SentOffset {
  readonly client: string;
  readonly topic: string;
  readonly partition: number;
  /** The offset that the client commits when it has processed all its records. */
  readonly next: number;
}

export const nameOfClient = ({ user, address, clientId }: Client): string =>
  JSON.stringify([user, address, clientId.slice(0, MAX_ID_CHARS)]);

export class SentOffsets {
  readonly #entries = new Map<string, SentOffset>();

  get size(): number {
    return this.#entries.size;
  }

  get all(): readonly SentOffset[] {
    return [...this.#entries.values()];
  }

  record(call: Client, topic: string, partition: number, next: number): void {
    const client = nameOfClient(call);
    setNewest(this.#entries, `${partition} ${topic} ${client}`, { client, topic, partition, next }, MAX_ENTRIES);
  }
}
