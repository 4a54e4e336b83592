import type { ServerResponse } from "node:http";
import { Writable } from "node:stream";
import { expect, test } from "vitest";
import { EventStream } from "./event-streams.js";

/** A response whose client reads nothing. */
class StuckResponse extends Writable {
  headersSent = false;
  constructor() {
    super({ highWaterMark: 1 });
  }
  writeHead() {
    this.headersSent = true;
  }
  flushHeaders() {}
  override _write() {}
}

test("a client that hangs is left after two minutes, also when another one reads for it", () => {
  const response = new StuckResponse();
  const info = { topic: "m/sales", reader: "billing/1", mayGoOn: () => true };
  const stream = new EventStream(
    info,
    { response: response as unknown as ServerResponse, onWritten: () => {} },
    "lines",
  );
  void stream.write("event");
  stream.end();
  stream.finish();
  const nowMs = performance.now();
  for (const afterMs of [15_000, 30_000, 60_000]) stream.beat(nowMs + afterMs);
  expect([response.errored, response.destroyed]).toEqual([null, false]);
  stream.beat(nowMs + 180_000);
  expect(response.destroyed).toBe(true);
});
