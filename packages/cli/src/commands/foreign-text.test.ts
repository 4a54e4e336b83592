/** Tests that strings from other nodes cannot control the terminal. */
import { afterEach, expect, test } from "vitest";
import { type FakeConsole, fakeConsole, mesh } from "../testing/command.js";

const HARMFUL = "\u001b]0;title\u0007\u202Etxt.exe\nforged";
const SAFE = "�]0;title��txt.exe\\nforged";

let fake: FakeConsole | undefined;
afterEach(() => fake?.close());

const send = (...more: string[]) => mesh(["send", "mesh1.broker.aaaaaa", "ping", ...(fake?.flags ?? []), ...more]);

test("a reply is safe to print, and exact in JSON", async () => {
  const result = {
    to: "mesh1.broker.aaaaaa",
    replyText: HARMFUL,
    replyBytes: 9,
    path: null,
    roundTripMs: 1,
    traceId: null,
  };
  fake = await fakeConsole({ "POST /api/send": result });
  expect((await send()).out).toContain(SAFE);
  expect(JSON.parse((await send("--json")).out).replyText).toBe(HARMFUL);
});

test("so is an error", async () => {
  const error = { code: "MESH_E_HANDLER_FAILED", message: HARMFUL, hint: "" };
  fake = await fakeConsole({ "POST /api/send": [500, error] });
  const { err } = await send();
  expect(err).toContain(SAFE);
  expect(err).not.toContain("\u001b");
});

test("a token in typographic quotes is refused by name", async () => {
  const url = ["--url", "http://127.0.0.1:1"];
  const { err } = await mesh(["members", ...url, "--token", "“secret”"]);
  expect(err).toContain('--token has "“" at character 1');
  const env = { MESH_CONSOLE_TOKEN: "“secret”" };
  expect((await mesh(["members", ...url], { env })).err).toContain("MESH_CONSOLE_TOKEN has");
});

test("letter case does not matter in the names that select members", async () => {
  const node = {
    name: "mesh1.broker.aaaaaa",
    mesh: "mesh1",
    type: "broker",
    state: "alive",
    accusedBy: [],
    live: true,
  };
  fake = await fakeConsole({ "GET /api/nodes": { nodes: [node] } });
  const { out } = await mesh(["members", "--mesh", "Mesh1", "--type", "BROKER", "--json", ...fake.flags]);
  expect(JSON.parse(out).nodes).toHaveLength(1);
});
