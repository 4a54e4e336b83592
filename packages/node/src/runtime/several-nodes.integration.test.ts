/** Tests programs that run several nodes in one process. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { afterAll, expect, test } from "vitest";

const LIBRARY = pathToFileURL(join(fileURLToPath(import.meta.url), "../../../dist/index.js")).href;
const directory = mkdtempSync(join(tmpdir(), "meshwork-several-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/**
 * A program that runs twenty nodes, and reports each warning and each closed node to the test. On a signal, the first
 * node closes at once. The second node closes only after its running handler has ended.
 */
const PROGRAM = `
import { startNode, stopOnSignals } from ${JSON.stringify(LIBRARY)};
let count = 0;
const warnedTwice = new Promise((resolve) => {
  process.on("warning", ({ code, name, message }) => {
    process.send({ warning: code ?? name, message });
    if (++count === 2) resolve();
  });
});
const start = (number, seeds) => startNode({ mesh: "m", type: "t" + number, dataDir: "d" + number, seeds, sharedProcess: true });
const first = await start(0, []);
const others = await Promise.all(Array.from({ length: 19 }, (_, index) => start(index + 1, [first.seed])));
const nodes = [first, ...others];
for (const node of nodes) {
  stopOnSignals(node);
  node.handle("note", () => { throw new Error("no paper"); });
  node.closed.then(() => process.send({ closed: node.name }));
}
let isBusy = () => {};
const busy = new Promise((resolve) => { isBusy = resolve; });
others[0].handle("work", () => new Promise((resolve) => {
  first.closed.then(() => setTimeout(() => { process.send({ work: "done" }); resolve(); }, 300));
  isBusy();
}));
await first.joined({ type: "t1" });
await first.send(others[0].id, "work");
for (const node of nodes.slice(0, 2)) await node.send(node.id, "note");
await Promise.all([busy, warnedTwice]);
process.send({ names: nodes.map(({ name }) => name) });
`;

test("a signal closes twenty nodes before the process ends, and each warning names its node", async () => {
  writeFileSync(join(directory, "program.mjs"), PROGRAM);
  const program = fork(join(directory, "program.mjs"), {
    cwd: directory,
    stdio: ["ignore", "ignore", "ignore", "ipc"],
  });
  const messages: Record<string, unknown>[] = [];
  program.on("message", (message) => {
    messages.push(message as Record<string, unknown>);
    if ("names" in (message as object)) program.kill("SIGTERM");
  });
  expect(await once(program, "exit")).toEqual([0, null]);
  const told = (field: string) => messages.flatMap((message) => (field in message ? [message[field]] : []));
  const names = told("names")[0] as string[];
  expect(told("closed").sort()).toEqual([...names].sort());
  expect(told("work")).toEqual(["done"]);
  expect(told("warning")).toEqual(["MESH_E_HANDLER_FAILED", "MESH_E_HANDLER_FAILED"]);
  expect(told("message")).toEqual(names.slice(0, 2).map((name) => expect.stringContaining(name)));
});
