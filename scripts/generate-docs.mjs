/**
 * Generates the manual's reference pages and the TypeScript type of a node's options. Both are derived from the code.
 * It also uses docs/reference/measurements.json to generate docs/reference/measurements.md and the figures of the
 * README. `--check` fails if a generated file is out of date. Build the project before you run this script.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { commandReference } from "../packages/meshwork/dist/commands.js";
import { alertsPage } from "./lib/alerts-page.mjs";
import { apiPage } from "./lib/api-page.mjs";
import { commandsPage } from "./lib/commands-page.mjs";
import { configurationPage } from "./lib/configuration-page.mjs";
import { errorsPage } from "./lib/errors-page.mjs";
import { withHeadlines } from "./lib/headlines.mjs";
import { measurementsPage, twoDigits } from "./lib/measurements.mjs";
import { metricsPage } from "./lib/metrics-page.mjs";
import { networksSection } from "./lib/networks-section.mjs";
import { nodeOptionsSource } from "./lib/node-options.mjs";
import { withOutage } from "./lib/outage-table.mjs";
import { problemsPage } from "./lib/problems-page.mjs";

const commands = await commandReference();
const nodeOptions = nodeOptionsSource();

const report = JSON.parse(readFileSync("docs/reference/measurements.json", "utf8"));
const soakOf = (name) => JSON.parse(readFileSync(`docs/internals/evidence/${name}.json`, "utf8"));
const soaks = { plain: soakOf("soak-60m"), week: soakOf("week") };
const headlined = withHeadlines(readFileSync("README.md", "utf8"), report, soaks);
const readme = withOutage(headlined, report.measured.outage, twoDigits);

let stale = 0;
for (const [path, lines] of [
  ["packages/node/src/api/node-options.ts", nodeOptions],
  ["docs/reference/alerts.md", alertsPage()],
  ["docs/reference/api.md", apiPage(nodeOptions.join("\n"))],
  ["docs/reference/commands.md", commandsPage(commands)],
  ["docs/reference/errors.md", errorsPage()],
  ["docs/reference/configuration.md", configurationPage()],
  ["docs/reference/metrics.md", metricsPage()],
  ["docs/reference/problems.md", problemsPage()],
  ["docs/reference/measurements.md", measurementsPage(report, networksSection(report.measured.networks))],
  ["README.md", readme],
]) {
  const text = `${lines.join("\n").trimEnd()}\n`;
  if (process.argv.includes("--check")) {
    if (!existsSync(path) || readFileSync(path, "utf8") !== text) {
      process.stderr.write(`${path} is out of date; run node scripts/generate-docs.mjs\n`);
      stale++;
    }
  } else writeFileSync(path, text);
}
process.exitCode = stale > 0 ? 1 : 0;
