/**
 * Runs the Rust tests of the native library and of the crates that it patches. Some of these tests try to reach public
 * hosts. To prevent that, all tests run in a network namespace that has only the loopback device.
 *
 * Arguments select test programs, such as `noq_proto`. With `--check`, the script also verifies that the checked-in
 * library was built from the current sources. The suite `native-check` runs it that way.
 */
import { spawnSync } from "node:child_process";
import { succeeds } from "./lib/cached-programs.mjs";
import { CARGO_MISSING, findCargo } from "./lib/cargo.mjs";
import { buildCrateTests } from "./lib/crate-tests.mjs";
import { LOOPBACK_ONLY } from "./lib/loopback-only.mjs";
import { parseReportFlags, Report } from "./lib/report.mjs";

const HANGING_MS = 20 * 60_000;
/** @type {Record<string, string[]>} */
const SKIPPED = {
  // This test needs the internet.
  iroh: ["test_dns_lookup_ipv4_ipv6"],
  noq_proto: [
    // These tests of congestion control take minutes in an unoptimised build, and none of our patches changes that
    // code.
    "congestion::bbr3",
    // This test expects the next timer to resend a QUIC path challenge. With patch 6 of packages/iroh-native/patches,
    // the packet loss timer fires first.
    "path_open_challenge_lost",
  ],
};

const flags = parseReportFlags(process.argv.slice(2));
const report = new Report("native-check", flags);
const chosen = flags.rest.filter((word) => word !== "--check");
const cargo = findCargo();

if (flags.rest.includes("--check")) run("delivered library", [process.execPath, "scripts/native.mjs", "--check"], ".");
if (cargo === undefined) report.skip("crates", CARGO_MISSING);
else if (succeeds("unshare", [...LOOPBACK_ONLY, "true"])) testCrates();
else report.skip("crates", "needs unshare, ip and user namespaces");
process.exitCode = report.finish();

function testCrates() {
  const { programs = [], failure } = buildCrateTests(cargo);
  if (failure !== undefined) report.fail("build", failure);
  const names = programs.map(({ name }) => name);
  for (const name of chosen) if (!names.includes(name)) report.fail(name, `the programs are ${names.join(", ")}`);
  for (const { name, file, directory } of programs) {
    if (chosen.length > 0 && !chosen.includes(name)) continue;
    const skips = (SKIPPED[name] ?? []).flatMap((test) => ["--skip", test]);
    // Run one test at a time. Some tests allow only 100 ms for a handshake, and would fail if they had to share the
    // CPU.
    run(name, ["unshare", ...LOOPBACK_ONLY, file, "--test-threads=1", ...skips], directory, HANGING_MS);
  }
}

/**
 * @param {string} name
 * @param {string[]} commandLine
 * @param {string} cwd
 * @param {number} [timeout]
 */
function run(name, [command, ...args], cwd, timeout) {
  const { status, signal, error } = spawnSync(command, args, { cwd, stdio: ["ignore", 2, 2], timeout });
  if (status === 0) report.pass(name);
  else report.fail(name, error?.message ?? signal ?? `exit code ${status}`);
}
