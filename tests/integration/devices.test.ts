/** Tests the commands with a tablet at a shop's node. The simulation `shops` has the rules. */
import { spawn } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { HttpNode } from "../kit/http-node.mjs";
import { MESH_BIN, mesh } from "../kit/mesh-command.mjs";
import { linesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";

test("mesh complete waits for a tablet, and mesh read shows its sales by their time and during an outage", async () => {
  const office = await HttpNode.start("--keep", "*");
  const shop = await HttpNode.start("--seed", office.seed);
  onTestFinished(() => shop.kill().then(() => office.kill()));
  const headers = { authorization: `Bearer ${await shop.addClient("till-1", "--writes", "sales")}` };
  const post = async (path: string, body: unknown) =>
    (await fetch(shop.url + path, { method: "POST", headers, body: JSON.stringify(body) })).json();
  const report = async (waiting: number) =>
    post("/outbox", { stamp: (await post("/outbox", {})).stamp, held: { sales: { waiting } } });
  const run = (node: HttpNode, ...args: string[]) => mesh([...args, "--node", node.dataDir]);
  await run(office, "append", "sales", "--data", "opening");
  await eventually("the client is known", async () => (await report(1)).writes?.length === 1);
  const check = ["complete", "sales", "--until", "30m"];
  await eventually("the tablet is named", async () =>
    (await run(office, ...check)).stdout.includes("till-1 (holds 1 event)"),
  );

  await post("/topics/sales?age=1h", "tea");
  await report(0);
  expect((await run(office, ...check, "--wait")).code).toBe(0);
  const sale = JSON.parse((await run(office, "read", "sales", "--until", "30m", "--by", "at", "--json")).stdout);
  expect([sale.text, sale.time - sale.at]).toEqual(['"tea"', 3_600_000]);

  await office.kill("SIGTERM");
  const display = spawn(process.execPath, [MESH_BIN, "read", "sales", "--follow", "--node", shop.dataDir]);
  onTestFinished(() => void display.kill());
  const lines = linesOf(display.stdout);
  expect((await run(shop, "read", "sales")).stderr).toContain("no keeper of sales can be reached");
  await post("/topics/sales", "soup");
  await eventually("the display shows the order", () => lines.length === 2 && lines[1].includes("soup"));
}, 120_000);
