/** Asks the user before a command makes a change that is hard to undo. */
import type { CommandContext } from "./command.js";
import { EXIT, undecided } from "./failure.js";

/**
 * Prints `consequence`, which says what the command is about to do, and asks the user to confirm. If there is no
 * terminal to ask on, it throws MESH_E_USAGE with `hint`. If the user declines, it sets the exit code to 1.
 */
export async function agreed(
  { io, setExitCode }: CommandContext,
  consequence: string,
  question: string,
  hint: string,
): Promise<boolean> {
  if (io.confirm === undefined) throw undecided(consequence, hint);
  io.err(`${consequence}\n`);
  const isAgreed = await io.confirm(question);
  if (!isAgreed) {
    io.err("nothing was changed\n");
    setExitCode(EXIT.failed);
  }
  return isAgreed;
}
