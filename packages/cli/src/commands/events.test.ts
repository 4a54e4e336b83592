/** Tests `mesh events` with a fake console, whose event stream the test writes. */
import type { ServerResponse } from "node:http";
import type { EventView } from "@meshwork/console/api-types";
import { afterEach, expect, test } from "vitest";
import { type Answerer, type FakeConsole, fakeConsole, mesh } from "../testing/command.js";

const cleanups: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

const event = (id: number, extra: Partial<EventView> = {}): EventView => ({
  id,
  atMs: Date.UTC(2026, 0, 31, 12, 0, id),
  ageMs: 60_000 - id,
  severity: "info",
  kind: "node.joined",
  node: `mesh1.broker.${id}`,
  mesh: "mesh1",
  by: [],
  message: `mesh1.broker.${id} joined`,
  ...extra,
});

/**
 * A fake console that stores and streams the events of its log, such as a node joining. `run` is an id that changes
 * with each start of the console.
 */
class Console {
  events: EventView[] = [];
  run = "aaaaaaaaaaaa";
  maxLimit = 5_000;
  readonly streams = new Set<ServerResponse>();
  readonly eventQueries: string[] = [];
  fake!: FakeConsole;

  async start(): Promise<this> {
    const stream: Answerer = (response, path) => {
      expect(path).toBe("/api/stream?only=events");
      response.writeHead(200, { "content-type": "text/event-stream" });
      this.streams.add(response);
      response.once("close", () => this.streams.delete(response));
      this.#write(response, "snapshot", [...this.events].reverse().slice(0, 100));
    };
    const list: Answerer = (response, path) => {
      const query = new URL(path, "http://x").searchParams;
      this.eventQueries.push(query.toString());
      const limit = Number(query.get("limit"));
      if (limit > this.maxLimit) {
        response.writeHead(400, { "content-type": "application/json" });
        response.end(JSON.stringify({ code: "MESH_E_INVALID_INPUT", message: "limit", hint: "" }));
        return;
      }
      const asked = query.get("node");
      if (asked !== null && !this.events.some(({ node, by }) => node === asked || by.includes(asked))) {
        response.writeHead(404, { "content-type": "application/json" });
        response.end(JSON.stringify({ code: "MESH_E_UNKNOWN_NAME", message: asked, hint: "" }));
        return;
      }
      const fits = this.events.filter(
        ({ ageMs, mesh, node }) =>
          ageMs <= Number(query.get("maxAgeMs") ?? Number.POSITIVE_INFINITY) &&
          mesh === (query.get("mesh") ?? mesh) &&
          node === (query.get("node") ?? node),
      );
      response.writeHead(200, { "content-type": "application/json" });
      response.end(JSON.stringify({ atMs: 0, events: fits.reverse().slice(0, limit) }));
    };
    const node = { name: "mesh1.broker.3" };
    const sites = { rosters: [], sites: [{ id: "ab", name: "mesh1.till.ab", label: "Paris" }] };
    this.fake = await fakeConsole({
      "GET /api/stream": stream,
      "GET /api/events": list,
      "GET /api/nodes/3": node,
      "GET /api/sites": sites,
    });
    cleanups.push(() => this.fake.close());
    return this;
  }

  /** Stores new events and sends them to all streams. */
  add(...events: EventView[]): void {
    this.events.push(...events);
    for (const response of this.streams) this.#write(response, "delta", [...events].reverse());
  }

  ping(): void {
    for (const response of this.streams)
      response.write(`id: ${this.run}-9\nevent: ping\ndata: ${JSON.stringify({ seq: 9, atMs: 0 })}\n\n`);
  }

  /**
   * Simulates a restart of the console: changes `run`, which identifies one start of the console, replaces the logged
   * events, and closes the open streams.
   */
  restart(events: EventView[]): void {
    this.run = "bbbbbbbbbbbb";
    this.events = events;
    for (const response of this.streams) response.destroy();
  }

  #write(response: ServerResponse, name: string, events: readonly EventView[]): void {
    response.write(`id: ${this.run}-7\nevent: ${name}\ndata: ${JSON.stringify({ seq: 7, atMs: 0, events })}\n\n`);
  }
}

