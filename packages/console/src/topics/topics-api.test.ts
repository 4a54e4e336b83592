/** Tests the endpoints through which the dashboard reads a topic's events. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { entryOf } from "../../test/fake-node.js";
import { type Harness, startHarness } from "../../test/harness.js";
import type { TopicEvents, TopicList, TopicTable } from "../schemas/api-types.js";

let harness: Harness;
beforeEach(async () => {
  harness = await startHarness();
  const broker = entryOf("mesh1", "broker", 2);
  harness.node.join({ ...broker, record: { ...broker.record, keeps: ["sales"] } });
  harness.node.kept.set(
    "sales",
    Array.from({ length: 250 }, (_, index) => `${index % 2 === 0 ? "Tea" : "milk"} ${index + 1}`),
  );
});
afterEach(() => harness.console.close());

const read = (query: string) => harness.get<TopicEvents>(`/api/topics/events?mesh=mesh1&topic=sales${query}`);
const numbersOf = ({ events }: TopicEvents) => events.map(({ n }) => n);

test("without a time, one sees the last events, also with a filter", async () => {
  const last = await read("");
  expect([numbersOf(last)[0], numbersOf(last).length, last.next]).toEqual([151, 100, null]);
  const tea = await read("&contains=tEA");
  expect([numbersOf(tea).slice(0, 2), numbersOf(tea).length, tea.next]).toEqual([[51, 53], 100, null]);
  expect(tea.events[0]).toMatchObject({ text: "Tea 51", writer: "mesh1.till.000001", atMs: 51_000, bytes: 6 });
});

test("from a time on, one sees the first events, and can go on", async () => {
  const first = await read("&since=0");
  expect([numbersOf(first)[0], numbersOf(first).length, first.next]).toEqual([1, 100, "p100"]);
});

test("since takes a moment, and names the cause of a refusal", async () => {
  expect(await read("&since=1970-01-01T01:00:51+01:00")).toEqual(await read("&since=51000"));
  const refused = await harness.call("/api/topics/events?mesh=mesh1&topic=sales&since=yesterday");
  expect([refused.status, await refused.text()]).toEqual([400, expect.stringContaining("add a time zone")]);
});

test("a topic that no node keeps cannot be read", async () => {
  const response = await harness.call("/api/topics/events?mesh=mesh1&topic=orders");
  expect(await response.json()).toMatchObject({ code: "MESH_E_NO_CANDIDATE" });
});

test("keepers that send nothing in time are named as the reason", async () => {
  const timeout = new DOMException("The operation was aborted due to timeout", "TimeoutError");
  const silent = { [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(timeout) }) };
  harness.node.read = () => silent as never;
  const response = await harness.call("/api/topics/events?mesh=mesh1&topic=sales");
  expect([response.status, await response.json()]).toMatchObject([504, { code: "MESH_E_TIMEOUT" }]);
});

test("one odd answer takes the topics of the others from nobody", async () => {
  const odd = entryOf("mesh1", "odd", 3);
  const sales = { topic: "sales", keeps: true, bytes: 9, events: 2, writers: 1, waiting: 0, damagedFiles: 0 };
  const lists = { forks: [], readers: [] };
  const answers = [null, {}, "x", [null], [{ topic: null }], [{ ...sales, ...lists, readers: [null] }], [[[]]]];
  for (const answer of answers) {
    const own = await startHarness();
    own.node.join(odd);
    own.node.answer = async (target) =>
      Buffer.from(JSON.stringify(target === odd.id ? answer : [{ ...sales, ...lists }]));
    const { topics, silent } = await own.get<TopicList>("/api/topics");
    expect(topics).toMatchObject([{ topic: "sales", events: 2, keepers: [{ name: own.node.name }] }]);
    expect(silent).toEqual(Array.isArray(answer) ? [] : [odd.name]);
    await own.console.close();
  }
});

test("a topic that the console's own node keeps is listed with this keeper", async () => {
  const { id, name } = harness.node;
  const sales = { topic: "sales", keeps: true, bytes: 9, events: 2, writers: 1, waiting: 0, damagedFiles: 0 };
  harness.node.answer = async (target) =>
    Buffer.from(JSON.stringify(target === id ? [{ ...sales, forks: [], readers: [] }] : []));
  const { topics, silent } = await harness.get<TopicList>("/api/topics");
  expect(silent).toEqual([]);
  expect(topics).toMatchObject([{ topic: "sales", events: 2, keepers: [{ name, lacks: 0 }] }]);
});

test("a topic is shown as a table of its keys, and tables that are no longer needed are closed", async () => {
  let isClosed = false;
  const values = new Map<string, unknown>([
    ["tea", { cents: 350 }],
    ["Coffee", "black"],
  ]);
  const close = async () => {
    isClosed = true;
  };
  const state = { isCurrent: false, hasMissedEvents: true };
  harness.node.table = (async () => Object.assign(values, { close }, state)) as unknown as typeof harness.node.table;
  const table = (query: string) => harness.get<TopicTable>(`/api/topics/table?mesh=mesh1&topic=sales${query}`);
  const rows = [
    { key: "Coffee", text: '"black"' },
    { key: "tea", text: '{"cents":350}' },
  ];
  expect(await table("")).toEqual({ keys: 2, matching: 2, rows, ...state });
  expect(await table("&contains=COFF")).toEqual({ keys: 2, matching: 1, rows: rows.slice(0, 1), ...state });
  expect(await table("&offset=1&limit=1")).toEqual({ keys: 2, matching: 2, rows: rows.slice(1), ...state });
  expect(isClosed).toBe(true);
});
