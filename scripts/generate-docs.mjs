/**
 * Writes the type of the node's options, docs/api.md, docs/errors.md, docs/how-to/configuration.md and docs/monitoring/metrics.md from the tables in the code, and docs/measurements.md
 * and the figures of the README from docs/measurements.json. `--check` fails if a page differs. Needs a build.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { CLIENT_ERRORS } from "@meshwork/clients";
import { CONSOLE_ERRORS, METRIC_FAMILIES } from "@meshwork/console";
import { NODE_VARIABLES } from "@meshwork/node";
import { MESH_ERRORS } from "@meshwork/protocol";
import { SUPERVISOR_ERRORS } from "@meshwork/supervisor";
import { COMMAND_VARIABLES } from "meshwork";
import { apiPage, optionsByVariable } from "./lib/api-page.mjs";
import { withHeadlines } from "./lib/headlines.mjs";
import { withLeafCosts } from "./lib/leaf-costs.mjs";
import { measurementsPage } from "./lib/measurements.mjs";
import { networksSection } from "./lib/networks-section.mjs";
import { nodeOptionsSource } from "./lib/node-options.mjs";

const options = optionsByVariable();
/** Outside code, Markdown takes `<name>` for HTML and hides it. */
const shown = (text) => text.replaceAll(/(`[^`]*`)|</g, (mark, code) => code ?? `\\${mark}`);

const errors = [
  "# Errors",
  "",
  "Each error has a stable code, a message and a hint. `mesh`, the console's page and its API show all three, and the library sets `error.code` and `error.hint`.",
  "",
  "## Node, library and `mesh` command",
  "",
  ...codesOf(MESH_ERRORS, ({ what, hint }) => `${what}. ${sentence(hint)}`),
  "",
  "## Console and launcher",
  "",
  "The message says what happened. What to do:",
  "",
  ...codesOf(without({ ...SUPERVISOR_ERRORS, ...CONSOLE_ERRORS }, MESH_ERRORS), ({ hint }) => sentence(hint)),
  "",
  "## Clients of a node",
  "",
  "[Programs that use a node over HTTP](how-to/clients.md) also get these. What to do:",
  "",
  ...codesOf(CLIENT_ERRORS, ({ hint }) => sentence(hint)),
];

/** The text of a variable that only replaces an option of a command. */
const SETS = /^(?:[01] s|S)ets (.*)\.$/;
const flagsOf = (variables) =>
  Object.entries(variables).flatMap(([name, { text }]) => {
    const [, flag] = SETS.exec(text) ?? [];
    return flag === undefined
      ? []
      : `\`${name}${/^[01]/.test(text) ? `=${text[0]}` : ""}\` (${flag.replace("mesh up ", "")})`;
  });

const configuration = [
  "# Configuration of a node",
  "",
  "The variables on this page can also be lines of the file `mesh.env`, which `mesh node` reads. [Configure a node with one file](node-file.md) explains the file, `mesh node --check`, and the flags that a node remembers.",
  "",
  "`startNode` reads no file. It first uses its options, then these variables, then the defaults. An invalid value causes an error. `OTEL_*` are OpenTelemetry's own: an invalid one causes a warning, and its default applies.",
  "",
  'Times and sizes can have a unit, such as `90s`, `10min`, `64MB` or `2GiB`, also in flags of `mesh`. In options, lists are arrays, 0 or 1 is a boolean, and pairs are an object, such as `tags: { gpu: "yes" }`.',
  "",
  ...Object.entries(NODE_VARIABLES).map(([name, { unit, default: fallback, text }]) => {
    const option = options.has(name) ? `, \`${options.get(name)}\`` : "";
    const preset = { none: "", required: "; required" }[fallback] ?? `; default: ${fallback}`;
    return `- \`${name}\`${option} (${shown(unit + preset)})${text && `: ${shown(text)}`}`;
  }),
  "",
  "The `mesh` command also reads these variables:",
  "",
  ...Object.entries(COMMAND_VARIABLES)
    .filter(([, { text }]) => !SETS.test(text))
    .map(([name, { text }]) => `- \`${name}\`: ${text}`),
  "",
  `These set an option of \`mesh up\`, or the one named: ${flagsOf(COMMAND_VARIABLES).join(", ")}.`,
  "",
];

const metrics = [
  "# Metrics of `GET /metrics`",
  "",
  "The answer explains each metric (`# HELP`). The [README](README.md) explains sources, age and limits of the values.",
  "",
  "`meshwork_node_…` and `meshwork_topic_…` also have the labels `node`, `mesh` and `type`.",
  "",
  "```text",
  ...Object.entries(METRIC_FAMILIES).map(([name, { labels }]) => {
    const own = labels.slice(/^meshwork_(?:node|topic)_/.test(name) ? 3 : 0).join(",");
    return `${name}${own && `{${own}}`}`;
  }),
  "```",
  "",
];

const report = JSON.parse(readFileSync("docs/measurements.json", "utf8"));
const soakOf = (name) => JSON.parse(readFileSync(`docs/evidence/${name}.json`, "utf8"));
const soaks = { plain: soakOf("soak-60m"), withEvents: soakOf("soak-events-60m") };
const readme = withHeadlines(readFileSync("README.md", "utf8"), report, soaks);

let stale = 0;
for (const [path, lines] of [
  ["packages/node/src/api/node-options.ts", nodeOptionsSource()],
  ["docs/api.md", apiPage()],
  ["docs/errors.md", errors],
  ["docs/how-to/configuration.md", configuration],
  ["docs/monitoring/metrics.md", metrics],
  ["docs/measurements.md", measurementsPage(report, networksSection(report.measured.networks))],
  ["README.md", readme],
  ["docs/how-to/leaves.md", withLeafCosts(readFileSync("docs/how-to/leaves.md", "utf8"), report.measured.wire.figures)],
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

/** Drops codes that an earlier table already contains, so that each code is listed once. */
function without(table, earlier) {
  return Object.fromEntries(Object.entries(table).filter(([code]) => !(code in earlier)));
}

function sentence(hint) {
  return `${hint[0].toUpperCase()}${hint.slice(1)}.`;
}

/** Codes with the same text share a line. */
function codesOf(table, textOf) {
  const codes = new Map();
  for (const [code, error] of Object.entries(table)) {
    const text = shown(textOf(error));
    codes.set(text, [...(codes.get(text) ?? []), `\`${code}\``]);
  }
  return [...codes].map(([text, names]) => `- ${names.join(", ")}: ${text}`);
}
