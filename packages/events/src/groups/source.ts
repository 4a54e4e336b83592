/** What the leader of a group needs from the topics of its node. `TopicSource` and `LeaseSource` provide it. */
import type { Position } from "@meshwork/log";
import type { GroupJob } from "@meshwork/protocol";
import type { MemberRef } from "../state/records.js";
import type { CoreJob } from "./group-core.js";

/** A job is an event of the topic, or a failed event that an operator has sent back. */
export interface LeaderJob extends CoreJob, Omit<GroupJob, "attempt" | "key"> {
  /** Whether the job comes from the topic of failed events. */
  readonly isAgain: boolean;
  /** Adds the job's event to a position. */
  addTo(done: Position): void;
  isIn(done: Position): boolean;
  /** From this Unix time on, no member should run the job. */
  readonly expiresAtMs?: number | undefined;
}

export interface GroupState {
  /** The events of the topic that are done. */
  readonly done: Position;
  /** The events of the topic of failed events that have run again. */
  readonly again: Position;
  readonly members: readonly MemberRef[];
}

export interface GroupSource {
  /** Resolves with the group's state, as far as any keeper knows it. */
  load(signal: AbortSignal): Promise<GroupState>;
  /** Resolves when the state is on this disk. */
  save(state: GroupState, running: number): Promise<void>;
  /** Returns the events that are not done, and then new events as they arrive. */
  read(state: GroupState, signal: AbortSignal): AsyncIterable<LeaderJob>;
  /** Returns failed events whenever an operator sends them back. */
  readAgain(state: GroupState, signal: AbortSignal): AsyncIterable<LeaderJob>;
  /** Returns what other leaders of the group have stored, for example during a split. Rejects if the group is deleted. */
  others(signal: AbortSignal): AsyncIterable<Pick<GroupState, "done" | "again">>;
  /** Resolves when the job is on this disk, in the topic of failed events. */
  deadLetter(job: LeaderJob, error: string, attempts: number): Promise<void>;
  /** Whether the member's process has ended. */
  isGone(member: MemberRef): boolean;
}
