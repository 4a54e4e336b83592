/** Tests the worker examples/clients/checks.py while the worker and its node are killed. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, test } from "vitest";
import { HttpNode } from "../kit/http-node.mjs";
import { killOnExit } from "../kit/leftovers.mjs";
import { linesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";
import { exampleFor, python, store } from "./client-programs.js";

const WORK = "print(line)  # the work";

/** Starts the worker, which prints a line whenever it begins to process an event. */
function startWorker(url: string, token: string, workS: number) {
  const file = exampleFor(url, "checks.py", (source) => {
    expect(source).toContain(WORK);
    return source.replace(WORK, `print(line.decode()); time.sleep(${workS})`);
  });
  const child = spawn("python3", ["-u", file], {
    env: { ...process.env, TOKEN: token },
    stdio: ["ignore", "pipe", "inherit"],
  });
  killOnExit(child);
  const lines = linesOf(child.stdout);
  return {
    texts: () => lines.filter((line) => line.startsWith("{")).map((line) => JSON.parse(line).text as string),
    kill: () => {
      child.kill("SIGKILL");
      return once(child, "exit");
    },
  };
}

test("workers in Python share the events, also when one of them and their node are killed", async ({ skip }) => {
  const missing = python.needs();
  if (missing !== undefined) skip(missing);
  const node = await HttpNode.start("--keep", "sales");
  const token = await node.addClient("worker", "--append", "sales", "--work", "sales");
  const append = (text: string) =>
    eventually(`${text} is stored`, () => store(`${node.url}/topics/sales`, token, text, text));
  const hanging = startWorker(node.url, token, 600);
  await append("tea");
  await eventually("one has begun", () => hanging.texts().length === 1);
  const quick = startWorker(node.url, token, 0);
  await append("milk");
  await eventually("the other one gets the next event", () => quick.texts().length === 1);
  await hanging.kill();
  await eventually("it also gets what the first one has left", () => quick.texts().length === 2);
  await node.kill();
  await node.restart();
  await append("sugar");
  await eventually("it goes on after a restart of the node", () => quick.texts().includes("sugar"));
  expect(hanging.texts()).toEqual(["tea"]);
  // A job that the worker finished just before the node died may run again.
  expect([...new Set(quick.texts())]).toEqual(["milk", "tea", "sugar"]);
  await quick.kill();
});
