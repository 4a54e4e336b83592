/**
 * Lists departed members for display: their names, and how and when they departed. The membership protocol does not use
 * this list. The protocol relies on tombstones to reject the outdated records of departed members. The list keeps only
 * a few fields of each member's record (`DepartedEntry`), because whole records would take three times the memory.
 *
 * `Directory` owns the list. An entry is removed when the member returns, or after 24 hours. If the list is full, the
 * oldest entry is removed.
 */
import { setNewest } from "@meshwork/base";
import { longerName, NAME_ID_DIGITS } from "../names.js";
import type { NodeRecord } from "../wire/record.js";
import type { DirectoryEntry } from "./types.js";

const MAX_DEPARTURES = 256;
const DAY_MS = 86_400_000;

/** What is kept of the member's last directory entry. */
export interface DepartedEntry extends Pick<DirectoryEntry, "id" | "name" | "mesh" | "type" | "receivedAtMs"> {
  readonly record: Pick<NodeRecord, "generation" | "addresses" | "relayUrl" | "keeps">;
}

export interface Departure {
  readonly entry: DepartedEntry;
  readonly state: "left" | "dead" | "expired";
  /** The time of the departure, by this node's clock. */
  readonly sinceMs: number;
  /** The members that signed a dead member's obituary. The member that created the obituary comes first. */
  readonly by: readonly string[];
}

/**
 * The stored form of a departure, without nested objects. The member's name is not stored, because it can be computed
 * from the mesh, type and id.
 */
interface Kept extends Omit<Departure, "entry"> {
  readonly mesh: string;
  readonly type: string;
  readonly generation: number;
  readonly addresses: readonly string[];
  readonly relayUrl: string | undefined;
  readonly keeps: NodeRecord["keeps"];
  readonly receivedAtMs: number;
}

export class Departures {
  /** The departures by member id, oldest first. */
  readonly #byId = new Map<string, Kept>();

  get size(): number {
    return this.#byId.size;
  }

  add({ entry, state, sinceMs, by }: Departure): void {
    const { id, mesh, type, record, receivedAtMs } = entry;
    const { generation, addresses, relayUrl, keeps } = record;
    setNewest(
      this.#byId,
      id,
      { mesh, type, generation, addresses, relayUrl, keeps, receivedAtMs, state, sinceMs, by },
      MAX_DEPARTURES,
    );
  }

  returned(id: string): void {
    this.#byId.delete(id);
  }

  expire(nowMs: number): void {
    for (const [id, { sinceMs }] of this.#byId) {
      if (nowMs - sinceMs <= DAY_MS) break;
      this.#byId.delete(id);
    }
  }

  /** Returns the departures, newest first. */
  list(): Departure[] {
    return Array.from(this.#byId, departureOf).reverse();
  }
}

function departureOf([id, kept]: readonly [string, Kept]): Departure {
  const { mesh, type, generation, addresses, relayUrl, keeps, receivedAtMs, state, sinceMs, by } = kept;
  const name = longerName(mesh, type, id, NAME_ID_DIGITS);
  const record = { generation, addresses, ...(relayUrl === undefined ? {} : { relayUrl }), ...(keeps && { keeps }) };
  return { entry: { id, name, mesh, type, record, receivedAtMs }, state, sinceMs, by };
}
