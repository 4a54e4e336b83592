/** Tests that the commands in the manual exist. `tests/integration/manual.full.test.ts` runs them. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { meshWith } from "@meshwork/cli/testing";
import { TESTBED_COMMANDS } from "@meshwork/testbed";
import { expect, onTestFinished, test } from "vitest";
import { NOTES } from "../integration/manual-notes.js";
import { blocksOf, commandsOf, PAGES, PRODUCTION_GUIDE, ROOT, textOf } from "../kit/manual.js";

const mesh = meshWith(TESTBED_COMMANDS);

const LANGUAGES = ["sh", "console", "text", "js", "ts", "json", "rust", "bash", "python", "go", "html", "sql"];
/**
 * TypeScript's error codes for an undefined name and an undefined shorthand property. They are ignored, because the
 * manual's examples may use variables that the reader has to define.
 */
const LEFT_TO_READER = /error TS(2304|18004):/;
const TSC = join(ROOT, "node_modules/typescript-native/bin/tsc");
const MISTAKES = [
  'node.append("sale", { item: "tea", cents: 1 });',
  'node.append("sales", { item: "tea" });',
  'node.append("sales", { item: "tea", cents: "1" });',
  'node.appendAll("sales", [{ item: "tea" }]);',
  'node.appendAll("sales", [], { labels: (sale) => ({ key: sale.till }) });',
  'node.read("sale");',
  'for await (const sale of node.read("sales")) sale.json().price;',
  'for await (const sale of node.read("sales")) Math.abs(sale.json());',
  'node.work("sales", { group: "fraud" }, (sale) => sale.json().price);',
  'prices.set("tea", "350");',
];

test("every block names its language, so that its commands are found", () => {
  const blocks = PAGES.flatMap((page) => blocksOf(page).map((block) => ({ page, ...block })));
  expect(blocks.filter(({ language }) => !LANGUAGES.includes(language))).toEqual([]);
});

test("the pages about production need few commands, and none of them edits a file or hides a second command", () => {
  const texts = PRODUCTION_GUIDE.flatMap(commandsOf).map(({ text }) => text);
  expect(texts.length).toBeLessThanOrEqual(23);
  expect(texts.filter((text) => /\b(?:echo|printf|sed)\b| >>|&&|;/.test(text))).toEqual([]);
});

test("each command that the full test skips is still in the manual", () => {
  for (const [page, { skipped = [] }] of Object.entries(NOTES)) {
    const texts = commandsOf(page).map(({ text }) => text);
    for (const [, ...commands] of skipped) expect(texts).toEqual(expect.arrayContaining(commands));
  }
});

test("commands in blocks, tables and sentences use commands, options and scripts that exist", async () => {
  const { out } = await mesh(["completion", "bash"]);
  const options = new Map([...out.matchAll(/^ {4}([\w-]+)\) words="(.*)" ;;$/gm)].map(([, name, all]) => [name, all!]));
  // `mesh init` takes the flags of a node, but lists only the common ones.
  options.set("init", `${options.get("init")} ${options.get("node")}`);
  const { scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const INNER = /\$\(([^)]*)\)/g;
  const exists = (text: string): boolean => {
    const inner = [...text.matchAll(INNER)].map(([, command]) => command!);
    if (inner.length > 0) return [text.replaceAll(INNER, ""), ...inner].every(exists);
    const [, script] = /npm run ([\w:]+)/.exec(text) ?? [];
    if (script !== undefined) return script in scripts;
    const [, name, rest = ""] = /(?:^|\$\(|install |=\S+ )mesh ([a-z][a-z-]*)(.*)/.exec(text) ?? [];
    const flags = rest.match(/(?<= )--[a-z-]+/g) ?? [];
    return (
      name === undefined || (options.has(name) && flags.every((flag) => options.get(name)?.split(" ").includes(flag)))
    );
  };
  for (const page of PAGES) {
    const inline = [...textOf(page).matchAll(/`([^`\n]+)`/g)].map(([, code]) => code!);
    const typed = [...inline, ...commandsOf(page).map(({ text }) => text)];
    expect(typed.filter((text) => !exists(text))).toEqual([]);
  }
});

test("programs of the manual compile with `strict`, as a reader copies them into a TypeScript file", () => {
  // The programs must lie inside the project, so that their imports resolve.
  mkdirSync(join(ROOT, "out"), { recursive: true });
  const folder = mkdtempSync(join(ROOT, "out", "manual-programs-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const page of PAGES)
    for (const [index, { input }] of commandsOf(page).entries())
      if (input.startsWith("import ")) writeFileSync(join(folder, `${page.replaceAll("/", "-")}-${index}.mts`), input);
  // This program shows that the compiler has checked the types, and has found the library's declarations.
  writeFileSync(join(folder, "wrong.mts"), 'import { startNode } from "meshwork";\nawait startNode(1);');
  // The program with schemas must not compile with any of these mistakes.
  const typed = blocksOf("docs/how-to/typed-topics.md")[0]!.lines;
  const mistakes = MISTAKES.flatMap((line) => ["// @ts-expect-error", line]);
  writeFileSync(join(folder, "mistakes.mts"), [...typed, ...mistakes].join("\n"));
  const compilerOptions = { strict: true, skipLibCheck: true, target: "es2023", types: ["node"], module: "nodenext" };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ compilerOptions }));
  const { stdout } = spawnSync(process.execPath, [TSC, "--noEmit"], { cwd: folder, encoding: "utf8" });
  const problems = stdout.split("\n").filter((line) => /error TS\d+/.test(line) && !LEFT_TO_READER.test(line));
  expect(problems).toEqual([expect.stringMatching(/^wrong\.mts\(2,/)]);
});
