/** Compares generated code with `JSON.stringify` and `JSON.parse`, and checks when a process has such code. */
import { spawnSync } from "node:child_process";
import { env, execPath } from "node:process";
import { isDeepStrictEqual } from "node:util";
import { Random } from "@meshwork/protocol/testing";
import { expect, test, vi } from "vitest";
import { withContent } from "../user-values.js";
import { ShapeLearner } from "./learner.js";
import { JsonParser } from "./parser.js";
import { fits, MAX_SHAPE_SIZE, shapeOf, sizeOf } from "./shape.js";
import { JsonWriter } from "./writer.js";

const SEEDS = Number(env.JSON_SEEDS ?? 20);
const UNTIL_FIRST_REVIEW = 66_000;
const NAMES = ["a", "ab", "abc", "till", "@type", "x-y.z", "$", "constructor", "then", "name", "class", "n".repeat(64)];
const UNSAFE_NAMES = ["__proto__", '"+(globalThis.injected=1)+"', "a\\", "a\n", "`", "*/", "\u2028", "é", "", "7"];
const CHARACTERS = [...' !"#\\/\n\0\x1f\x7f\x80é\u07ff\u0800\ufeff😀', "\ud800"];
const NUMBERS = [0, -0, 9, 10, 1e9 - 1, 1e9, 2 ** 31, 2 ** 53, 1e21, 5e-324, 0.1 + 0.2, Number.NaN];
const DAMAGE = [...'"\\,:{}[]019-+.eE \0\ufeff', "\\u00e9", "\\u12", "e999", "-0", "null", ',"a":1', "0".repeat(20)];
const CHEAP_BODY = Buffer.from("1");
const decoder = new TextDecoder();
const bodyOf = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));

function randomScalar(random: Random): unknown {
  const character = (): string => (random.chance(0.05) ? random.pick(CHARACTERS) : random.pick([..."tea"]));
  if (random.chance(0.4)) return Array.from({ length: random.length(120) }, character).join("");
  const decimal = ((random.int(2e9) - 1e9) * random.length(1e8)) / 10 ** random.int(18);
  return random.pick([decimal, decimal, random.length(2e9), random.pick(NUMBERS), true, false, null, [], {}]);
}

/** Returns a function that makes similar values. */
function randomSchema(random: Random, depth = 0): () => unknown {
  if (depth > 2 || (depth > 0 && random.chance(0.6))) return () => randomScalar(random);
  if (random.chance(0.3)) {
    const item = randomSchema(random, depth + 1);
    return () => Array.from({ length: random.int(6) }, item);
  }
  const fields = random.sample(NAMES, 1 + random.int(5)).map((name) => ({
    name: random.chance(0.03) ? random.pick(UNSAFE_NAMES) : name,
    share: random.pick([1, 1, 0.5]),
    make: randomSchema(random, depth + 1),
  }));
  return () =>
    Object.fromEntries(fields.filter(({ share }) => random.chance(share)).map(({ name, make }) => [name, make()]));
}

function damaged(random: Random, body: Buffer): Buffer {
  const at = random.int(body.length + 1);
  const inserted = random.chance(0.3) ? random.bytes(random.int(4)) : Buffer.from(random.pick(DAMAGE));
  return Buffer.concat([body.subarray(0, at), inserted, body.subarray(at + random.pick([0, 0, 1, 1, 2, body.length]))]);
}

function train(learner: ShapeLearner<unknown>, values: readonly unknown[], count = UNTIL_FIRST_REVIEW): void {
  const bodies = values.map(bodyOf);
  for (let at = 0; at < count; at++) learner.observe(bodies[at % bodies.length]!);
}

/** The outcome includes the value's JSON, which shows the order of its fields. */
function outcomeOf(parse: () => unknown): unknown {
  try {
    const value = parse();
    return [value, JSON.stringify(value)];
  } catch (error) {
    return String(error);
  }
}

