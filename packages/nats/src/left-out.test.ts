/** Tests the way of an event that was too large, without a server. Real servers are tested in tests/sinks. */

import { processProblems } from "@meshwork/base/system";
import type { ReadEvent } from "@meshwork/events";
import { VirtualMesh } from "@meshwork/events/testing";
import { expect, test, vi } from "vitest";
import { burstOf, resentOf } from "./burst.js";
import { eventOf } from "./event-headers.js";
import { FIRST_LINE, Headers } from "./header-block.js";
import { isOutdated } from "./left-out.js";
import { ProgressStore } from "./progress-store.js";
import type { Outgoing } from "./publish.js";
import type { Message, Stream, StreamInfo } from "./stream.js";

const OPTIONS = { topic: "shop/prices", reservedBytes: 0, streamId: "x", maxMessages: 10, fullBytes: 1e6 };
const LARGE = "x".repeat(3_000);

function messageOf({ lines, body }: Outgoing, at = 0): Message {
  const headers = new Headers(Buffer.from(`${FIRST_LINE}${lines}\r\n`));
  return { subject: "prices", sequence: at + 1, timeNs: "1700000000000000000", headers, body };
}

/** Appends the values, and returns the messages that a stream with a limit of 2,000 bytes gets for them. */
async function sent(mesh: VirtualMesh, ...values: (readonly [key: string, value: string])[]) {
  const office = mesh.start("office", { keep: ["prices"] });
  for (const [key, value] of values) await office.append("prices", value, { key });
  const [topic, events] = [office.events.topic("prices"), [] as ReadEvent[]];
  for await (const batch of topic.read({})) events.push(...batch);
  const from = { position: "", events: 0 };
  const burst = burstOf({ from, to: from, events }, 0, { ...OPTIONS, maxBytes: 2_000 });
  return { topic, events, burst, messages: burst.messages.map(messageOf) };
}

test("neither an empty message nor an outdated event that is sent again replaces a key's value", () =>
  VirtualMesh.test(async (mesh) => {
    const { topic, events, messages } = await sent(mesh, ["tea", "1"], ["tea", LARGE], ["cake", LARGE], ["cake", "2"]);
    const warn = vi.fn();
    const copies = () => messages.map((message) => eventOf(message, "other/prices", warn)!);
    const sizes = () => Object.fromEntries(copies().flatMap(({ key, body }) => (key ? [[key, body!.length]] : [])));
    expect(sizes()).toEqual({ tea: 1, cake: 1 });
    expect(warn.mock.calls).toEqual([2, 3].map((number) => [expect.stringContaining(`message ${number} `)]));
    for (const event of events.slice(1, 3)) {
      const isOld = await isOutdated(topic, event, new AbortController().signal);
      messages.push(messageOf(resentOf(event, isOld, { ...OPTIONS, maxBytes: 8_000 })!));
    }
    expect(sizes()).toEqual({ tea: LARGE.length, cake: 1 });
    expect(copies().at(-1)!.headers).toMatchObject({ "Mesh-Key": "cake", "Mesh-Resent": "outdated" });
  }));

test("after a restore, the sink still lists the events for which the stream has an empty message", () =>
  VirtualMesh.test(async (mesh) => {
    const { topic, events, burst, messages } = await sent(mesh, ["a", LARGE], ["b", "1"], ["c", LARGE]);
    const from = { position: events[0]!.position, events: 1 };
    const batch = { from, to: from, events: events.slice(1, 2) };
    const last = messageOf(burstOf(batch, 0, { ...OPTIONS, maxBytes: 2_000 }).messages[0]!, 1);
    const stream = { name: "PRICES", message: async () => last } as unknown as Stream;
    const store = new ProgressStore(stream, "prices", { topic, problems: processProblems });
    vi.spyOn(store, "save").mockResolvedValue(true);
    store.progress = { ...burst.to, scanned: 3, sequence: messages.length, id: burst.lastId, leftOut: burst.tooLarge };
    await store.catchUp({ config: {}, state: { first_seq: 1, last_seq: 2, messages: 2 } } as StreamInfo);
    expect(store.progress).toMatchObject({ events: 2, leftOut: [{ id: events[0]!.id }] });
  }));
