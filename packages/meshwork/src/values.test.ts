/** Takes the flags and variables from the program, and tries each spelling on each of them that is of its kind. */
import { readQuantity } from "@meshwork/base";
import type { CommandContext } from "@meshwork/cli";
import { createProgram } from "@meshwork/cli/testing";
import { ROWS, settingsOf } from "@meshwork/node/parts";
import { TESTBED_COMMANDS } from "@meshwork/testbed";
import { afterAll, beforeAll, expect, test, vi } from "vitest";

let notes: string[] = [];
const context = {
  io: { env: { TZ: "Europe/Berlin" }, cwd: "." },
  clockCorrectionMs: 0,
  note: (line: string) => void notes.push(line),
};
const program = await createProgram(context as unknown as CommandContext, async () => TESTBED_COMMANDS);

interface Flag {
  readonly name: string;
  readonly placeholder: string;
  readonly help: string;
  /** Returns the value, or the message with which the text is refused. */
  read(text: string): unknown;
}

function flagsOf(command: typeof program, path: string): Flag[] {
  const own = command.options.map((option) => ({
    name: `${path} ${option.long}`,
    placeholder: /<(.*)>/.exec(option.flags)?.[1] ?? "",
    help: option.description,
    read: (text: string) => {
      notes = [];
      return outcomeOf(() => option.parseArg?.(text, undefined));
    },
  }));
  return [...own, ...command.commands.flatMap((each) => flagsOf(each, `${path} ${each.name()}`))];
}

function outcomeOf(read: () => unknown): unknown {
  try {
    const value = read();
    // The flags of a node return a span as it was typed.
    return typeof value === "string" ? readQuantity("ms", value) : value;
  } catch (error) {
    return (error as Error).message.replace(/^.*it must be/i, "it must be");
  }
}

const FLAGS = flagsOf(program, "mesh");
const VARIABLES = ROWS.filter(({ kind }) => kind === "number").flatMap(({ name, variable, unit = "" }): Flag[] => {
  if (variable === undefined) return [];
  const read = (text: string) => outcomeOf(() => Reflect.get(settingsOf({}, { [variable]: text }), name));
  return [{ name: variable, placeholder: unit, help: "", read }];
});
const [SPAN, SIZE, MOMENT] = [/^(time|ms|seconds|days)$/, /^(size|bytes)$/, /^moment$/];
const ofKind = (kind: RegExp, all = [...FLAGS, ...VARIABLES]) =>
  all.filter(({ placeholder }) => kind.test(placeholder));

beforeAll(() => void vi.useFakeTimers({ toFake: ["Date"], now: Date.parse("2026-12-28T12:00Z") }));
afterAll(() => void vi.useRealTimers());

test("each flag that speaks of a time or a size has the placeholder of its kind", () => {
  const names = /--(since|until|not-before|.*-every|timeout|interval|expires|delay|duration|.*-limit)$/;
  const others = FLAGS.filter(
    ({ placeholder }) => ![SPAN, SIZE, MOMENT, /=|^$/].some((kind) => kind.test(placeholder)),
  );
  const suspects = others.filter(({ name, help }) => names.test(name) || /[ (]\d+(ms|[smhd]|[MG]i?B)\b/.test(help));
  expect(suspects.map(({ name }) => name)).toEqual([]);
  for (const kind of [SPAN, SIZE, MOMENT]) expect(ofKind(kind).length).toBeGreaterThan(3);
});

/** A value outside a flag's limits must be refused in the same words, however it is spelt. */
function expectSame({ read }: Flag, spellings: Readonly<Record<string, string>>): void {
  for (const [text, plain] of Object.entries(spellings)) expect(read(text), text).toEqual(read(plain));
  expect(Object.keys(spellings).map((text) => typeof read(text))).toContain("number");
  expect(read("soon")).toMatch(/^it must be/);
}

test.each(ofKind(SPAN))("$name takes each span", (flag) => {
  expectSame(flag, { "1w": "7d", "1y": "365d", "1h30m": "90m", "30 days": "30d", "6M": "6m", "1,5 s": "1500ms" });
  expect(flag.read("6 months")).toContain("180d");
  expect(flag.read("1,500s")).toContain("1.5 or 1500");
});

test.each(ofKind(SIZE))("$name takes each size", (flag) => {
  expectSame(flag, { "50G": "50000000000", "512Mi": "536870912", "1,5 GB": "1500MB" });
  expect(flag.read("1,500MB")).toContain("1.5 or 1500");
});

test.each(ofKind(SPAN, FLAGS))("$name says that M means minutes", ({ read }) => {
  read("6M");
  expect(notes).toEqual([expect.stringContaining("6 minutes")]);
});

test.each(ofKind(MOMENT))("$name takes each moment in the terminal's zone", ({ name, read }) => {
  const at = (text: string) => new Date((read(text) as { atMs: number }).atMs).toJSON();
  const isEnd = name.endsWith("--until");
  for (const text of ["yesterday 18:00", "2026-12-27 18:00", "27.12.2026 18:00", "12/27/2026 6pm", "2026-12-27T17:00Z"])
    expect(at(text), text).toBe("2026-12-27T17:00:00.000Z");
  const day = isEnd ? "2026-12-27T22:59:59.999Z" : "2026-12-26T23:00:00.000Z";
  expect([at("yesterday"), at("Dec 27, 2026")]).toEqual([day, day]);
  if (!isEnd) expect(notes).toEqual([expect.stringContaining("is read as 2026-12-27 00:00:00 (Europe/Berlin)")]);
  const isRewind = /topics --since|rewind --since/.test(name);
  expect(at("2026-12-27")).toBe(isRewind ? "2026-12-27T00:00:00.000Z" : day);
  expect(notes.join().includes("midnight in UTC")).toBe(isRewind);
  expect(read("01/12/2026")).toContain("2026-12-01 or 2026-01-12");
  if (isRewind) expect(read("23:59 +0100")).toContain("has not come yet");
  if (isRewind) expect(read("23:59")).toContain("2026-12-28 23:59:00 (Europe/Berlin) has not come yet");
  expect(at("2099-01-01T00:00Z")).toBe("2099-01-01T00:00:00.000Z");
  if (name.endsWith("--not-before")) return expect(read("1w")).toContain("delay");
  expect([read("1w"), read("6M")]).toMatchObject([{ agoMs: 604_800_000 }, { agoMs: 360_000 }]);
  expect(notes).toEqual([expect.stringContaining("6 minutes")]);
});
