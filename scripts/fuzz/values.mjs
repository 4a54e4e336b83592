/** Generates values for a JSON Schema: valid ones, nearly valid ones, and arbitrary ones. */
const HOSTILE_TEXTS = [
  "",
  " ",
  "\u0000",
  "\u202e\u0301é𝔘",
  "\ud800",
  "'; --",
  "\r\nx: y",
  "A".repeat(300),
  ..."../../etc/passwd %2e%2e%2f __proto__ constructor toString <script> $(x) . mesh. mesh1.. a.b.c.d.e".split(" "),
  ..."null NaN -1 1e309".split(" "),
];
const HOSTILE_NUMBERS = [-1, 0, 0.5, -0, 1e21, 2 ** 53, 2 ** 53 + 2, -(2 ** 63), 1e-320, 1.7976931348623157e308];

export function hostileText(random) {
  if (random.chance(0.7)) return random.pick(HOSTILE_TEXTS);
  return Array.from({ length: random.length(400) }, () => String.fromCodePoint(random.intBetween(0, 0x2ff))).join("");
}

/** Any JSON value. */
export function anyValue(random, depth = 0) {
  const some = (make) => Array.from({ length: random.length(8) }, make);
  const inner = () => anyValue(random, depth + 1);
  const kinds = {
    text: () => hostileText(random),
    number: () => (random.chance(0.5) ? random.pick(HOSTILE_NUMBERS) : random.intBetween(-1_000, 1_000)),
    boolean: () => random.chance(0.5),
    null: () => null,
    array: () => some(inner),
    object: () => Object.fromEntries(some(() => [hostileText(random), inner()])),
    deep: () =>
      Array.from({ length: random.intBetween(10, 500) }).reduce(
        (value) => (random.chance(0.5) ? [value] : { a: value }),
        1,
      ),
  };
  const nested = depth < 4 ? 2 : 0;
  const deep = depth === 0 ? 0.3 : 0;
  return kinds[random.weighted({ text: 4, number: 3, boolean: 1, null: 1, array: nested, object: nested, deep })]();
}

/** Returns a random value that satisfies the schema. Strings that must name a node are picked from `names`. */
export function fittingValue(random, schema, check, names) {
  const own = check.resolve(schema);
  const fitting = (part) => fittingValue(random, part, check, names);
  if (own.anyOf !== undefined) return fitting(random.pick(own.anyOf));
  if (own.allOf !== undefined) return Object.assign({}, ...own.allOf.map(fitting));
  if (own.const !== undefined) return own.const;
  if (own.enum !== undefined) return random.pick(own.enum);
  const { properties = {}, required = [], items = {} } = own;
  const isThere = ([key]) => required.includes(key) || random.chance(0.4);
  const types = {
    string: () => fittingText(random, own, names),
    integer: () => fittingNumber(random, own),
    number: () => fittingNumber(random, own),
    boolean: () => random.chance(0.5),
    array: () => Array.from({ length: random.length(4) }, () => fitting(items)),
    object: () =>
      Object.fromEntries(
        Object.entries(properties)
          .filter(isThere)
          .map(([key, part]) => [key, fitting(part)]),
      ),
    null: () => null,
    undefined: () => anyValue(random),
  };
  return types[random.pick([own.type].flat())]();
}

function fittingText(random, { pattern, minLength = 0, maxLength = 64 }, names) {
  if (pattern?.includes("a-z0-9.-") && random.chance(0.8)) return random.pick(names);
  const isId = pattern?.includes("{32}");
  const letters = isId ? "0123456789abcdef" : "abcdefgh0123456789-";
  const length = isId ? 32 : Math.max(minLength, 1, random.length(Math.min(maxLength, 20)));
  const text = Array.from({ length }, () => random.pick(letters)).join("");
  return pattern === undefined || new RegExp(pattern, "u").test(text) ? text : "a".repeat(length);
}

function fittingNumber(random, schema) {
  const least = schema.minimum ?? (schema.exclusiveMinimum === undefined ? 0 : schema.exclusiveMinimum + 1);
  const most = schema.maximum ?? least + 1_000;
  // Prefer small numbers, because real callers use them and large ones could overload the machine.
  return random.intBetween(least, Math.min(most, least + random.length(Math.max(1, most - least))));
}

/** Generates a value that satisfies the schema, and then damages it with one random change. */
export function brokenValue(random, schema, check, names) {
  const value = fittingValue(random, schema, check, names);
  if (typeof value !== "object" || value === null || random.chance(0.15)) return anyValue(random);
  const keys = Object.keys(value);
  const key = keys.length === 0 ? hostileText(random) : random.pick(keys);
  switch (random.weighted({ replace: 5, remove: 2, add: 2, wrap: 1 })) {
    case "replace":
      return { ...value, [key]: anyValue(random) };
    case "remove":
      delete value[key];
      return value;
    case "add":
      return { ...value, [hostileText(random)]: anyValue(random) };
    default:
      return [value];
  }
}
