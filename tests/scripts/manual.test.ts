/** Tests that the commands in the manual exist. `tests/integration/manual.full.test.ts` runs them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { meshWith } from "@meshwork/cli/testing";
import { TESTBED_COMMANDS } from "@meshwork/testbed";
import ts from "typescript";
import { expect, test } from "vitest";
import { NOTES } from "../integration/manual-notes.js";
import { blocksOf, commandsOf, PAGES, ROOT, textOf } from "../kit/manual.js";

const mesh = meshWith(TESTBED_COMMANDS);

const LANGUAGES = ["sh", "console", "text", "js", "ts", "json", "rust", "bash", "python", "go", "html"];
/**
 * TypeScript's error codes for an undefined name and an undefined shorthand property. They are ignored, because the
 * manual's examples may use variables that the reader has to define.
 */
const LEFT_TO_READER = [2304, 18004];

test("every block names its language, so that its commands are found", () => {
  const blocks = PAGES.flatMap((page) => blocksOf(page).map((block) => ({ page, ...block })));
  expect(blocks.filter(({ language }) => !LANGUAGES.includes(language))).toEqual([]);
});

test("each command that the full test skips is still in the manual", () => {
  for (const [page, { skipped = [] }] of Object.entries(NOTES)) {
    const texts = commandsOf(page).map(({ text }) => text);
    for (const [, ...commands] of skipped) expect(texts).toEqual(expect.arrayContaining(commands));
  }
});

test("commands in blocks, tables and sentences use commands, options and scripts that exist", async () => {
  const { out } = await mesh(["completion", "bash"]);
  const options = new Map([...out.matchAll(/^ {4}(\w+)\) words="(.*)" ;;$/gm)].map(([, name, all]) => [name, all!]));
  const { scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const INNER = /\$\(([^)]*)\)/g;
  const exists = (text: string): boolean => {
    const inner = [...text.matchAll(INNER)].map(([, command]) => command!);
    if (inner.length > 0) return [text.replaceAll(INNER, ""), ...inner].every(exists);
    const [, script] = /npm run ([\w:]+)/.exec(text) ?? [];
    if (script !== undefined) return script in scripts;
    const [, name, rest = ""] = /(?:^|\$\(|install |=\S+ )mesh ([a-z]+)(.*)/.exec(text) ?? [];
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
  const options = {
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    target: ts.ScriptTarget.ES2023,
    types: ["node"],
    module: ts.ModuleKind.NodeNext,
    moduleResolution: ts.ModuleResolutionKind.NodeNext,
  };
  const programs = new Map(
    PAGES.flatMap((page) =>
      commandsOf(page)
        .filter(({ input }) => input.startsWith("import "))
        .map(({ input }, index) => [
          join(ROOT, "packages/meshwork", `${page.replaceAll("/", "-")}-${index}.mts`),
          input,
        ]),
    ),
  );
  const host = ts.createCompilerHost(options);
  const { fileExists, readFile } = host;
  host.fileExists = (path) => programs.has(path) || fileExists(path);
  host.readFile = (path) => programs.get(path) ?? readFile(path);
  const all = ts.getPreEmitDiagnostics(ts.createProgram([...programs.keys()], options, host));
  const problems = all.filter(({ code }) => !LEFT_TO_READER.includes(code));
  expect(
    problems.map(({ file, messageText }) => `${file?.fileName}: ${ts.flattenDiagnosticMessageText(messageText, " ")}`),
  ).toEqual([]);
});
