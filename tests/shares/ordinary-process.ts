/**
 * Runs `OrdinaryUser`, a well-behaved user of the node, in a separate process. In the test's own process, twenty
 * senders flood the node and block that process's event loop for many seconds. The user's requests would time out there
 * even if the node answered promptly.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { build } from "esbuild";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import type { Doors } from "./ordinary-user.js";

const PROGRAM = `
  import { OrdinaryUser } from "./ordinary-user.ts";
  const user = await OrdinaryUser.start(JSON.parse(process.argv[2]));
  process.on("disconnect", () => process.exit());
  process.on("message", async (runMs) => {
    const [refusals, roundsMs] = [[], []];
    for (const endMs = performance.now() + runMs; performance.now() < endMs; ) {
      const askedAtMs = performance.now();
      refusals.push(...(await user.refusals()));
      roundsMs.push(Math.round(performance.now() - askedAtMs));
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
    process.send({ refusals, roundsMs });
  });
  process.send("ready");
`;

export async function startOrdinaryProcess(doors: Doors) {
  const outfile = join(import.meta.dirname, "..", "..", "out", "shares", "ordinary-user.mjs");
  const stdin = { contents: PROGRAM, resolveDir: import.meta.dirname };
  await build({ stdin, outfile, bundle: true, packages: "external", platform: "node", format: "esm" });
  const child = fork(outfile, [JSON.stringify({ ...doors, directory: temporaryDirectory() })], { execArgv: [] });
  killOnExit(child);
  const ended = new AbortController();
  child.once("exit", () => ended.abort());
  const answer = async () => (await once(child, "message", { signal: ended.signal }))[0];
  await answer();
  return {
    /**
     * Makes the child process, which plays a well-behaved user, repeat its series of requests for `runMs`. Resolves
     * with the refusals that it got, and with the duration of each repetition.
     */
    run(runMs: number): Promise<{ refusals: string[]; roundsMs: number[] }> {
      child.send(runMs);
      return answer().finally(() => child.kill());
    },
  };
}
