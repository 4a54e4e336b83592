import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { COLOURS, TypeColours } from "./type-colours.js";

function storageOf(kept = new Map<string, string>()) {
  return {
    getItem: (key: string) => kept.get(key) ?? null,
    setItem: (key: string, value: string) => void kept.set(key, value),
    removeItem: (key: string) => void kept.delete(key),
  };
}

const typesOf = (count: number, name = "type") => Array.from({ length: count }, (_, at) => `${name}-${at}`);
const distinct = (colours: TypeColours, types: readonly string[]) =>
  new Set(types.map((each) => colours.colourOf(each)));

test("each type has a colour of its own, as long as there are enough", () => {
  const colours = new TypeColours(storageOf());
  colours.know(new Set(["payment", "till", "shop", "gateway"]));
  expect(colours.colourOf("gateway")).toBe("type-0");
  expect(distinct(colours, ["payment", "till", "shop", "gateway", ...typesOf(COLOURS - 4)]).size).toBe(COLOURS);
  expect(distinct(colours, typesOf(2 * COLOURS, "more")).size).toBe(COLOURS);
});

test("a type keeps its colour when others come and go, also after a reload", () => {
  const storage = storageOf();
  const before = new TypeColours(storage);
  const types = typesOf(COLOURS - 1);
  before.know(new Set(types));
  const shown = types.map((each) => before.colourOf(each));
  const after = new TypeColours(storage);
  after.know(new Set([...types.slice(1), "a", "b"]));
  expect(types.slice(1).map((each) => after.colourOf(each))).toEqual(shown.slice(1));
  // Only one colour was still free, and there are two new types. The first of the old types is absent after the reload,
  // so one new type reuses that type's colour, and all colours stay distinct.
  expect(distinct(after, [...types.slice(1), "a", "b"]).size).toBe(COLOURS);
});

test("any text can be a type or in the storage, and the number of types has a limit", () => {
  for (const text of ["{}", "[", '[["a",99],["b"],7]', "null"]) {
    const storage = storageOf(new Map([["meshwork.types", text]]));
    expect(new TypeColours(storage).colourOf("constructor")).toMatch(/^type-\d+$/);
  }
  const colours = new TypeColours(storageOf());
  expect(colours.colourOf("")).toBe("type-other");
  expect(
    typesOf(300)
      .map((each) => colours.colourOf(each))
      .at(-1),
  ).toBe("type-other");
});

/**
 * Matrices that simulate normal vision and each kind of colour blindness (Machado, Oliveira, Fernandes 2009, table 1,
 * severity 1).
 */
const SIGHTS = {
  normal: [1, 0, 0, 0, 1, 0, 0, 0, 1],
  protanopia: [0.152286, 1.052583, -0.204868, 0.114503, 0.786281, 0.099216, -0.003882, -0.048116, 1.051998],
  deuteranopia: [0.367322, 0.860646, -0.227968, 0.280085, 0.672501, 0.047413, -0.01182, 0.04294, 0.968881],
  tritanopia: [1.255528, -0.076749, -0.178779, -0.078411, 0.930809, 0.147602, 0.004733, 0.691367, 0.3039],
};
type Triple = readonly [number, number, number];

const times = (m: readonly number[], [a, b, c]: Triple): Triple => {
  const row = (at: number) => m[at]! * a + m[at + 1]! * b + m[at + 2]! * c;
  return [row(0), row(3), row(6)];
};

function linearOf(hex: string): Triple {
  const part = (at: number) => {
    const value = Number.parseInt(hex.slice(at, at + 2), 16) / 255;
    return value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
  };
  return [part(1), part(3), part(5)];
}

/** Converts a colour to OKLab, in which the distance between two colours matches their perceived difference. */
function okLabOf(linear: Triple): Triple {
  const clipped = linear.map((part) => Math.min(1, Math.max(0, part))) as unknown as Triple;
  const cones = times(
    [
      0.4122214708, 0.5363325363, 0.0514459929, 0.2119034982, 0.6806995451, 0.1073969566, 0.0883024619, 0.2817188376,
      0.6299787005,
    ],
    clipped,
  ).map(Math.cbrt) as unknown as Triple;
  return times(
    [
      0.2104542553, 0.793617785, -0.0040720468, 1.9779984951, -2.428592205, 0.4505937099, 0.0259040371, 0.7827717662,
      -0.808675766,
    ],
    cones,
  );
}

describe.each([
  ["light", 0],
  ["dark", 1],
] as const)("the colours of the %s theme", (_, theme) => {
  const css = readFileSync(new URL("../styles/tokens.css", import.meta.url), "utf8");
  const pair = (name: string) => new RegExp(`--${name}: light-dark\\((#\\w{6}), (#\\w{6})\\)`).exec(css)!;
  const colourOf = (name: string) => linearOf(pair(name)[theme + 1]!);
  const colours = Array.from({ length: COLOURS }, (_unused, at) => colourOf(`type-${at}`));

  test.each([
    ["normal", 0.11],
    ["protanopia", 0.07],
    ["deuteranopia", 0.07],
    // The threshold is lower for tritanopia, which affects only one person in ten thousand.
    ["tritanopia", 0.05],
  ] as const)("differ with %s", (sight, least) => {
    const seen = colours.map((colour) => okLabOf(times(SIGHTS[sight], colour)));
    const distances = seen.flatMap((a, at) => seen.slice(0, at).map((b) => Math.hypot(...a.map((x, i) => x - b[i]!))));
    expect(Math.min(...distances)).toBeGreaterThan(least);
  });

  test("stand out from the background", () => {
    const luminance = ([r, g, b]: Triple) => 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05;
    for (const ground of ["ground", "surface", "raised"].map(colourOf))
      for (const colour of colours) {
        const [dim, bright] = [luminance(ground), luminance(colour)].sort((a, b) => a - b);
        expect(bright! / dim!).toBeGreaterThanOrEqual(3);
      }
  });
});
