/**
 * `node scripts/audit-crates.mjs` runs `cargo audit` on the native library, and passes its arguments on.
 *
 * `Cargo.lock` has no `source` field for the patched crates, so the audit would not recognise them as published crates.
 * The script therefore audits a copy of the file, in which they have the `source` of their originals.
 */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { CARGO_MISSING, findCargo } from "./lib/cargo.mjs";
import { CRATE } from "./lib/native-library.mjs";
import { withOriginalSources } from "./lib/patched-crates.mjs";

const cargo = findCargo();
if (cargo === undefined) {
  process.stderr.write(`meshwork: ${CARGO_MISSING}\n`);
  process.exit(1);
}
const input = withOriginalSources(readFileSync(join(CRATE, "Cargo.lock"), "utf8"));
const args = ["audit", "--file", "-", ...process.argv.slice(2)];
process.exitCode = spawnSync(cargo, args, { input, stdio: ["pipe", "inherit", "inherit"] }).status ?? 1;
