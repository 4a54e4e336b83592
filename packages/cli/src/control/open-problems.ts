/** Asks the node of a data directory for its open problems. */

import { PROCESS_CLOCK } from "@meshwork/base/system";
import type { Io } from "../terminal/io.js";
import { Moments } from "../terminal/moments.js";
import { problemRows } from "../terminal/problem-lines.js";
import { pairs } from "../terminal/table.js";
import { findNode } from "./running-nodes.js";

/** Prints nothing if the node has no problems, does not run, or is of an earlier version. */
export async function printOpenProblems(io: Io, dataDir: string): Promise<void> {
  const found = await findNode(io, { node: dataDir }).catch(() => undefined);
  found?.socket.destroy();
  const problems = found?.greeting.problems;
  if (problems?.open.length) io.err(pairs(problemRows(problems, new Moments(io.env, PROCESS_CLOCK.wallMs()))));
}
