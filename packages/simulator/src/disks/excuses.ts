/** The promises that the simulation of disks checks, and the exceptions of the manual that excuse a case. */
import type { Guarantee } from "../excuses.js";

/** A backup that can hold only a few files open cannot keep retention from deleting the other files. */
export const HAS_OLD_EVENTS: Guarantee<{ readonly holdsAllFiles: boolean }> = {
  promise: "backup",
  excuses: [{ exception: "backup/full-disk", applies: ({ holdsAllFiles }) => !holdsAllFiles }],
};

export const REPAIRED_OR_REPORTED: Guarantee<undefined> = { promise: "damage", excuses: [] };
export const DELIVERS: Guarantee<undefined> = { promise: "durable", excuses: [] };
