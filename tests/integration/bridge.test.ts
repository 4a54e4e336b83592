import { expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";
import { BridgeFaults, problem } from "./bridge-faults.js";

test("examples/bridge.mjs: each event arrives once, although bridges and servers are killed", async ({ skip }) => {
  if (problem !== undefined) skip(problem);
  const faults = await BridgeFaults.start();
  const { servers, bridges } = faults;
  await faults.progress();

  await Promise.all([faults.restartBridge("out"), faults.restartBridge("in")]);
  await faults.progress();

  const second = faults.startBridge("out", temporaryDirectory());
  await eventually("one of two bridges stands by", () =>
    (bridges.out.output() + second.output()).includes("as a spare"),
  );
  const other = faults.startBridge("in", temporaryDirectory());
  await eventually("a second one for a topic gives up", () => other.output().includes("already writes to orders"));
  for (const { child } of [second, other]) child.kill("SIGKILL");

  const leader = await faults.leaderOf("SALES");
  await servers.kill(leader);
  await faults.progress();
  servers.restart(leader);

  await servers.restartAll();
  await faults.progress();

  await faults.endWriting();
  const [sales, orders] = [await faults.sales(), await faults.orders()];
  expect(sales.copy).toEqual(sales.original);
  expect(orders.copy).toEqual(orders.original);
  await faults.close();
});
