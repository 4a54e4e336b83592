#!/usr/bin/env node
/**
 * The `mesh` command. This file is checked in as plain JavaScript, so that it runs in a fresh clone and can tell the
 * user to build first. The command's implementation is in `dist/cli.js`, which `npm run build` creates from `src/`.
 * `mesh node` runs the same code as scripts, which start faster.
 */
import { existsSync } from "node:fs";
import { constants } from "node:os";
import { fileURLToPath } from "node:url";

// In a container, this process may have pid 1. The kernel ignores a signal to pid 1 unless the process has a handler
// for it. These handlers make the process exit on a signal as usual, even during startup.
if (process.pid === 1) {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) {
    process.on(signal, () => process.listenerCount(signal) === 1 && process.exit(128 + constants.signals[signal]));
  }
}

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
const cli = new URL("../dist/cli.js", import.meta.url);

if (major < 20 || (major === 20 && minor < 19)) {
  process.stderr.write(`meshwork needs Node 20.19 or newer; this is ${process.versions.node}\n`);
  process.exitCode = 1;
} else if (major === 21 || (major === 22 && (minor < 3 || minor === 7))) {
  // Node 22.7 damages text, and the other versions lack `process.getBuiltinModule`.
  process.stderr.write(`meshwork cannot run on Node ${process.versions.node}; install Node 22.8 or newer\n`);
  process.exitCode = 1;
} else if (!existsSync(fileURLToPath(cli))) {
  process.stderr.write("meshwork is not built: run npm run build\n");
  process.exitCode = 1;
} else if (process.argv[2] === "node") {
  const { ScriptLoader } = await import(new URL("script-loader.js", cli).href);
  await new ScriptLoader().run();
} else {
  await import(cli.href);
}
