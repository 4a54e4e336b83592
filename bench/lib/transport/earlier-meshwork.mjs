/** Builds the package `meshwork` of an earlier commit as `npm run build` does. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import { hostOfCommit, sourcesOf } from "../../../tests/kit/earlier-version.mjs";

/** Builds the package `meshwork` of the commit if necessary, and returns the path of its `index.js`. */
export async function meshworkOfCommit(commit) {
  const directory = dirname(await hostOfCommit(commit));
  const module = join(directory, "library", "index.js");
  if (existsSync(module)) return module;
  const packages = join(directory, "packages");
  await build({
    entryPoints: [join(packages, "meshwork", "src", "index.ts")],
    outdir: dirname(module),
    alias: sourcesOf(packages),
    bundle: true,
    splitting: true,
    minifySyntax: true,
    legalComments: "none",
    format: "esm",
    platform: "node",
    target: "node20.19",
    mainFields: ["module", "main"],
    external: ["@number0/iroh"],
    banner: {
      js: 'import{createRequire as __createRequire}from"node:module";const require=__createRequire(import.meta.url);',
    },
    logLevel: "error",
  });
  return module;
}
