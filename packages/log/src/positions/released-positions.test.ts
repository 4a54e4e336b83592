/**
 * Tests that positions written by released versions stay valid, because programs store them for years. Version 0.4
 * wrote the strings below while it read the first part of the history that `keeperWithHistory` recreates. Never change
 * these strings.
 */
import { Random } from "@meshwork/protocol/testing";
import { beforeAll, expect, test } from "vitest";
import { writerOf } from "../batches/batch.js";
import type { Log } from "../log.js";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { copyLog, openLog, readEvents, testId } from "../testing/test-log.js";
import { positionFromText, positionToText } from "./position-text.js";

const TILL = testId(1);
const SCALE = testId(2);
const LATER_RESTARTS = 200;

const incarnationOf = (name: string) => name.padStart(12, "0");
/** The incarnation `a1` writes the events `a1.1`, `a1.2` and so on. */
const textsOf = (name: string, count = 2) => Array.from({ length: count }, (_, index) => `${name}.${index + 1}`);
const twoEach = (...names: string[]) => names.flatMap((name) => textsOf(name));
const endAt = (id: string, name: string, n: number, gaps: number[][] = []) => ({
  writer: writerOf(id),
  incarnation: incarnationOf(name),
  n,
  gaps,
});

const RELEASED = [
  {
    what: "one incarnation",
    text: "AQEBAQEBAQEBAQIEAAAAAACh",
    ends: [endAt(TILL, "a1", 2)],
    read: twoEach("a1"),
  },
  {
    what: "a whole lineage",
    text: "AQEBAQEBAQEBAQYMAAAAAACjBQAAAAAAogMAAAAAAKE",
    ends: [endAt(TILL, "a3", 6)],
    read: twoEach("a1", "a2", "a3"),
  },
  {
    what: "the last three incarnations of five",
    text: "AQEBAQEBAQEBAQoOAAAAAAClCQAAAAAApAcAAAAAAKM",
    ends: [endAt(TILL, "a5", 10)],
    read: twoEach("a1", "a2", "a3", "a4", "a5"),
  },
  {
    what: "a gap",
    text: "AQEBAQEBAQEBAQoPAQUBAAAAAAClCQAAAAAApAcAAAAAAKM",
    ends: [endAt(TILL, "a5", 10, [[5, 6]])],
    read: twoEach("a1", "a2", "a4", "a5"),
  },
  {
    what: "the branch of a restored backup",
    text: "AQIBAQEBAQEBAQoOAAAAAAClCQAAAAAApAcAAAAAAKMBAQEBAQEBAQYMAAAAAACxBQAAAAAAogMAAAAAAKE",
    ends: [endAt(TILL, "a5", 10), endAt(TILL, "b1", 6)],
    read: twoEach("a1", "a2", "a3", "a4", "a5", "b1"),
  },
  {
    what: "two writers",
    text: "AQMBAQEBAQEBAQoOAAAAAAClCQAAAAAApAcAAAAAAKMBAQEBAQEBAQYMAAAAAACxBQAAAAAAogMAAAAAAKECAgICAgICAsgBBAAAAAAAwQ",
    ends: [endAt(TILL, "a5", 10), endAt(TILL, "b1", 6), endAt(SCALE, "c1", 200)],
    read: [...twoEach("a1", "a2", "a3", "a4", "a5", "b1"), ...textsOf("c1", 200)],
  },
];

/** Returns the log of a keeper that has just restarted, and all of its events in the order of their arrival. */
async function keeperWithHistory(): Promise<{ keeper: Log; all: string[] }> {
  const newDisk = () => new SimulatedDisk(new Random(1, "disk"));
  const [keeperDisk, till] = [newDisk(), newDisk()];
  const openKeeper = () => openLog(keeperDisk, { id: testId(9), maxFileBytes: 8_000 });
  const keeper = await openKeeper();
  const all: string[] = [];
  const run = async (disk: SimulatedDisk, id: string, name: string, count?: number) => {
    const log = await openLog(disk, { id, randomIncarnation: () => incarnationOf(name) });
    for (const text of textsOf(name, count)) await log.append(Buffer.from(text));
    all.push(...textsOf(name, count));
    await copyLog(log, keeper);
    await log.close();
  };
  for (const name of ["a1", "a2"]) await run(till, TILL, name);
  const backup = till.copy();
  for (const name of ["a3", "a4", "a5"]) await run(till, TILL, name);
  await run(backup, TILL, "b1");
  await run(newDisk(), SCALE, "c1", 200);
  // Restart the writer many more times on both branches. The stored positions then refer only to incarnations that are
  // long past.
  for (let count = 1; count <= LATER_RESTARTS; count++) await run(count % 2 === 0 ? till : backup, TILL, `d${count}`);
  await keeper.close();
  return { keeper: await openKeeper(), all };
}

let history: Awaited<ReturnType<typeof keeperWithHistory>>;
beforeAll(async () => {
  history = await keeperWithHistory();
  return () => history.keeper.close();
});

test.each(RELEASED)("a released position with $what is decoded and encoded as before", ({ text, ends }) => {
  const position = positionFromText(text);
  const decoded = [...position.writers].flatMap((writer) =>
    position.endsOf(writer).map(({ incarnation, n, gaps }) => ({ writer, incarnation, n, gaps: [...gaps.ranges()] })),
  );
  expect(decoded).toEqual(ends);
  expect(positionToText(position)).toBe(text);
});

test.each(RELEASED)("a reader resumes from a released position with $what", async ({ text, read }) => {
  const { keeper, all } = history;
  const events = await readEvents(keeper, positionFromText(text, keeper.seen.incarnations));
  expect(events.map((event) => event.text)).toEqual(all.filter((each) => !read.includes(each)));
});
