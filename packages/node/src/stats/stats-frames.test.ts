/** Tests the encoding of a stats stream's frames (full stats and patches), and the errors for invalid frames. */
import fc from "fast-check";
import { expect, test } from "vitest";
import type { NodeStats } from "../api/types.js";
import { decodeSubscription, encodeSubscription, StatsDecoder, StatsEncoder } from "./stats-frames.js";

const bytes = (value: unknown) => new TextEncoder().encode(typeof value === "string" ? value : JSON.stringify(value));

function figures(uptimeMs: number, more: object = {}): NodeStats {
  const fixed = {
    id: "aa".repeat(32),
    name: "mesh1.broker.aaaaaa",
    mesh: "mesh1",
    activeViews: { mesh1: ["bb".repeat(32)] },
  };
  return { ...fixed, uptimeMs, sizes: { records: 18, timers: 4 }, ...more } as unknown as NodeStats;
}

test("a subscription survives encoding, older versions accept no patches, and intervals are kept within their limits", () => {
  expect(decodeSubscription(encodeSubscription({ intervalMs: 2_000, patches: true }))).toEqual({
    intervalMs: 2_000,
    patches: true,
  });
  expect(decodeSubscription(bytes({ intervalMs: 1 }))).toEqual({ intervalMs: 250, patches: false });
  expect(decodeSubscription(bytes({ intervalMs: 1e9 })).intervalMs).toBe(60_000);
});

test.each([null, "", "7", "null", "{}", '{"intervalMs":"1"}', " ".repeat(300)])(
  "%j is not a valid subscription",
  (text) => {
    expect(() => decodeSubscription(text === null ? null : bytes(text))).toThrow();
  },
);

test("after the first frame only changes are sent, and the reader still gets all figures each time", () => {
  const [encoder, decoder] = [new StatsEncoder(), new StatsDecoder()];
  const readings = [
    figures(1),
    figures(2, { eventLoopDelayP99Ms: 3 }),
    figures(3, { sizes: { records: 17, timers: 4 } }),
    figures(4, { activeViews: { mesh1: [], mesh2: ["cc"] } }),
  ];
  const frames = readings.map((stats) => encoder.encode(stats));
  expect(frames.map((frame) => decoder.decode(frame))).toEqual(readings);
  expect(JSON.parse(new TextDecoder().decode(frames[1]))).toEqual({ uptimeMs: 2, eventLoopDelayP99Ms: 3 });
});

test("whole figures are sent again before the patches exceed their limit", () => {
  const [encoder, decoder] = [new StatsEncoder(), new StatsDecoder()];
  let whole = 0;
  for (let uptimeMs = 0; uptimeMs < 10_000; uptimeMs++) {
    const frame = encoder.encode(figures(uptimeMs));
    if (new TextDecoder().decode(frame).includes('"id"')) whole++;
    expect(decoder.decode(frame).uptimeMs).toBe(uptimeMs);
  }
  expect(whole).toBeGreaterThan(1);
  expect(whole).toBeLessThan(10);
});

test("a patch before any whole figures is rejected, and so are patches without end", () => {
  expect(() => new StatsDecoder().decode(bytes({ uptimeMs: 1 }))).toThrow("unexpected patch");
  const decoder = new StatsDecoder();
  decoder.decode(bytes(figures(1)));
  const grow = () => {
    for (let key = 0; key < 1_000; key++) decoder.decode(bytes({ sizes: { [`${key}${"x".repeat(100)}`]: key } }));
  };
  expect(grow).toThrow("unexpected patch");
});

test("any bytes are decoded to figures or rejected with an error", () => {
  fc.assert(
    fc.property(fc.array(fc.oneof(fc.uint8Array(), fc.json().map(bytes)), { maxLength: 5 }), (frames) => {
      const decoder = new StatsDecoder();
      for (const frame of frames) {
        try {
          expect(decoder.decode(frame)).toBeTypeOf("object");
        } catch (error) {
          expect(error).toBeInstanceOf(Error);
        }
      }
    }),
  );
});