/** Runs `mesh events --follow …` until the test ends it. */
function follow(console: Console, ...flags: string[]) {
  const interrupted = new AbortController();
  let out = "";
  let err = "";
  const run = mesh(["events", "--follow", ...flags, ...console.fake.flags], {
    out: (text) => {
      out += text;
    },
    err: (text) => {
      err += text;
    },
    untilInterrupted: () => interrupted.signal,
  });
  const end = async () => {
    interrupted.abort();
    return (await run).exitCode;
  };
  cleanups.push(async () => void (await end()));
  return {
    end,
    err: () => err,
    lines: () => out.split("\n").slice(0, -1),
    ids: () => [...out.matchAll(/mesh\d\.broker\.(\d+) /g)].map((match) => Number(match[1])),
  };
}

test("prints past events, oldest first, and exits", async () => {
  const console = await new Console().start();
  console.events = [
    event(1),
    event(2, { severity: "warn", kind: "node.suspected", message: "mesh1.broker.2 is suspected by mesh1.gateway.a" }),
  ];
  const { exitCode, out } = await mesh(["events", ...console.fake.flags]);
  expect(exitCode).toBe(0);
  expect(out).toMatch(
    /^\d{4}-\d\d-\d\d \d\d:\d\d:01\.000 {2}joined {5}mesh1 {2}mesh1\.broker\.1 joined\n.+:02\.000 {2}suspected {2}mesh1 {2}mesh1\.broker\.2 is suspected by mesh1\.gateway\.a\n$/,
  );
  await mesh(["events", "--since", "10m", "--mesh", "mesh2", ...console.fake.flags]);
  expect(console.eventQueries).toEqual(["limit=100", "limit=5000&maxAgeMs=600000&mesh=mesh2"]);
});

test("asks an earlier version of the console for fewer events", async () => {
  const console = await new Console().start();
  console.events = [event(1)];
  console.maxLimit = 1_000;
  expect((await mesh(["events", "--since", "10h", ...console.fake.flags])).out).toContain("mesh1.broker.1 joined");
});

test("says so if --since selects more events than the console gives", async () => {
  const console = await new Console().start();
  console.events = Array.from({ length: 1_001 }, (_, id) => event(id));
  console.maxLimit = 1_000;
  const { err } = await mesh(["events", "--since", "10h", "--json", ...console.fake.flags]);
  expect(err).toContain("only the newest 1000 events");
});

test("with --json each event is a line of JSON and nothing else is printed", async () => {
  const console = await new Console().start();
  console.events = [event(1), event(2, { by: ["x"] })];
  const { out, err } = await mesh(["events", "--json", ...console.fake.flags]);
  expect(
    out
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line)),
  ).toEqual(console.events);
  expect(err).toBe("");
  console.events = [];
  expect((await mesh(["events", "--json", ...console.fake.flags])).out).toBe("");
});

test("--follow prints past and new events once each, and exits 0 on an interrupt", async () => {
  const console = await new Console().start();
  console.events = [event(1), event(2)];
  const running = follow(console);
  await expect.poll(() => running.ids()).toEqual([1, 2]);
  console.ping();
  console.add(event(3), event(4));
  console.add(event(5, { mesh: "mesh2", message: "mesh2.broker.5 joined" }));
  await expect.poll(() => running.ids()).toEqual([1, 2, 3, 4, 5]);
  expect(await running.end()).toBe(0);
  expect(running.err()).toBe("");
});

test("--follow leaves out events of other meshes and events older than --since", async () => {
  const console = await new Console().start();
  console.events = [event(1, { ageMs: 90_000 }), event(2, { ageMs: 1_000, mesh: "mesh2" }), event(3, { ageMs: 500 })];
  const running = follow(console, "--since", "60s", "--mesh", "mesh1");
  await expect.poll(() => running.ids()).toEqual([3]);
  console.add(event(4, { mesh: "mesh2" }), event(5));
  await expect.poll(() => running.ids()).toEqual([3, 5]);
});

