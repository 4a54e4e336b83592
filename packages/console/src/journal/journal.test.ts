import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Problems } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { afterEach, expect, test, vi } from "vitest";
import { Journal } from "./journal.js";

const directory = join(mkdtempSync(join(tmpdir(), "meshwork-journal-")), "journal");
afterEach(() => rmSync(directory, { recursive: true, force: true }));
let wallMs = 1_000_000_000;
const onFailure = vi.fn();
const problems = () => new Problems(PROCESS_CLOCK, ({ hasEnded }) => hasEnded || onFailure());
const open = (more = {}) =>
  new Journal({
    directory,
    maxBytes: 200_000_000,
    wallMs: () => wallMs++,
    content: "traces",
    problems: problems(),
    ...more,
  });
const valuesOf = (journal: Journal) => [...journal.read()].map(({ value }) => value);

test("what was appended is there after a restart, except a line that a crash has cut off", async () => {
  const journal = open();
  journal.append("spans", { a: 1 });
  journal.append("spans", { a: "ü\n" });
  await journal.close();
  const [name = ""] = readdirSync(directory);
  appendFileSync(join(directory, name), '{"atMs":1000000010,"kind":"spans","val');
  const warn = vi.spyOn(process, "emitWarning").mockImplementationOnce(() => {});
  expect(valuesOf(open())).toEqual([{ a: 1 }, { a: "ü\n" }]);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("lacks 1 of its lines"), expect.anything());
  expect(statSync(join(directory, name)).mode & 0o777).toBe(0o600);
});

test("the oldest files leave when the journal is full, and entries after a day", async () => {
  const text = "x".repeat(3_900_000);
  for (let number = 0; number < 12; number++) {
    const journal = open({ maxBytes: 30_000_000 });
    journal.append("spans", { number, text });
    await journal.close();
  }
  const numbers = valuesOf(open()).map((value) => (value as { number: number }).number);
  expect(numbers.at(-1)).toBe(11);
  expect(numbers.length).toBeLessThan(9);
  wallMs += 86_400_001;
  expect(valuesOf(open())).toEqual([]);
});

test("a journal whose directory disappears says so once, and goes on when it can be written again", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const journal = open();
  const write = async (value: number) => {
    journal.append("spans", value);
    await vi.advanceTimersByTimeAsync(2_000);
    await vi.waitFor(() => expect(journal.waitingBytes).toBe(0));
  };
  await write(1);
  await vi.waitFor(() => expect(valuesOf(journal)).toEqual([1]));
  rmSync(directory, { recursive: true });
  writeFileSync(directory, "");
  for (const value of [2, 3, 4]) {
    await write(value);
    await vi.waitFor(() => expect(onFailure).toHaveBeenCalledTimes(1));
    await vi.advanceTimersByTimeAsync(60_000);
  }
  rmSync(directory);
  await write(5);
  await journal.close();
  vi.useRealTimers();
  expect(valuesOf(open())).toEqual([5]);
  expect(onFailure).toHaveBeenCalledTimes(1);
  onFailure.mockClear();
});

test("a journal that cannot be written reports it once, and does no harm", async () => {
  const journal = open({ directory: "/dev/null/journal" });
  journal.append("spans", 1);
  await journal.close();
  expect(onFailure).toHaveBeenCalledTimes(1);
  expect([...journal.read()]).toEqual([]);
});
