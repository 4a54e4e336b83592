/**
 * Counts the jobs that a group's leader has read and not yet finished, against the user who started the group. While
 * all members are busy, the leader reads ahead up to its limit.
 *
 * Owner: a GroupLeader. Bound: a group reads up to `GROUP_BYTES.perGroup` while its user has plenty of room, and
 * otherwise up to `GROUP_BYTES.least`. A group may always hold one job, so that the user's other groups cannot starve
 * it.
 */
import type { Hold, Share } from "@meshwork/protocol";

const MAX_JOBS_PER_GROUP = 10_000;
const MIB = 1024 * 1024;
export const GROUP_BYTES = { perGroup: 32 * MIB, least: MIB / 4 } as const;

export class GroupMemory {
  readonly #share: Share;
  readonly #hold: Hold;

  constructor(share: Share) {
    this.#share = share;
    this.#hold = share.count("groupJobs");
  }

  /** Records that the group holds `size` jobs with `bytes` in total. Returns whether it may read another event. */
  hasRoomFor({ size, bytes }: { readonly size: number; readonly bytes: number }): boolean {
    this.#hold.set(bytes);
    if (size === 0) return true;
    if (size >= MAX_JOBS_PER_GROUP || bytes >= GROUP_BYTES.perGroup) return false;
    return bytes < GROUP_BYTES.least ? this.#share.hasRoom("groupJobs") : !this.#share.isTight("groupJobs");
  }
}
