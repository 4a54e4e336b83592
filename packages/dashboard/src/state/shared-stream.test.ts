import { afterEach, expect, test } from "vitest";
import { SharedStream } from "./shared-stream.js";

let tabs: SharedStream[] = [];
let streams: { readonly lastEventId: string | undefined; readonly send: (id: number) => void }[] = [];

afterEach(() => {
  for (const tab of tabs) tab.close();
  tabs = [];
  streams = [];
});

/**
 * A fake `fetch` that stands in for the console. Each response is a stream that stays open until the client closes it.
 */
const answer = (async (_url: unknown, { headers, signal }: RequestInit) => {
  const body = new ReadableStream<Uint8Array>({
    start(controller) {
      const stream = {
        lastEventId: (headers as Record<string, string>)["last-event-id"],
        send: (id: number) => controller.enqueue(new TextEncoder().encode(`id: ${id}\nevent: delta\ndata: {}\n\n`)),
      };
      streams.push(stream);
      signal?.addEventListener("abort", () => {
        streams = streams.filter((open) => open !== stream);
        controller.error(signal.reason);
      });
    },
  });
  return new Response(body);
}) as typeof fetch;

/**
 * Opens a tab. A test can return false from `accept` to pretend that the tab has missed events before the event with
 * this id.
 */
function openTab(age: number, accept: (id: string) => boolean = () => true) {
  const ids: string[] = [];
  const tab = new SharedStream({
    url: "/api/stream",
    token: "secret",
    fetch: answer,
    nowMs: () => performance.now(),
    onPhase: () => {},
    // `SharedStream` adds this value to the tab's opening time. The tab thus seems `age` seconds old, so the test
    // decides which tab is the oldest.
    random: () => -age * 1_000,
    onEvent: ({ id }) => {
      ids.push(id);
      return accept(id);
    },
  });
  tabs.push(tab);
  tab.open();
  return { tab, ids };
}

test("tabs share the stream of the oldest one, and another takes over when that one is closed", async () => {
  const oldest = openTab(9);
  const middle = openTab(5);
  const newest = openTab(1);
  await expect.poll(() => streams.length).toBe(3);
  streams[0]!.send(1);
  await expect.poll(() => streams.length).toBe(1);
  streams[0]!.send(2);
  for (const { ids } of [oldest, middle, newest]) await expect.poll(() => ids).toEqual(["1", "2"]);

  oldest.tab.close();
  await expect.poll(() => streams.map(({ lastEventId }) => lastEventId), { timeout: 5_000 }).toEqual(["2", "2"]);
  streams[0]!.send(3);
  await expect.poll(() => newest.ids.at(-1)).toBe("3");
  await expect.poll(() => streams.length).toBe(1);
});

test("a tab keeps its own stream until another tab's events follow its data, and reopens it after a gap", async () => {
  openTab(9);
  const late = openTab(1, (id) => id !== "1" && id !== "3");
  await expect.poll(() => streams.length).toBe(2);
  streams[0]!.send(1);
  await expect.poll(() => late.ids).toEqual(["1"]);
  expect(streams).toHaveLength(2);
  streams[0]!.send(2);
  await expect.poll(() => streams.length).toBe(1);
  streams[0]!.send(3);
  await expect.poll(() => streams.length).toBe(2);
  expect(streams[1]!.lastEventId).toBeUndefined();
});
