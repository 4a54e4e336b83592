/**
 * Runs the handlers of incoming one-way messages. The sender does not wait for a reply, so these handlers have no
 * deadline. A handler's signal aborts when the node closes.
 *
 * The node owns this server. If a peer has too many handlers running, its next message waits. QUIC's flow control then
 * slows the peer down, and nothing is lost.
 */
import { decodeOneWay } from "@meshwork/protocol";
import type { InboundStream } from "@meshwork/transport";
import type { HandlerRunner } from "./handler-runner.js";
import { RunningHandlers } from "./running-handlers.js";

/**
 * A one-way message has no deadline, so `remainingMs()` counts down from this value. Handlers can thus always pass
 * `remainingMs()` as the timeout of their own requests.
 */
const NOMINAL_DEADLINE_MS = 5_000;

export class MessageServer {
  readonly #runner: HandlerRunner;
  readonly #running = new RunningHandlers("messages");

  constructor(runner: HandlerRunner) {
    this.#runner = runner;
  }

  sizes(): Record<string, number> {
    return { messagesRunning: this.#running.size };
  }

  drain(timeoutMs: number): Promise<void> {
    return this.#running.drain(timeoutMs);
  }

  async accept(stream: InboundStream): Promise<void> {
    const { peerId, recv, send, share } = stream;
    // Close the sending side, because messages have no replies. If it stayed open, the stream's resources would never
    // be released.
    send?.reset(0);
    // Limit the number of message streams per peer, because each stream can buffer one message that waits for a
    // handler. A normal peer needs only one stream. Reserve the slot from the peer's overall share (`share.account`),
    // so that it stays reserved after the stream has closed. A buffered message may still be waiting then.
    const slot = share.account.tryHold("messageStreams");
    if (slot === undefined) return recv.stop(0);
    try {
      for (let frame = await recv.next(); frame !== null; frame = await recv.next()) {
        const message = decodeOneWay(frame);
        const bodyBytes = message.body.byteLength;
        const cameMs = this.#running.hasPlace(share, bodyBytes) ? undefined : performance.now();
        const run = await this.#running.startLater(share, undefined, bodyBytes);
        if (run === undefined) break;
        const nowMs = performance.now();
        const queued = cameMs === undefined ? {} : { queuedMs: Math.round(nowMs - cameMs) };
        const deadlineAtMs = nowMs + NOMINAL_DEADLINE_MS;
        this.#runner.run({ peerId, message, run, deadlineAtMs, expectsReply: false, ...queued });
      }
    } catch {
      // Stop reading, because the stream was lost or carried a malformed frame. The transport counts protocol
      // violations, so nothing is reported here.
    }
    slot.release();
    recv.stop(0);
  }
}
