/**
 * The records of the groups and named readers of a topic. The records of `sales` are events of the compacted topic
 * `mesh.groups.sales`. Records with the same key add up, so two keepers that were split lose nothing.
 *
 * | key | written by | holds |
 * |---|---|---|
 * | `group/fraud` | the group's leader | the events that are done, and the members |
 * | `alone/<hash>` | the leader of a lease | the nodes that hold the lease or wait for it |
 * | `again/fraud` | `mesh topics --retry` | the failed events that have to run again |
 * | `reader/billing` | the node that reads | the events that are done |
 *
 * An event without a body deletes the group or reader.
 */
import { type Position, positionFromText, positionToText } from "@meshwork/log";
import { encodeEvent } from "@meshwork/protocol";
import type { ReadEvent } from "../topics/reading/read-event.js";

export type RecordKind = "group" | "alone" | "again" | "reader";

/** Names a member of a group, and the id of the member's node. */
export interface MemberRef {
  readonly member: string;
  readonly node: string;
}

/** What a group stores besides the position of a cursor. */
export interface GroupExtras {
  /** The events of the group's topic of failed events that have run again. */
  readonly again: Position;
  readonly members: readonly MemberRef[];
  /** The number of running jobs. */
  readonly running: number;
}

export interface GroupRecord extends GroupExtras {
  readonly done: Position;
  /** The time at which the group or reader began. A late record of an earlier group of this name does not count. */
  readonly begunMs: number;
  /** The Unix time at which an event was last done, or a member came or went, by the clock of the record's writer. */
  readonly atMs: number;
}

interface Stored {
  readonly begun: number;
  readonly done: string;
  readonly again?: string;
  readonly members?: readonly (readonly [member: string, node: string])[];
  readonly running?: number;
}

export const recordKey = (kind: RecordKind, name: string): string => `${kind}/${name}`;

export function encodeRecord(
  key: string,
  { begunMs, done, again, members = [], running = 0 }: Partial<GroupExtras> & Pick<GroupRecord, "done" | "begunMs">,
  changedAtMs: number,
): Uint8Array {
  const stored: Stored = {
    begun: begunMs,
    done: positionToText(done),
    ...(again !== undefined && again.writerCount > 0 && { again: positionToText(again) }),
    ...(members.length > 0 && { members: members.map(({ member, node }) => [member, node] as const) }),
    ...(running > 0 && { running }),
  };
  return encodeEvent({ key, changedAtMs, body: Buffer.from(JSON.stringify(stored)) });
}

/** Adds records up, by their key. Owner: whoever reads the records. Bound: the keys that keepers hold. */
export class GroupRecords {
  readonly #records = new Map<string, GroupRecord>();
  /** Holds the time at which each key was deleted. */
  readonly #deletedAtMs = new Map<string, number>();
  /** The time of the latest record. */
  latestMs = 0;

  get(key: string): GroupRecord | undefined {
    return this.#records.get(key);
  }

  entries(): IterableIterator<[string, GroupRecord]> {
    return this.#records.entries();
  }

  get size(): number {
    return this.#records.size;
  }

  add(event: ReadEvent): void {
    const { key } = event;
    if (key === undefined) return;
    this.latestMs = Math.max(this.latestMs, event.changedAtMs);
    if (event.labels?.body === undefined) {
      this.#records.delete(key);
      this.#deletedAtMs.set(key, event.changedAtMs);
      return;
    }
    const found = recordOf(event);
    const known = this.#records.get(key);
    if (found === undefined || found.begunMs <= (this.#deletedAtMs.get(key) ?? 0)) return;
    if (known === undefined) return void this.#records.set(key, found);
    const atMs = showsProgress(found, known) ? found.atMs : known.atMs;
    found.done.merge(known.done);
    found.again.merge(known.again);
    this.#records.set(key, { ...found, atMs });
  }
}

/** A leader also writes a record when only the number of running jobs has changed. That is not progress. */
function showsProgress(found: GroupRecord, known: GroupRecord): boolean {
  const membersOf = ({ members }: GroupRecord) => members.map(({ member }) => member).join();
  const hasAll = known.done.contains(found.done) && known.again.contains(found.again);
  return !hasAll || membersOf(found) !== membersOf(known);
}

/** Returns undefined if a program has appended something other than a record. */
function recordOf(event: ReadEvent): GroupRecord | undefined {
  try {
    const { begun, done, again = "", members = [], running = 0 } = event.json<Stored>();
    return {
      // The records of `--retry` have no `begun`.
      begunMs: begun ?? event.changedAtMs,
      done: positionFromText(done),
      again: positionFromText(again),
      members: members.map(([member, node]) => ({ member: String(member), node: String(node) })),
      running: Number(running) || 0,
      atMs: event.time,
    };
  } catch {
    return undefined;
  }
}
