/**
 * A vitest reporter that passes the results to vitest-run.mjs while the tests run. It writes one line of JSON to file
 * descriptor 3 at the start, one after each test file, and one at the end.
 */
import { appendFileSync } from "node:fs";
import { relative, sep } from "node:path";

const send = (message) => appendFileSync(3, `${JSON.stringify(message)}\n`);

/** Describes an error by its message, its difference from the expected value, and the line that has thrown it. */
function failureOf({ message = "failed", diff, stacks = [] } = {}) {
  const place = stacks.find(({ file }) => !file.includes("node_modules"));
  const detail = [...message.split("\n").slice(1), ...(diff?.split("\n") ?? [])].filter((line) => line.trim() !== "");
  if (place !== undefined) detail.unshift(`at ${relative(".", place.file)}:${place.line}`);
  return { state: "failed", message: message.split("\n")[0], detail };
}

export default class ResultsReporter {
  onTestRunStart(files) {
    send({ files: files.length });
  }

  onTestModuleEnd(module) {
    const file = relative(".", module.moduleId).replaceAll(sep, "/");
    const results = [module, ...module.children.allSuites()].flatMap((suite) =>
      suite.errors().map((error) => ({ id: file, ...failureOf(error) })),
    );
    for (const test of module.children.allTests()) {
      const { state, errors, note } = test.result();
      const outcome = state === "failed" ? failureOf(errors[0]) : { state, note };
      results.push({ id: `${file} > ${test.fullName}`, ...outcome, durationMs: test.diagnostic()?.duration });
    }
    // tests/kit/file-cost.ts measures the cost.
    send({ file, cost: module.meta().cost, results });
  }

  onTestRunEnd(_, unhandledErrors) {
    send({ isEnd: true, results: unhandledErrors.map((error) => ({ id: "unhandled error", ...failureOf(error) })) });
  }
}