test("generated code gives the same bytes, values and errors as JSON does", { timeout: 3_000 * SEEDS }, () => {
  const counts = { tried: 0, parsed: 0 };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new Random(seed);
    const schemas = Array.from({ length: 1 + random.int(3) }, () => randomSchema(random));
    const values = Array.from({ length: 100 }, () => random.pick(schemas)());
    // With a small fixed buffer, the values outgrow that buffer at all kinds of tokens.
    const [writer, parser] = [new JsonWriter(withContent, random.pick([64, 200, 65_536])), new JsonParser()];
    for (const { learner } of [writer, parser]) train(learner, values);
    const { code } = parser.learner;
    if (code === undefined) continue;
    let [wasTried, result]: [boolean, unknown] = [false, undefined];
    parser.learner.observe = () => {};
    parser.learner.code = () => {
      wasTried = true;
      result = code();
      return result;
    };
    for (const value of [...values, ...Array.from({ length: 20 }, () => randomSchema(random)())]) {
      const intact = bodyOf(value);
      if (!intact.equals(writer.write(value)!)) expect.fail(`seed ${seed} writes other bytes for ${intact}`);
      for (const body of [intact, damaged(random, intact), damaged(random, intact), damaged(random, intact)]) {
        // Repay the parser's losses, so that it tries its code on each body.
        for (wasTried = false; !wasTried; ) parser.parse(CHEAP_BODY);
        const [found, expected] = [() => parser.parse(body), () => JSON.parse(decoder.decode(body))].map(outcomeOf);
        if (!isDeepStrictEqual(found, expected)) expect.fail(`seed ${seed} parses ${body} as ${found}`);
        counts.tried++;
        if (result !== undefined) counts.parsed++;
      }
    }
  }
  expect(counts.tried).toBeGreaterThan(400 * SEEDS);
  expect(counts.parsed).toBeGreaterThan(80 * SEEDS);
});

test.each(UNSAFE_NAMES)("the name %j never enters a shape", (name) => {
  const values = Array(4).fill({ [name]: { [name]: 1 } });
  expect(sizeOf(shapeOf(values))).toBe(0);
});

test("the writer reads each field once, even if a value leaves its shape at the end", () => {
  const writer = new JsonWriter(withContent);
  train(writer.learner, [{ name: 1, last: 2 }]);
  const get = vi.fn(() => 1);
  const value = Object.defineProperty({ name: 0, last: { toJSON: () => 2 }, more: 3 }, "name", { get });
  expect(decoder.decode(writer.write(value))).toBe('{"name":1,"last":2,"more":3}');
  expect([writer.learner.size, get.mock.calls.length]).toEqual([2, 1]);
});

test("a shape has a limited size, and makes room for later values", () => {
  const learner = new ShapeLearner((shape) => shape);
  const wide = (kind: number) => Object.fromEntries(Array.from({ length: 64 }, (_, at) => [`f${kind}-${at}`, 1]));
  train(learner, [1, 2, 3, 4, 5].map(wide), 500_000);
  expect(learner.size).toBe(MAX_SHAPE_SIZE);
  const later = [{ id: 1, cents: 2 }, { id: 1, note: "", cents: 2 }, { at: [[1]] }];
  train(learner, later, 530_000);
  expect(later.filter((value) => fits(learner.code!, value))).toEqual(later);
});

test("names that never repeat cause no code, and a steady shape causes code once", () => {
  const generate = vi.fn();
  const learner = new ShapeLearner(generate);
  train(
    learner,
    Array.from({ length: 4_999 }, (_, at) => ({ id: 1, [`f${at}`]: 1 })),
  );
  expect(generate).toHaveBeenCalledTimes(0);
  train(learner, [{ id: 1 }], 1_000_000);
  expect(generate).toHaveBeenCalledTimes(1);
});

test("the parser rarely tries code that loses time, and returns to it afterwards", () => {
  const parser = new JsonParser();
  train(parser.learner, [{ id: 1 }]);
  const code = vi.fn(parser.learner.code!);
  parser.learner.code = code;
  const attemptsFor = (value: unknown): number => {
    code.mockClear();
    for (let count = 0; count < 1_000; count++) parser.parse(bodyOf(value));
    return code.mock.calls.length;
  };
  expect(attemptsFor({ id: 1, other: 2 })).toBeLessThan(50);
  expect(attemptsFor({ id: "x".repeat(300) })).toBeLessThan(50);
  expect(attemptsFor({ id: 1 })).toBeGreaterThan(900);
});

test.each([
  ["allows", [], 6],
  ["forbids", ["--disallow-code-generation-from-strings"], 0],
])(
  "a process that %s generated code prints nothing, and its strings keep no body alive",
  (_, flags, fields) => {
    const program = `
    import { jsonShapeFields, readersOf, toBody } from "@meshwork/events/values";
    const heapBytes = () => (gc(), process.memoryUsage().heapUsed);
    for (let count = 0; count < ${UNTIL_FIRST_REVIEW}; count++) readersOf(toBody({ id: "", items: [1] })).json();
    const before = heapBytes();
    const sale = { id: "x".repeat(40), items: Array(200).fill("green tea") };
    const ids = Array.from({ length: 4000 }, () => readersOf(toBody(sale)).json().id);
    console.log(jsonShapeFields(), heapBytes() - before < 4e6, ids.every((id) => id === sale.id));`;
    const words = [...flags, "--expose-gc", "--input-type=module", "-e", program];
    const { stdout, stderr } = spawnSync(execPath, words, { encoding: "utf8", env: {} });
    expect({ stdout, stderr }).toEqual({ stdout: `${fields} true true\n`, stderr: "" });
  },
  60_000,
);
