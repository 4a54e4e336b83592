/** `mesh manual [PAGE]`: lists or prints the pages of the manual that the package contains. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";
import { fileURLToPath } from "node:url";
import type { Command } from "commander";
import { type CommandContext, examples } from "../terminal/command.js";
import { undecided } from "../terminal/failure.js";
import { ownLines } from "../terminal/plain-text.js";

export function addManual(program: Command, context: CommandContext): void {
  program
    .command("manual")
    .description("print a page of the manual; without an argument, list the pages and their directory")
    .argument("[page]", "name of the page, such as configuration, or its path, such as docs/how-to/configuration.md")
    .addHelpText("after", examples(["mesh manual", "mesh manual errors"]))
    .action((name: string | undefined) => {
      // `bundleUrl` locates the built `mesh` program. That file is in packages/meshwork/dist, both in a checkout and in
      // the installed package.
      const directory = fileURLToPath(new URL("../../../docs", context.bundleUrl));
      context.io.out(ownLines(name === undefined ? contents(directory) : pageText(directory, name)));
    });
}

/** Returns the names of the manual's pages, such as `how-to/tables`. */
function pagesIn(directory: string): string[] {
  if (!existsSync(directory))
    throw undecided(`the manual is missing from ${directory}`, "install the package again, or use `mesh help`");
  return readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".md"))
    .map((path) => path.slice(0, -".md".length).replaceAll(sep, "/"))
    .sort();
}

const read = (directory: string, page: string): string => readFileSync(join(directory, `${page}.md`), "utf8");

function contents(directory: string): string {
  const pages = pagesIn(directory);
  const width = Math.max(...pages.map((page) => page.length));
  const lines = pages.map((page) => `${page.padEnd(width)}  ${/^# (.*)/.exec(read(directory, page))?.[1] ?? ""}`);
  return `${lines.join("\n")}\n\n\`mesh manual PAGE\` prints a page. The files are in ${directory}\n`;
}

function pageText(directory: string, name: string): string {
  const wanted = name.replace(/^docs\//, "").replace(/(\.md)?(#.*)?$/, "");
  const pages = pagesIn(directory);
  const page = pages.includes(wanted) ? wanted : pages.find((each) => each.endsWith(`/${wanted}`));
  if (page === undefined) throw undecided(`the manual has no page "${name}"`, "`mesh manual` lists the pages");
  return read(directory, page);
}
