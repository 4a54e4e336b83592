import type { ServerResponse } from "node:http";
import { Writable } from "node:stream";
import { Shares } from "@meshwork/base";
import { VirtualMesh } from "@meshwork/events/testing";
import { expect, test } from "vitest";
import { EventStreams } from "./event-streams.js";

/** A response whose client reads nothing. */
class StuckResponse extends Writable {
  headersSent = false;
  readonly req = { socket: new Writable() };
  constructor() {
    super({ highWaterMark: 1 });
  }
  writeHead() {
    this.headersSent = true;
  }
  flushHeaders() {}
  override _write() {}
}

test("a client that hangs is left after two minutes, also when another one reads for it", () =>
  VirtualMesh.test(async (mesh) => {
    const response = new StuckResponse();
    const info = { kind: "live" as const, topic: "m/sales", reader: "billing/1", mayGoOn: () => true };
    const exchange = { response: response as unknown as ServerResponse, share: new Shares().own, onWritten: () => {} };
    const stream = new EventStreams(mesh.start("web").host.clock).open(info, exchange, "lines");
    void stream.write("event");
    stream.end();
    stream.finish();
    await mesh.sleep(119_000);
    expect([response.errored, response.destroyed]).toEqual([null, false]);
    await mesh.sleep(17_000);
    expect(response.destroyed).toBe(true);
  }));
