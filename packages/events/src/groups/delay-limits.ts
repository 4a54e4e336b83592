/** The limits of a leader's memory for delayed jobs. The simulator lowers them, so that a few jobs reach them. */

const KIB = 1024;

export const DELAY_LIMITS = {
  /** Released jobs may fill 40 % of a group's memory, which leaves room for its other jobs. */
  released: { jobs: 4_000, bytes: 12_288 * KIB },
  /** Released jobs may always take this much, so that a backlog of other jobs cannot hold them up for ever. */
  leastReleased: { jobs: 100, bytes: 100 * KIB },
  /** The loaded jobs get the first of these sizes that leaves half of the group's share free, or else the last size. */
  loadedBytes: [12_288 * KIB, 3_072 * KIB, 768 * KIB, 192 * KIB],
  /** A section is read when its first job is due within this time. The read loads the jobs of twice this time. */
  aheadMs: 60_000,
  /** A section covers about this much of the log, which is one block of the log's index. */
  sectionBytes: 256 * KIB,
  /** Beyond this number of ranges, neighbouring sections are joined. */
  ranges: 8_192,
};
