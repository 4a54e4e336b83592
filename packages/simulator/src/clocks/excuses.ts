/** The exceptions of the manual that excuse a case in the simulation `clocks`. */
import type { Guarantee } from "../excuses.js";
import type { Doubts } from "./world.js";

const MISLED = { exception: "true-time/unnoticed", applies: ({ wasMisled }: Doubts) => wasMisled } as const;
const UNDATED = { exception: "true-time/counted", applies: ({ isUncorrectable }: Doubts) => isUncorrectable } as const;

const ofEvents = (aspect: string): Guarantee<Doubts> => ({ promise: "true-time", aspect, excuses: [MISLED, UNDATED] });

export const STAMP = ofEvents("stamps");
export const READ_BY_TIME = ofEvents("reads by time");
export const LIFETIME = ofEvents("lifetimes");
export const DELAY: Guarantee<Doubts> = { promise: "job-delay", excuses: [MISLED, UNDATED] };

/** An event with a wrong time, which the check for completeness has to count. */
export const COUNTED: Guarantee<Doubts & { readonly looksRight: boolean }> = {
  promise: "true-time",
  aspect: "undated events",
  excuses: [MISLED, { ...MISLED, applies: (event) => event.hasRebooted && event.looksRight && !event.hasStayedWrong }],
};

/** The time of a node that is in contact with its keepers, or has been since its process started. */
export const NODE_TIME: Guarantee<Doubts> = { promise: "true-time", aspect: "nodes", excuses: [MISLED] };

/** The last change of a key, by a node that knows the earlier changes. */
export const LATER_WINS: Guarantee<undefined> = { promise: "tables-agree", aspect: "the later change", excuses: [] };
