import { Position } from "@meshwork/log";
import { expect, test } from "vitest";
import { writeRecord } from "../sessions/session-record.js";
import { TestClock } from "../testing/test-clock.js";
import { testSession } from "../testing/test-session.js";
import { clientThatLeft, figuresOf } from "./client-figures.js";

const followed = new Position();
const clock = new TestClock();
await clock.run(1_000);
const none = { clock, connected: [], away: [], left: new Map(), followed };

function connected(id, { behind = undefined, dropped = 0, publishes = [] } = {}) {
  const clientId = `/${id}`;
  const session = testSession({ clock, clientId, expirySeconds: 0 });
  session.behind = behind;
  session.dropped = dropped;
  for (const topic of publishes) session.notePublished(topic);
  return { session, sinceMs: clock.nowMs() - 5_000, address: "127.0.0.1" };
}

const away = (id) => {
  const clientId = `ann/${id}`;
  const subscriptions = [{ filter: "a/#", qos: 1, noLocal: false, retainAsPublished: false, retainHandling: 0 }];
  const lists = { packetIds: [], unreleased: [], retained: [], received: [], subscriptions };
  const endedAtMs = clock.wallMs() - 60_000;
  return writeRecord({ version: 1, clientId, expirySeconds: 100, endedAtMs, position: "", released: 0, ...lists });
};
const ids = ({ clients }) => clients.map(({ id }) => id);

test("of a thousand clients, the console hears of twenty: those in trouble, and the last ones to publish", () => {
  const idle = Array.from({ length: 1_000 }, (_, at) => connected(`idle-${at}`));
  const special = [
    connected("sensor", { publishes: ["home/door", "home/window"] }),
    connected("lossy", { dropped: 7 }),
    connected("slow", { behind: new Position() }),
  ];
  const figures = figuresOf({ ...none, connected: [...idle, ...special] });
  expect(figures).toMatchObject({ connected: 1_003, away: 0 });
  expect(ids(figures).slice(0, 4)).toEqual(["slow", "lossy", "sensor", "idle-0"]);
  expect(figures.clients).toHaveLength(20);
  expect(figures.clients[1]).toMatchObject({ lost: 7, published: 0 });
  expect(figures.clients[2]).toMatchObject({ published: 2, topic: "home/window" });
  expect(figures.clients[2].connectedMs).toBeGreaterThanOrEqual(5_000);
});

test("lasting sessions whose client is away have half of the places, and those that left get what remains", () => {
  const sessions = Array.from({ length: 30 }, (_, at) => away(`away-${at}`));
  const left = new Map([["/door", clientThatLeft(connected("door", { publishes: ["home/door"] }), 0)]]);
  const here = Array.from({ length: 30 }, (_, at) => connected(`here-${at}`));
  const full = ids(figuresOf({ ...none, connected: here, away: sessions, left }));
  expect([full.length, full[9], full[10]]).toEqual([20, "here-9", "away-0"]);
  const [waiting, gone] = figuresOf({ ...none, away: [away("lamp")], left }).clients;
  expect(waiting).toMatchObject({ id: "lamp", user: "ann", subscriptions: 1, behind: 0 });
  expect(waiting.awayMs).toBeGreaterThanOrEqual(60_000);
  expect(gone).toMatchObject({ id: "door", published: 1, topic: "home/door", leftMs: expect.any(Number) });
});

test("long texts of clients are cut, between whole characters", () => {
  const long = connected(`x${"😀".repeat(10_000)}`, { publishes: ["t".repeat(60_000)] });
  const figures = figuresOf({ ...none, connected: [long] });
  expect(figures.clients[0].id).toBe(`x${"😀".repeat(39)}…`);
  expect(JSON.stringify(figures).length).toBeLessThan(600);
});
