/**
 * A vitest reporter that writes all results to one JSON file. The environment variable MESH_VITEST_RESULTS contains the
 * file's path.
 */
import { writeFileSync } from "node:fs";
import { relative, sep } from "node:path";

export default class ResultsReporter {
  onTestRunEnd(modules, unhandledErrors, reason) {
    const results = [];
    /** The duration and CPU time of each test file, as measured by tests/kit/file-cost.ts. */
    const costs = {};
    for (const module of modules) {
      const file = relative(process.cwd(), module.moduleId).replaceAll(sep, "/");
      costs[file] = module.meta().cost;
      for (const error of module.errors()) results.push({ id: file, state: "failed", message: error.message });
      for (const test of module.children.allTests()) {
        const result = test.result();
        results.push({
          id: `${file} > ${test.fullName}`,
          state: result.state,
          message: result.errors?.[0]?.message,
          note: result.note,
          durationMs: test.diagnostic()?.duration,
        });
      }
    }
    for (const error of unhandledErrors)
      results.push({ id: "unhandled error", state: "failed", message: error.message });
    writeFileSync(process.env.MESH_VITEST_RESULTS, JSON.stringify({ reason, results, costs }));
  }
}
