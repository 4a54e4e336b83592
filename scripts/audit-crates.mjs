/**
 * `node scripts/audit-crates.mjs` runs `cargo audit` on the native library. The script's arguments go to `cargo audit`.
 *
 * The library uses patched copies of some Rust crates. `Cargo.lock` has no `source` field for these crates, so the
 * audit would not recognise them as published crates. The script therefore audits a copy of `Cargo.lock`, in which each
 * patched crate has the `source` of its original.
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
