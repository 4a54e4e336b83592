/** Deliberate bugs for the simulation of clocks. Each is named after the rule that it breaks. */
import { Log } from "@meshwork/log";
import { Clocks } from "../time/clocks.js";
import { MeshClock } from "../time/mesh-clock.js";
import { OwnStamps } from "../time/own-stamps.js";
import { type Restore, replace } from "./planted-faults.js";

export const CLOCK_FAULTS = {
  "use-keepers-time": () => replace(MeshClock, "set", (set) => (correctionMs) => set(correctionMs && 0)),
  "correct-stamps": () => replace(Log, "restamp", () => async () => {}),
  "compare-before-sending": () => replace(OwnStamps, "settled", () => () => undefined),
  "name-the-site": () => replace(Clocks, "aheadMsOf", () => () => undefined),
} satisfies Record<string, () => Restore>;

export type ClockFault = keyof typeof CLOCK_FAULTS;