test("--node accepts a prefix and selects events about the node or reported by it", async () => {
  const console = await new Console().start();
  console.events = [event(1), event(3)];
  const running = follow(console, "--node", "3");
  await expect.poll(() => running.ids()).toEqual([3]);
  console.add(event(4), event(5, { by: ["mesh1.broker.3"] }), event(6, { node: "mesh1.broker.3" }));
  await expect.poll(() => running.ids()).toEqual([3, 5, 6]);
  const unknown = await mesh(["events", "--node", "9", ...console.fake.flags]);
  expect(unknown).toMatchObject({ exitCode: 1, err: expect.stringContaining("MESH_E_UNKNOWN_NAME") });
});

test("--node finds the events of a node that the console no longer lists", async () => {
  const console = await new Console().start();
  console.events = [event(7, { kind: "node.dead", message: "mesh1.broker.7 was declared dead" })];
  const { out } = await mesh(["events", "--node", "mesh1.broker.7", ...console.fake.flags]);
  expect(out).toContain("mesh1.broker.7 was declared dead");
  expect(console.eventQueries).toEqual(["limit=100&maxAgeMs=86400000&node=mesh1.broker.7"]);
});

test("a site is offline, and has its label", async () => {
  const console = await new Console().start();
  console.events = [event(7, { kind: "node.dead", siteState: "offline", message: "mesh1.till.ab is offline" })];
  const { out } = await mesh(["events", ...console.fake.flags]);
  expect(out).toContain("  offline    mesh1  Paris (mesh1.till.ab) is offline\n");
});

test("if no event is as recent as --since, older events stay hidden when a new one arrives", async () => {
  const console = await new Console().start();
  console.events = [event(1, { ageMs: 90_000 }), event(2, { ageMs: 90_000 })];
  const running = follow(console, "--since", "1s");
  await expect.poll(() => console.streams.size).toBe(1);
  await expect.poll(() => console.eventQueries).toHaveLength(1);
  console.add(event(3));
  await expect.poll(() => running.ids()).toEqual([3]);
});

test("reconnects to a restarted console, says so, and prints its events from the first", async () => {
  const console = await new Console().start();
  console.events = [event(1), event(2), event(3)];
  const running = follow(console, "--json");
  const ids = () => running.lines().map((line) => JSON.parse(line).id);
  await expect.poll(() => ids()).toEqual([1, 2, 3]);
  console.restart([event(1), event(2)]);
  await expect.poll(() => ids()).toEqual([1, 2, 3, 1, 2]);
  expect(running.err().split("\n")).toEqual([
    expect.stringMatching(/^lost the connection to the console \(.+\); reconnecting$/),
    "reconnected to the console",
    "the console restarted; its event list starts again with the nodes that it found",
    "",
  ]);
});

test("fetches events that a message leaves out, and counts those that the console no longer stores", async () => {
  const console = await new Console().start();
  console.events = [event(1)];
  const running = follow(console);
  await expect.poll(() => running.ids()).toEqual([1]);
  // The console still stores events 4 to 7, but the stream's next message contains only event 7.
  console.events = [4, 5, 6].map((id) => event(id));
  console.add(event(7));
  await expect.poll(() => running.ids()).toEqual([1, 4, 5, 6, 7]);
  expect(running.err()).toBe("2 events are missing: the console no longer stores them\n");
});

test("--follow fails if the console is unreachable at the start or refuses the token", async () => {
  const console = await new Console().start();
  const refused = await mesh(["events", "--follow", "--url", console.fake.url, "--token", "wrong"]);
  expect(refused).toMatchObject({ exitCode: 1, err: expect.stringContaining("MESH_E_UNAUTHORIZED") });
  await console.fake.close();
  const gone = await mesh(["events", "--follow", ...console.fake.flags]);
  expect(gone).toMatchObject({ exitCode: 3, err: expect.stringContaining("MESH_E_NO_CONSOLE") });
  cleanups.length = 0;
});

test.each(["10", "m", "-1s", "1mo", ""])("--since %j is a usage error", async (since) => {
  expect(await mesh(["events", "--since", since])).toMatchObject({ exitCode: 2, err: expect.stringContaining("10m") });
});

test("times are in the zone of the terminal, and not in that of the process", async () => {
  const console = await new Console().start();
  console.add(event(1));
  const { out } = await mesh(["events", ...console.fake.flags], { env: { TZ: "Asia/Kathmandu" } });
  expect(out).toMatch(/^2026-01-31 17:45:01\.000 /);
});
