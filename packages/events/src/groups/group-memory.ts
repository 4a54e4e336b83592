/**
 * Limits the memory of the jobs that a group's leader has read and not yet finished. The memory is charged to the share
 * of the peer or client that started the group. While all workers are busy, the leader reads ahead up to the limit.
 *
 * Each `GroupLeader` owns one `GroupMemory`. The limit is `GROUP_BYTES.perGroup` while the share has plenty of room,
 * and otherwise `GROUP_BYTES.least`. A group may always hold one job, so that other groups in the same share cannot
 * starve it.
 */
import type { Hold, Share } from "@meshwork/base";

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

  /** Whether the group's jobs take a third of its limits, or its share is short of memory. */
  isCrowded(group: { readonly size: number; readonly bytes: number }): boolean {
    const { size, bytes } = group;
    if (Math.max(size / MAX_JOBS_PER_GROUP, bytes / GROUP_BYTES.perGroup) >= 1 / 3) return true;
    return !this.hasRoomFor(group) || (3 * bytes >= GROUP_BYTES.least && this.#share.isTight("groupJobs"));
  }
}
