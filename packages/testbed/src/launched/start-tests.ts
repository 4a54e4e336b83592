/**
 * Runs the mesh tests that a user starts in the console. The tests run in a child process, which reports its results
 * over IPC.
 */
import { fork } from "node:child_process";
import type { StartTests, TestMessage } from "@meshwork/chaos";
import { programPath } from "./program-path.js";

/** How long the test process gets to stop. A test may take 15 s to stop its cluster. */
const STOP_MS = 20_000;

export function startTestsIn(bundleUrl: string): StartTests {
  return ({ tests, seed }, onMessage) => {
    // Remove the `MESH_` variables, so that the test nodes do not inherit this console's settings.
    const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("MESH_")));
    const child = fork(programPath(bundleUrl, "test-process"), [String(seed), ...tests], {
      stdio: ["ignore", "ignore", "ignore", "ipc"],
      env,
    });
    let done = false;
    child.on("message", (message: TestMessage) => {
      done ||= message.kind === "done";
      onMessage(message);
    });
    const ended = new Promise<string | undefined>((resolve) => {
      child.once("error", (error) => resolve(error.message));
      child.once("exit", (code, signal) =>
        resolve(done ? undefined : `the test process ended with ${signal ?? `exit code ${code}`}`),
      );
    });
    const stop = () => {
      child.kill("SIGTERM");
      const timer = setTimeout(() => child.kill("SIGKILL"), STOP_MS);
      void ended.then(() => clearTimeout(timer));
    };
    return { ended, stop };
  };
}
