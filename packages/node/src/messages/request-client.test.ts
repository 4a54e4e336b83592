import { setImmediate as nextTurn } from "node:timers/promises";
import type { BiChannel, Transport } from "@meshwork/transport";
import { expect, test, vi } from "vitest";
import { SHARED_STREAM_MAX_BODY_BYTES } from "./long-bodies.js";
import { type Exchange, RequestClient } from "./request-client.js";

/**
 * Sends a request that is too large for the stream that small requests share, and therefore needs its own stream. That
 * stream opens when `opening` resolves.
 */
function sendLarge(opening: Promise<BiChannel>, options: Pick<Exchange, "timeoutMs" | "signal">) {
  const client = new RequestClient({ openBi: () => opening } as unknown as Transport);
  return client.exchange({
    peerId: "peer",
    operation: "echo",
    ...options,
    body: new Uint8Array(SHARED_STREAM_MAX_BODY_BYTES + 1),
  });
}

test("a stream that opens after its request timed out is closed", async () => {
  let open: (channel: BiChannel) => void = () => {};
  const opening = new Promise<BiChannel>((resolve) => {
    open = resolve;
  });
  const reply = sendLarge(opening, { timeoutMs: 1, signal: undefined });
  await expect(reply).rejects.toMatchObject({ code: "MESH_E_TIMEOUT" });
  const finish = vi.fn(async () => {});
  open({ send: { finish }, recv: { each: async () => {} } } as unknown as BiChannel);
  await nextTurn();
  expect(finish).toHaveBeenCalledTimes(1);
});

test("a failed dial of a cancelled request causes no unhandled rejection", async () => {
  const unhandled = vi.fn();
  process.on("unhandledRejection", unhandled);
  try {
    const opening = nextTurn().then(() => Promise.reject(new Error("unreachable")));
    const reply = sendLarge(opening, { timeoutMs: 60_000, signal: AbortSignal.abort() });
    await expect(reply).rejects.toMatchObject({ code: "MESH_E_CANCELLED" });
    await nextTurn();
    await nextTurn();
    expect(unhandled).not.toHaveBeenCalled();
  } finally {
    process.off("unhandledRejection", unhandled);
  }
});
