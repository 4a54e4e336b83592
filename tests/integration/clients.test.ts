/** Tests the programs of examples/clients in other languages, while the programs and their node are killed. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { HttpNode } from "../kit/http-node.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";
import { curl, DeliveryProgram, deliveries, eventsOf, exampleFor, go, python, store } from "./client-programs.js";

const ORDERS = 40;

test.for([python, go, curl])(
  "$name delivers each order once, although it and its node are killed",
  async (language, { skip }) => {
    const missing = language.needs();
    if (missing !== undefined) skip(missing);
    const node = await HttpNode.start("--keep", "orders", "--keep", "delivered");
    const token = await node.addClient("delivery", "--append", "*", "--read", "*");
    const program = new DeliveryProgram(language, node.url, token);
    program.start();
    for (let n = 0; n < ORDERS; n++) {
      const body = `tea ${n}`;
      await eventually(`order ${n} is stored`, () => store(`${node.url}/topics/orders`, token, `order-${n}`, body));
      if (n % 20 === 7) {
        await program.kill();
        program.start();
      }
      if (n % 20 === 14) {
        await node.kill();
        await node.restart();
      }
    }
    const count = async () => new Set((await deliveries(node.url, token)).delivered).size;
    await eventually("all orders are delivered", async () => (await count()) === ORDERS);
    // Store one more order. The program handles orders one after another. If it delivers an earlier order twice, it
    // therefore does so before it delivers this last order.
    await eventually("the last order is stored", () => store(`${node.url}/topics/orders`, token, "last", "cake"));
    await eventually("the last order is delivered", async () => (await count()) === ORDERS + 1);
    const { orders, delivered } = await deliveries(node.url, token);
    expect(orders).toHaveLength(ORDERS + 1);
    expect(delivered).toEqual(orders);
    await program.kill();
  },
);

test("backlog.py appends each line of a file, in order", async ({ skip }) => {
  const missing = python.needs();
  if (missing !== undefined) skip(missing);
  const node = await HttpNode.start("--keep", "orders");
  const token = await node.addClient("backlog", "--append", "orders", "--read", "orders");
  const orders = Array.from({ length: 2_001 }, (_, order) => JSON.stringify({ order }));
  const file = join(temporaryDirectory(), "orders.ndjson");
  writeFileSync(file, orders.join("\n"));
  const env = { ...process.env, TOKEN: token };
  await promisify(execFile)("python3", [exampleFor(node.url, "backlog.py"), file], { env });
  const events = await eventsOf(`${node.url}/topics/orders`, token);
  expect(events.map(({ text }) => text)).toEqual(orders);
});
