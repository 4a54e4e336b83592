import type { Connection } from "@number0/iroh/index.js";
import { expect, test } from "vitest";
import { IrohConnection } from "./connection.js";
import { NativeObjects } from "./native-objects.js";

test("a connection that comes after the end of its endpoint can be closed", async () => {
  const objects = new NativeObjects();
  objects.clear();
  const native = {
    remoteId: () => ({ toBytes: () => Array(32).fill(1) }),
    alpn: () => [],
    setMaxConcurrentUniStreams: () => {},
    setMaxConcurrentBiStreams: () => {},
    setReceiveWindow: () => {},
    closed: async () => "closed",
    paths: () => [],
    stats: () => ({}),
  } as unknown as Connection;
  const connection = new IrohConnection(native, "outbound", objects);
  expect(() => connection.close(0, "shutdown")).not.toThrow();
  await connection.closed;
});
