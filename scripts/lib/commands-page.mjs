/** Makes docs/reference/commands.md from the help texts of the `mesh` command. */
import { code, prose, required, sentence, table } from "./markdown.mjs";

const COMMON = "[Common flags](#common-flags)";
const LIST = new Intl.ListFormat("en-GB");
const keyOf = ({ term, text }) => `${term} ${text}`;
const linkTo = (name, label) => `[${label}](#${name.replaceAll(" ", "-")})`;

/** @param {import("../../packages/cli/src/reference.js").CommandReference[]} reference */
export function commandsPage([, ...commands]) {
  const byName = new Map(commands.map((command) => [command.name, command]));
  // The page has the same headings as `mesh --help`. A subcommand stands under the heading of its command.
  const groupOf = (name) => byName.get(name.split(" ", 2).join(" ")).group;
  const names = [...byName.keys()];
  const sections = [...new Set(names.map(groupOf))].map((group) => [
    group.replace(/:$/, ""),
    names.filter((name) => groupOf(name) === group),
  ]);
  const overview = sections.map(([heading, names]) => [
    heading,
    names
      .filter((name) => name.split(" ").length === 2)
      .map((name) => linkTo(name, name.slice("mesh ".length)))
      .join(", "),
  ]);
  const common = byName.get("mesh topics").parameters.filter(({ findsMesh, term }) => findsMesh || term === "--json");
  const explainedAt = new Map(common.map((parameter) => [keyOf(parameter), COMMON]));
  return [
    "# Commands",
    "",
    "This page lists every command of `mesh` with its arguments and flags. `mesh help COMMAND` prints the same text in a terminal, and `mesh --version` prints the version. The [tour](../guide/01-tour.md) shows the main commands with their output, and the [glossary](glossary.md) defines the terms.",
    "",
    ...table(["Task", "Commands"], overview),
    "In a usage line, `<name>` is required and `[name]` is optional. All flags read [moments, spans and sizes](values.md) in the same way. In the examples, replace names, addresses and files with your own.",
    "",
    "A command exits with 0 on success, 1 on failure, 2 for wrong usage, 3 if it reaches no console or node, 4 after a timeout, and 5 if events are lost. [Errors](errors.md) explains the error codes.",
    "",
    "## Common flags",
    "",
    "A command [finds the node or console](../how-to/monitoring.md#which-node-answers) on its machine without any flag. To choose another one, every command that uses a mesh takes these flags. A command that works on one node of this machine, such as `mesh invite` or `mesh backup`, takes only `--mesh`, `--node` and `--data-dir`. Most commands take `--json`.",
    "",
    ...table(
      ["Flag", "Meaning"],
      common.map(({ term, text }) => [code(term), prose(text)]),
    ),
    ...sections.flatMap(([heading, names]) => [
      `## ${heading}`,
      "",
      ...names.flatMap((name) => entryOf(byName.get(name), explainedAt)),
    ]),
  ];
}

/**
 * Returns the lines of one command. `explainedAt` maps each row that the page already has to the link of its section.
 * Such a row is not repeated, and the command's new rows are added to the map.
 */
function entryOf({ name, usage, text, parameters, epilogue }, explainedAt) {
  const rows = [];
  const termsByLink = new Map();
  for (const parameter of parameters) {
    const link = parameter.findsMesh ? COMMON : explainedAt.get(keyOf(parameter));
    if (link === undefined) {
      rows.push([code(parameter.term), prose(required(parameter.text, `${name} ${parameter.term}`))]);
      explainedAt.set(keyOf(parameter), linkTo(name, code(name)));
    } else termsByLink.set(link, [...(termsByLink.get(link) ?? []), code(parameter.term.replace(/ [<[].*/, ""))]);
  }
  const references = [...termsByLink].map(([link, terms]) => `For ${LIST.format(terms)}, see ${link}.`);
  const examples = [...epilogue.matchAll(/^ {2}\$ (.*)$/gm)].map(([, line]) => `  ${line}`);
  const remarks = epilogue.replaceAll(/^(Examples:| {2}\$ .*)$/gm, "").trim();
  return [
    `### ${name}`,
    "",
    prose(sentence(required(text, name))),
    "",
    "```text",
    `Usage: ${usage}`,
    ...(examples.length > 0 ? ["", "Examples:", ...examples] : []),
    "```",
    "",
    ...table(["Argument or flag", "Meaning"], rows),
    ...(references.length > 0 ? [references.join(" "), ""] : []),
    // Convert the help's indented lists of terms into Markdown lists.
    ...(remarks ? [prose(remarks.replaceAll(/^ {2}(\S+) {2,}/gm, "- `$1`: ")), ""] : []),
  ];
}
