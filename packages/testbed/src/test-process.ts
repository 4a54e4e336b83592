/**
 * Entry point of the process that runs mesh tests for a console. Its arguments are `SEED TEST…`, and it reports
 * progress over IPC. On SIGTERM, or if the console disappears, it stops its clusters and exits.
 */
import { MESH_TESTS, runMeshTests, type TestMessage } from "@meshwork/chaos";
import { stopSignals } from "@meshwork/telemetry/process";
import { launchCluster } from "./soak/launched-cluster.js";

const [seed, ...names] = process.argv.slice(2);
const abort = new AbortController();
const tell = (message: TestMessage) => {
  if (process.connected) process.send?.(message);
};
process.on("disconnect", () => abort.abort());
stopSignals(true);
process.on("SIGTERM", () => abort.abort());
await runMeshTests({
  tests: MESH_TESTS.filter(({ name }) => names.includes(name)),
  seed: Number(seed),
  signal: abort.signal,
  launch: (signal) => launchCluster({ bundleUrl: import.meta.url, env: process.env, signal }),
  onStart: ({ name }) => tell({ kind: "started", test: name }),
  onProgress: ({ name }, text) => tell({ kind: "progress", test: name, text }),
  onResult: (result) => tell({ kind: "result", result }),
});
if (!abort.signal.aborted) tell({ kind: "done" });
process.disconnect?.();
