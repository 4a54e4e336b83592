/**
 * Finds the programs that this package starts. If this code runs as part of the bundled `meshwork` package, the
 * programs are among the bundled files, which `scripts/build.mjs` writes. Otherwise they are in this package's `dist`
 * directory.
 */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

const PLACES = {
  agent: ["./chaos-agent.js", "../chaos-agent.js", "./cluster/agent-process.js"],
  services: ["./chaos-services.js", "../chaos-services.js", "./cluster/services-process.js"],
  switch: ["./chaos-switch.js", "../chaos-switch.js", "./lab/switch-process.js"],
} as const;

export function entryPath(program: keyof typeof PLACES): string {
  const paths = PLACES[program].map((place) => fileURLToPath(new URL(place, import.meta.url)));
  const found = paths.find((path) => existsSync(path));
  if (found === undefined) throw new Error(`${paths[0]} is missing: run npm run build`);
  return found;
}
