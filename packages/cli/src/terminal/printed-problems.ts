import { Problems } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import type { Io } from "./io.js";

/** Returns a list of problems that prints to the command's terminal. A command needs it before its node exists. */
export const printedProblems = (io: Pick<Io, "err">): Problems =>
  new Problems(PROCESS_CLOCK, ({ text, hasEnded }) => io.err(`${hasEnded ? "" : "warning: "}${text}\n`));
