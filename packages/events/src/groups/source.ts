/** What the leader of a group needs from the topics of its node. `TopicSource` and `LeaseSource` provide it. */
import type { Position, ReadOffset } from "@meshwork/log";
import type { GroupJob } from "@meshwork/protocol";
import type { MemberRef, RecordContent } from "../state/record-format.js";
import type { Fate } from "./election.js";
import type { CoreJob } from "./group-core.js";

/** A job is an event of the topic, or a failed event that an operator has sent back. */
export interface LeaderJob extends CoreJob, Omit<GroupJob, "attempt" | "key"> {
  /** Whether the job comes from the topic of failed events. */
  readonly isAgain: boolean;
  /** Adds the job's event to a position. */
  addTo(done: Position): void;
  removeFrom(done: Position): void;
  isIn(done: Position): boolean;
  /** Returns the position of the read that found the job, up to and including the job's event. */
  reached(): Position;
  /** From this Unix time on, no member should run the job. */
  readonly expiresAtMs?: number | undefined;
}

export type GroupState = Pick<RecordContent, "position" | "skipped" | "again" | "members" | "attempts">;

/** Events that are done in the topic, and in the topic of failed events. */
export interface DoneElsewhere {
  readonly done: Position;
  readonly again: Position;
}

export interface GroupSource {
  /** Resolves with the group's state, as far as any keeper knows it. */
  load(signal: AbortSignal): Promise<GroupState>;
  /** Resolves with the size of the state when it is on this disk. */
  save(state: GroupState, running: number): Promise<number>;
  /** The leader calls this on a clean stop, after its last `save`. It never rejects. */
  finish?(): Promise<void>;
  /** Returns the events that the position lacks, and then new events as they arrive. */
  read(after: Position, signal: AbortSignal): AsyncIterable<LeaderJob>;
  /** Returns the events of one key that this disk has now, and ends. A later call passes the same offset again. */
  readKey(key: string, after: Position, offset: ReadOffset, signal: AbortSignal): AsyncIterable<LeaderJob>;
  /** Resolves with the events that this disk has or had. */
  stored(): Promise<Position>;
  /**
   * Returns failed events whenever an operator sends them back. Those that `again` contains are left out. When the
   * operator discards events, the source adds them to `again`, and calls `onDiscarded`.
   */
  readAgain(again: Position, signal: AbortSignal, onDiscarded: () => void): AsyncIterable<LeaderJob>;
  /** Returns what other leaders have stored, as in a split. Rejects if the leader has to load the state again. */
  others(skipped: Position, signal: AbortSignal): AsyncIterable<DoneElsewhere>;
  /** Resolves when the job is on this disk, in the topic of failed events. */
  deadLetter(job: LeaderJob, error: string, attempts: number): Promise<void>;
  /** Tells what has become of the member's node. */
  fateOf(member: MemberRef): Fate;
}
