/**
 * A program of the build: `node write-code-cache.mjs FILE` writes the code cache of `mesh node` to FILE.
 *
 * V8 compiles a function at its first call, so this program starts a node on loopback, with its data in the working
 * directory. If the machine cannot start a node, the cache holds the functions that have run until the failure.
 */
import { renameSync, writeFileSync } from "node:fs";
import { ScriptLoader } from "../../packages/meshwork/dist/script-loader.js";

const LIMIT_MS = 30_000;
/** The node keeps a topic, because it would otherwise change V8's flags, and V8 would refuse the cache at a start. */
const COMMAND = "node --json --mesh build --type cache --keep sales --bind 127.0.0.1:0 --http 127.0.0.1:0";

const [file] = process.argv.splice(2, 1, ...COMMAND.split(" "));
const loader = new ScriptLoader();
await new Promise((resolve, reject) => {
  // The node's first output says that it is ready.
  process.stdout.write = resolve;
  setTimeout(resolve, LIMIT_MS);
  loader.run().then(resolve, reject);
});
writeFileSync(`${file}.new`, loader.createCache());
renameSync(`${file}.new`, file);
process.exit(0);
