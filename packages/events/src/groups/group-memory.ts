/**
 * GroupMemory counts the bytes of the jobs that all group leaders on a keeper have read and not yet finished. A group
 * without a free member fills its whole allowance, so a hundred such groups would take 3 GB without a shared limit.
 *
 * Owner: The owner of the leaders also owns their GroupMemory.
 * Bound: Each group may read up to `GROUP_BYTES.perGroup` until all groups together hold `GROUP_BYTES.total`. Beyond
 * that total, each group may still read up to `GROUP_BYTES.least`, so that no group is starved by other groups.
 */
const MAX_JOBS_PER_GROUP = 10_000;
const MIB = 1024 * 1024;
export const GROUP_BYTES = { perGroup: 32 * MIB, total: 256 * MIB, least: MIB / 4 } as const;

export class GroupMemory {
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /** Records that a group holds this many more bytes. A negative number releases bytes. */
  change(bytes: number): void {
    this.#bytes += bytes;
  }

  /** Returns whether a group that already holds `size` jobs, with `bytes` in total, may read another event. */
  hasRoomFor({ size, bytes }: { readonly size: number; readonly bytes: number }): boolean {
    const { perGroup, total, least } = GROUP_BYTES;
    return size < MAX_JOBS_PER_GROUP && bytes < (this.#bytes < total ? perGroup : least);
  }
}
