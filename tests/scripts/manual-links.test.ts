/** Tests that every page and heading to which the manual or the source refers exists. */
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, test } from "vitest";
import { PAGES, ROOT, textOf } from "../kit/manual.js";

const proseOf = (page: string): string => textOf(page).replaceAll(/^ *```[\s\S]*?^ *```$/gm, "");

/** Returns the anchors that GitHub gives the headings of a page. */
function anchorsOf(page: string): string[] {
  return [...proseOf(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replaceAll(/\]\([^)]*\)|[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}

function exists(target: string): boolean {
  const [path = "", anchor] = target.split("#");
  if (!existsSync(join(ROOT, path))) return false;
  return anchor === undefined || !path.endsWith(".md") || anchorsOf(path).includes(anchor);
}

const SOURCES = [
  ...readdirSync(join(ROOT, "packages")).map((name) => join("packages", name, "src")),
  "deploy",
  "scripts",
]
  .filter((folder) => existsSync(join(ROOT, folder)))
  .flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" }).map((path) => join(folder, path)),
  )
  .filter((path) => /(?<!\.test)\.(tsx?|mjs|rs|ya?ml|service)$/.test(path));

test("the links of the manual lead to files and headings that exist", () => {
  const dead = [...PAGES, "CHANGELOG.md"].flatMap((page) =>
    [
      ...proseOf(page)
        .replaceAll(/`[^`\n]*`/g, "")
        .matchAll(/\]\((?![a-z]+:)([^)\s]+)\)/g),
    ]
      .filter(([, link = ""]) => !exists(link.startsWith("#") ? page + link : join(dirname(page), link)))
      .map(([, link]) => `${page}: ${link}`),
  );
  expect(dead).toEqual([]);
});

test("the pages and headings that messages and comments name exist", () => {
  const names = PAGES.map((page) => basename(page, ".md"));
  const dead = SOURCES.flatMap((file) => {
    const text = textOf(file);
    const paths: string[] = text.match(/(?<![\w/])docs\/[\w/-]+\.md(#[\w-]+)?/g) ?? [];
    const printed: string[] = text.match(/(?<=`mesh manual )[a-z-]+/g) ?? [];
    return [...paths.filter((path) => !exists(path)), ...printed.filter((name) => !names.includes(name))].map(
      (target) => `${file}: ${target}`,
    );
  });
  expect(dead).toEqual([]);
});

test("the package contains the manual", () => {
  expect(JSON.parse(textOf("package.json")).files).toContain("docs/**/*.md");
});
