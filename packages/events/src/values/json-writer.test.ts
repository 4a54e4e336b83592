/** Compares `toBody` with `JSON.stringify` and the same replacer, for random values of every kind. */
import { Readable } from "node:stream";
import { runInNewContext } from "node:vm";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { JsonWriter } from "./json/writer.js";
import { toBody, withContent } from "./user-values.js";

const NAMES = ["a", "b", "", "7", "é", 'q"', "name", "message", "stack", "then", "toJSON", "cause", "__proto__"];
const TEXTS = [
  "",
  "tea",
  'a"b',
  "a\\b",
  "\n\0\x1f\x7f",
  "é€😀",
  "\ud800",
  "\u2028",
  "x".repeat(300),
  `${"x".repeat(200)}\\`,
  "[]é\uffff",
];
const NUMBERS = [0, -0, 7, -1.5, 1e21, 1e-7, 2 ** 53, Number.NaN, Number.POSITIVE_INFINITY];

class Sale {}

/** The same seed gives an equal value, whose getters and proxies have not been used yet. */
function randomValue(random: Random): unknown {
  const ancestors: object[] = [];
  let reads = 0;
  const rare = (): (() => unknown)[] => [
    () => 3n,
    () => Symbol("tea"),
    () => () => "tea",
    () => Object.assign(() => {}, { toJSON: () => "a function" }),
    () => new URL("http://shop.example"),
    () => ({ toJSON: (name: string) => [name, typeof name] }),
    () => ({ toJSON: () => undefined }),
    () => ({ toJSON: () => ({ toJSON: () => 1, inner: toBody({ nested: "call" }) }) }),
    () => new Error("sold out", { cause: any() }),
    () => Promise.resolve(),
    () => new Map([[1, 2]]),
    () => new Readable(),
    () => /tea/,
    () => Buffer.from("tea"),
    () => Object(random.pick([3, "tea", true])),
    () => Object.setPrototypeOf(Object(3), Object.prototype),
    () => ({ [Symbol.toStringTag]: "Tagged" }),
    () => runInNewContext("({ list: [1, { a: 2 }] })"),
    () => (JSON as { rawJSON?: (text: string) => unknown }).rawJSON?.("1.0"),
    () => Array.from({ length: 40 }).reduce((inner) => [inner], any()),
    () => ancestors[0],
    () => new Array(2),
  ];
  const filled = (target: object, names: readonly string[]): object => {
    ancestors.push(target);
    for (const name of names) {
      const value = any();
      const get = random.chance(0.1)
        ? () => (random.chance(0.1) ? expect.fail("a broken getter") : ++reads)
        : undefined;
      const field = get === undefined ? { value, writable: true } : { get };
      Object.defineProperty(target, name, { ...field, enumerable: random.chance(0.95), configurable: true });
    }
    ancestors.pop();
    if (!random.chance(0.1)) return target;
    return new Proxy(target, { get: (object, name) => (name === "a" ? ++reads : Reflect.get(object, name)) });
  };
  const any = (): unknown => {
    if (random.chance(0.06)) return random.pick(rare())();
    if (ancestors.length > 3 || (ancestors.length > 0 && random.chance(0.6)))
      return random.pick<unknown>([
        random.pick(TEXTS),
        random.pick(TEXTS),
        random.pick(NUMBERS),
        true,
        null,
        undefined,
      ]);
    const count = random.int(6);
    if (random.chance(0.3)) return filled([], Object.keys(Array(count).fill(0)));
    const target = random.pick([{}, {}, new Sale(), Object.create(null), Object.create({ inherited: 1 })]);
    return filled(
      target,
      Array.from({ length: count }, () => random.pick(NAMES)),
    );
  };
  return any();
}

function outcomeOf(write: () => string | undefined) {
  try {
    return { text: write() };
  } catch (error) {
    return { refusal: (error as Error).message.split("\n")[0] };
  }
}

/** Returns a writer that has generated code for the names of the random values. */
function trainedWriter(): JsonWriter {
  const writer = new JsonWriter(withContent);
  const names = ["a", "b", "name", "message", "cause", "stack", "then", "toJSON"];
  const objects = names.map((_, at) => Object.fromEntries(names.slice(at).map((name) => [name, [{ a: 1, b: 1 }]])));
  const bodies = [...objects, [objects[0]]].map((value) => Buffer.from(JSON.stringify(value)));
  for (let count = 0; count < 66_000; count++) writer.learner.observe(bodies[count % bodies.length]!);
  expect(writer.learner.size).toBeGreaterThan(100);
  return writer;
}

test.each([
  ["without", () => new JsonWriter(withContent)],
  ["with", trainedWriter],
])("%s generated code, the writer gives the same bytes and refusals as JSON.stringify", (_, createWriter) => {
  const writer = createWriter();
  let refused = 0;
  for (let seed = 1; seed <= 1_500; seed++) {
    const expected = outcomeOf(() => JSON.stringify(randomValue(new Random(seed)), withContent));
    const found = outcomeOf(() => {
      const bytes = writer.write(randomValue(new Random(seed)));
      return bytes && Buffer.from(bytes).toString();
    });
    // The writer walks around a circle several times, so a getter that fails only sometimes may fail first.
    if (expected.refusal?.includes("circular") && found.refusal === "a broken getter") continue;
    expect({ seed, ...found }).toEqual({ seed, ...expected });
    if ("refusal" in expected) refused++;
  }
  expect(refused).toBeGreaterThan(100);
});

test("a body stays unchanged, whatever is converted during or after its conversion", () => {
  const sale = {
    item: "tea",
    get note() {
      return Buffer.from(toBody({ inner: "x".repeat(100) })).length;
    },
  };
  const body = toBody(sale);
  const large = toBody(["x".repeat(100_000), 1]);
  toBody({ other: "value" });
  expect([Buffer.from(body).toString(), large.length]).toEqual(['{"item":"tea","note":112}', 100_006]);
});
