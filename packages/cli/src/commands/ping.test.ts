import type { ServerResponse } from "node:http";
import { afterEach, expect, test } from "vitest";
import { type FakeConsole, fakeConsole, mesh } from "../testing/command.js";

const NAME = "mesh1.compute.aaaaaa";
const DIRECT = { kind: "direct", address: "192.0.2.1:4711" };
const RELAYED = { kind: "relay", address: "http://gateway.test:3340/" };
const SILENT = { code: "MESH_E_TIMEOUT", message: "no reply within 5000 ms", hint: "" };
const reply = (roundTripMs: number, path: object | null) => [200, { to: NAME, roundTripMs, path }];

let console: FakeConsole;
afterEach(() => console.close());

/** Runs `mesh ping` against a fake console that returns these answers, one after another. */
async function ping(answers: readonly unknown[], ...args: string[]) {
  const left = [...answers] as [number, object][];
  const answer = (response: ServerResponse) => {
    const [status, body] = left.shift() as [number, object];
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  };
  console = await fakeConsole({ "POST /api/send": answer });
  return mesh(["ping", ...args, "-c", String(answers.length), "-i", "100", ...console.flags]);
}

test("prints the path at first and when it changes, and sums up", async () => {
  const answers = [reply(40, RELAYED), reply(42, RELAYED), [504, SILENT], reply(8, DIRECT), reply(6, DIRECT)];
  const { out, exitCode } = await ping(answers, "mesh1.compute");
  expect(out.split("\n")).toEqual([
    `1  40 ms  ${NAME}, relayed by gateway.test:3340`,
    "2  42 ms",
    "3  no answer: no reply within 5000 ms",
    `4  8.00 ms  ${NAME}, direct to 192.0.2.1:4711`,
    "5  6.00 ms",
    "4 of 5 answered; round trip 6.00 ms to 42 ms, median 24 ms",
    "",
  ]);
  expect(exitCode).toBe(0);
  // Only the first ping uses the selector. All further pings go to the node that answered.
  const targets = console.requests.flatMap(({ body }) => (body ? [(body as { to: unknown }).to] : []));
  expect(targets.slice(0, 2)).toEqual([{ mesh: "mesh1", type: "compute" }, NAME]);
});

test("--json prints a line for each ping", async () => {
  const { out } = await ping([reply(4, DIRECT), [504, SILENT]], NAME, "--json");
  const lines = out.trimEnd().split("\n");
  expect(lines.map((line) => JSON.parse(line))).toEqual([
    { number: 1, to: NAME, roundTripMs: 4, path: DIRECT },
    { number: 2, error: "no reply within 5000 ms" },
  ]);
});

test("a silent node fails the command after all pings, an unknown name at once", async () => {
  const silent = await ping(
    [
      [504, SILENT],
      [504, SILENT],
    ],
    NAME,
  );
  expect([silent.exitCode, silent.out.split("\n").at(-2)]).toEqual([1, "no answer to 2 pings"]);
  await console.close();
  const unknown = { code: "MESH_E_UNKNOWN_NAME", message: "no live node has this name", hint: "`mesh members`" };
  const { exitCode, out, err } = await ping(
    [
      [404, unknown],
      [404, unknown],
    ],
    "nobody",
  );
  expect([exitCode, out, err]).toEqual([1, "", expect.stringContaining("MESH_E_UNKNOWN_NAME")]);
  expect(console.requests.filter(({ path }) => path === "/api/send")).toHaveLength(1);
});
