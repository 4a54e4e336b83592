import type { TopicEvent } from "@meshwork/node";
import { expect, test } from "vitest";
import { EventPrinter } from "./event-printer.js";

function print(count: number, positionChars: number, { waitsAfter = -1, hasAllPositions = false } = {}) {
  const lines: { n: number; position?: string; mark?: string }[] = [];
  const printer = new EventPrinter((text) => lines.push(JSON.parse(text)), hasAllPositions);
  for (let n = 0; n < count; n++) {
    const fields = { n, from: { id: "a" }, headers: {}, body: Buffer.alloc(200, "x"), text: () => "x".repeat(200) };
    const places = { position: "p".repeat(positionChars), mark: "m", more: n !== waitsAfter };
    printer.add({ ...fields, ...places } as unknown as TopicEvent);
    if (n === waitsAfter) expect(lines.at(-1)).toMatchObject({ n, position: places.position });
  }
  printer.end();
  expect(lines.map(({ n }) => n)).toEqual([...Array(count).keys()]);
  return lines;
}

test("each line has its position if the position is short, or if the user asks for it", () => {
  for (const line of [...print(20, 500), ...print(20, 10_000, { hasAllPositions: true })])
    expect([typeof line.position, line.mark]).toEqual(["string", undefined]);
});

test("a long position stands on the first line, before a wait, and on the last line of an interrupted read", () => {
  const lines = print(20, 10_000, { waitsAfter: 7 });
  expect(lines.filter(({ position }) => position).map(({ n }) => n)).toEqual([0, 7, 19]);
  expect(lines.filter(({ mark }) => mark)).toHaveLength(17);
});

test("long positions recur, and take about a tenth of a long output", () => {
  const lines = print(5_000, 10_000);
  const share = (10_000 * lines.filter(({ position }) => position).length) / JSON.stringify(lines).length;
  expect(share).toBeCloseTo(0.1, 1);
});

test.each([
  { hex: "68c3a4", isDeletion: false, added: {} },
  { hex: "ff00fe", isDeletion: false, added: { base64: "/wD+" } },
  { hex: "f09f98", isDeletion: false, added: { base64: "8J+Y" } },
  { hex: "efbbbf61", isDeletion: false, added: { base64: "77u/YQ==" } },
  { hex: "", isDeletion: true, added: { isDeletion: true } },
])("the line of the body '$hex' has $added", ({ hex, isDeletion, added }) => {
  const lines: Record<string, unknown>[] = [];
  const body = Buffer.from(hex, "hex");
  const event = { from: {}, headers: {}, body, isDeletion, text: () => new TextDecoder().decode(body), position: "p" };
  new EventPrinter((text) => lines.push(JSON.parse(text)), false).add(event as unknown as TopicEvent);
  expect({ base64: lines[0]!.base64, isDeletion: lines[0]!.isDeletion }).toEqual(added);
});
