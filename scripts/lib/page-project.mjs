/** Uses `meshwork/client` as a web project does, in a folder outside the checkout in which the package is installed. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { freePort } from "../../tests/kit/free-port.mjs";
import { machineIn } from "../../tests/kit/shop.mjs";

const TOOLS = join(import.meta.dirname, "../../node_modules");
const MISTAKES = [
  'shop.append("sale", { item: "tea", cents: 1 })',
  'shop.append("sales", { item: "tea" })',
  'shop.append("sales", { item: "tea", cents: "1" })',
  'shop.append("sales", { item: "tea", cents: prices.values.get("tea") })',
  'shop.table("price")',
  'prices.values.set("tea", 1)',
  'shop.follow("sales", 0, (sale) => sale.price)',
];
const PROGRAM = `import { connect } from "meshwork/client";
import { z } from "zod";
const Sale = z.object({ item: z.string(), cents: z.number() });
const OldSale = z.string().transform((item) => ({ item, cents: 0 }));
const shop = connect({ url: "", token: "", topics: { sales: z.union([Sale, OldSale]), prices: z.number() } });
const prices = await shop.table("prices");
await shop.append("sales", { item: "tea", cents: prices.values.get("tea") ?? 0 }, { id: "1" });
shop.follow("sales", 0, (sale, { atMs }) => sale.cents + atMs);
await connect({ url: "", token: "" }).append("anything", [1]);
// With the types of Node.js, a timer would not be a number.
export const timer: number = setTimeout(() => {});
${MISTAKES.map((line) => `// @ts-expect-error\n${line};`).join("\n")}
`;
const compilerOptions = {
  strict: true,
  exactOptionalPropertyTypes: true,
  noEmit: true,
  target: "es2022",
  module: "preserve",
  types: [],
};

export async function buildPage(directory) {
  const cwd = join(directory, "page");
  cpSync(join(TOOLS, "zod"), join(cwd, "node_modules/zod"), { recursive: true });
  writeFileSync(join(cwd, "main.ts"), PROGRAM);
  writeFileSync(join(cwd, "index.html"), '<script type="module" src="main.ts"></script>');
  writeFileSync(join(cwd, "tsconfig.json"), JSON.stringify({ compilerOptions }));
  const run = (tool, ...args) => promisify(execFile)(process.execPath, [join(TOOLS, tool), ...args], { cwd });
  await run("typescript/bin/tsc");
  const { stdout, stderr } = await run("vite/bin/vite.js", "build", "--logLevel", "warn");
  assert.equal(stdout + stderr, "");
}

export async function checkServedClient(directory) {
  const installed = join(directory, "node_modules/meshwork/packages/meshwork");
  const address = `127.0.0.1:${await freePort()}`;
  const flags = ["--mesh", "m", "--type", "box", "--data-dir", "box", "--bind", "127.0.0.1:0", "--http", address];
  const node = await machineIn(directory, join(installed, "bin/mesh.js")).start("node", ...flags);
  try {
    const served = await (await fetch(`http://${address}/client.js`)).text();
    assert.equal(served, readFileSync(join(installed, "dist/client.js"), "utf8"));
  } finally {
    await node.stop();
  }
}
