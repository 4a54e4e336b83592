/** The only promise in the simulation of uplinks for which the manual has an exception. */
import type { Guarantee } from "../excuses.js";

export const RESUMES_RESULT: Guarantee<{ readonly isRepeatable: boolean }> = {
  promise: "derive-once",
  aspect: "large results",
  excuses: [{ exception: "derive-once/changing-result", applies: ({ isRepeatable }) => !isRepeatable }],
};
