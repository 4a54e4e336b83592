/**
 * `npm run test:native` runs the transport's tests on the native library. It also tests meshes in which some nodes use
 * the native library and others use iroh's npm package. If the checked-in library is out of date, it is rebuilt first.
 * If that is necessary and cargo is missing, the suite is skipped.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { CARGO_MISSING, findCargo } from "./lib/cargo.mjs";
import { buildForThisMachine } from "./lib/native-build.mjs";
import { NATIVE_LIBRARY, placeLibrary, sourcesDigest } from "./lib/native-library.mjs";
import { parseReportFlags, Report } from "./lib/report.mjs";
import { runVitest } from "./lib/vitest-run.mjs";

const flags = parseReportFlags(process.argv.slice(2));
const report = new Report("native", flags);

if (existsSync(NATIVE_LIBRARY) || build()) {
  const env = { MESH_IROH_BINDING: NATIVE_LIBRARY };
  await runVitest(report, { config: join("tests", "native", "vitest.config.ts"), args: flags.rest, env });
}
process.exitCode = report.finish();

function build() {
  const cargo = findCargo();
  if (cargo === undefined) {
    report.skip("test:native", CARGO_MISSING);
    return false;
  }
  report.log("building the native library (the first time takes ten minutes and more) …");
  const { library, failure } = buildForThisMachine(cargo);
  if (failure === undefined) placeLibrary(library, sourcesDigest());
  else report.fail("build", failure);
  return failure === undefined;
}
