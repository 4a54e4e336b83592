/**
 * Schemathesis generates valid and invalid requests from a real node's `/openapi.json`, and compares the answers with that description.
 *
 * Its report shows each failure with a curl command that repeats it. `MESH_TEST_SEED` chooses other requests.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { HttpNode } from "../kit/http-node.mjs";
import { serve } from "../kit/http-server.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";
import { MISSING_PYTHON, PYTHON } from "./python.js";

const CHECKS = [
  "not_a_server_error",
  "status_code_conformance",
  "content_type_conformance",
  "response_headers_conformance",
  "response_schema_conformance",
];
/**
 * The test's HTTP server answers calls with these replies in turn: JSON, text and bytes. The node passes each of them
 * on to the caller with a different media type.
 */
const REPLIES = ['{"cents":350}', "350 cents", Buffer.from([0xff, 0])];
const EXAMPLES_PER_OPERATION = 100;
const SEED = process.env.MESH_TEST_SEED ?? "1";

test("no answer of a node contradicts its OpenAPI description", async ({ skip }) => {
  if (MISSING_PYTHON !== undefined) skip(MISSING_PYTHON);
  let calls = 0;
  const prices = await serve((_, response) => response.end(REPLIES[calls++ % REPLIES.length]));
  onTestFinished(async () => void (await prices.close()));
  const node = await HttpNode.start("--keep", "*");
  onTestFinished(() => node.kill());
  // A second node answers the calls, as in docs/how-to/clients.md.
  const clerk = await HttpNode.start("--type", "clerk", "--seed", node.seed, "--serve", `price=${prices.url}/price`);
  onTestFinished(() => clerk.kill());
  const token = await node.addClient("tester", "--append", "*", "--read", "*", "--work", "*", "--call", "clerk/price");
  const headers = { authorization: `Bearer ${token}` };
  await fetch(`${node.url}/topics/orders?key=tea`, { method: "POST", headers, body: '{"cents":350}' });
  const event = await (await fetch(`${node.url}/topics/orders?live=0`, { headers })).text();

  const call = () => fetch(`${node.url}/call/clerk/price`, { method: "POST", headers, body: "tea" });
  await eventually("the second node answers calls", async () => (await call()).ok);
  const statusFile = join(temporaryDirectory(), "statuses");

  const args = [
    ...["-m", "schemathesis.cli", "run", `${node.url}/openapi.json`],
    ...["--header", `Authorization: ${headers.authorization}`, "--checks", CHECKS.join(",")],
    ...["--max-examples", `${EXAMPLES_PER_OPERATION}`, "--seed", SEED, "--continue-on-failure", "--no-color"],
  ];
  const child = spawn(PYTHON, args, {
    cwd: temporaryDirectory(),
    env: {
      ...process.env,
      SCHEMATHESIS_HOOKS: join(import.meta.dirname, "schemathesis_hooks.py"),
      EVENT: event,
      STATUS_FILE: statusFile,
      PYTHONDONTWRITEBYTECODE: "1",
      no_proxy: "127.0.0.1",
    },
    stdio: ["ignore", "inherit", "inherit"],
  });
  killOnExit(child);
  const [status] = await once(child, "exit");
  expect(status, "the exit status of Schemathesis, whose report is printed above").toBe(0);

  const answers = readFileSync(statusFile, "utf8").trim().split("\n");
  const operations = new Set(answers.map((answer) => answer.split(" ")[0]));
  const hasSucceeded = (operation?: string) => answers.some((answer) => answer.startsWith(`${operation} 2`));
  expect(
    [...operations].filter((operation) => !hasSucceeded(operation)),
    "operations that never succeeded",
  ).toEqual([]);
});
