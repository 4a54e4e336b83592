/** The exceptions of the manual that excuse an event in the simulation `webhooks`. */
import type { Guarantee } from "../excuses.js";

export const IN_ORDER: Guarantee<{ readonly isRefused: boolean }> = {
  promise: "webhook",
  excuses: [{ exception: "webhook/refused", applies: ({ isRefused }) => isRefused, problem: "dead-letter" }],
};

/** The faults that were going on while the sinks sent an event. */
type Faults = ReadonlySet<string>;

const SPLIT = {
  exception: "webhook/split",
  applies: (faults: Faults) => faults.has("split") || faults.has("freeze"),
} as const;

export const SENT_ONCE: Guarantee<Faults> = {
  promise: "graceful-stop",
  excuses: [
    SPLIT,
    { exception: "consumer-crash/repeats", applies: (faults) => faults.has("crash") || faults.has("lost answers") },
    { exception: "graceful-stop/unconfirmed", applies: (faults) => faults.has("keeper's restart") },
  ],
};

export const ONE_LETTER: Guarantee<Faults> = { promise: "webhook", aspect: "one dead letter", excuses: [SPLIT] };
