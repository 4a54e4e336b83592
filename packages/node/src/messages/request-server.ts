/**
 * Answers incoming requests. They run in parallel and are answered in the order in which their handlers finish. A
 * request's signal aborts if the caller cancels, the deadline passes, the stream is lost or the node closes. No reply
 * is sent for an aborted request.
 *
 * The node owns this server. If a request exceeds a limit of `RunningHandlers`, it is answered with `overloaded` at
 * once.
 */

import { MeshError } from "@meshwork/base";
import { decodeRequestOrCancel, encodeReply, type RequestFrame } from "@meshwork/protocol";
import type { FramedWriter, InboundStream } from "@meshwork/transport";
import type { HandlerRunner, ReplyOutcome } from "./handler-runner.js";
import { SHARED_STREAM_MAX_BODY_BYTES } from "./long-bodies.js";
import { type HandlerRun, RunningHandlers } from "./running-handlers.js";
import { ShortLived } from "./short-lived.js";

const MAX_DEADLINE_MS = 3_600_000;
/**
 * If this many requests of one stream are running, the server lets pending promises run before it starts the next
 * request. Short handlers then finish and free their slots, so a burst of short requests is not refused as overload.
 */
const STARTED_AT_ONCE = 256;

/** The server's state for one incoming stream of requests. */
interface Served {
  readonly peer: InboundStream;
  readonly send: FramedWriter;
  /** The running handlers, keyed by request id. */
  readonly runs: ShortLived<HandlerRun>;
  /** True once the peer has finished sending requests on this stream. */
  ended: boolean;
}

export class RequestServer {
  readonly #runner: HandlerRunner;
  readonly #running = new RunningHandlers("requests");
  #replyBytes = 0;
  /**
   * How many requests were refused for lack of a handler slot, and how many replies were dropped for lack of memory.
   */
  readonly overflows = { requests: 0, replies: 0 };

  constructor(runner: HandlerRunner) {
    this.#runner = runner;
  }

  sizes(): Record<string, number> {
    return {
      requestsRunning: this.#running.size,
      replyBytes: this.#replyBytes,
    };
  }

  accept(stream: InboundStream): void {
    const { send } = stream;
    if (send === undefined) {
      stream.recv.stop(0);
      return;
    }
    void this.#serve(stream, send);
  }

  /** Refuses new requests, waits for the running ones, and aborts those that are still running after `timeoutMs`. */
  drain(timeoutMs: number): Promise<void> {
    return this.#running.drain(timeoutMs);
  }

  async #serve(peer: InboundStream, send: FramedWriter): Promise<void> {
    const { recv } = peer;
    const served: Served = { peer, send, runs: new ShortLived(), ended: false };
    try {
      await recv.each((frame) => {
        const incoming = decodeRequestOrCancel(frame);
        if (incoming.kind === "request") {
          this.#answer(served, incoming.request);
          // Unsent replies count against the peer's memory share. If that share is used up, stop reading the peer's
          // requests until the queued replies have been sent.
          if (send.queuedBytes > 0 && !peer.share.hasRoom("memory")) return send.drained();
          return served.runs.size < STARTED_AT_ONCE ? undefined : Promise.resolve();
        }
        const cancelled = new MeshError("MESH_E_CANCELLED", "the caller cancelled the request");
        served.runs.get(incoming.requestId)?.abort(cancelled);
        return undefined;
      });
      // The caller will send no more requests on this stream, but still waits for the running ones.
      served.ended = true;
      finishIfDone(served);
    } catch {
      // The stream was lost or carried a malformed frame. Abort its running handlers, because their replies can no
      // longer be delivered. A malformed frame need not be reported here, because the transport already counts protocol
      // violations.
      recv.stop(0);
      const lost = new MeshError("MESH_E_UNREACHABLE", "the stream was lost");
      for (const run of served.runs.all()) run.abort(lost);
      send.reset(0);
    }
  }

  #answer(served: Served, message: RequestFrame): void {
    const { peer, send, runs } = served;
    const { peerId, share } = peer;
    const { requestId } = message;
    const reply = (outcome: ReplyOutcome) => send.tryWrite(encodeReply({ requestId, ...outcome }));
    if (this.#running.closing) {
      reply({ outcome: "refused", message: "the node is closing", notStarted: true });
      return;
    }
    const bodyBytes = message.body.byteLength;
    const lacking = this.#running.lackingPool(share, bodyBytes);
    if (lacking !== undefined || runs.get(requestId) !== undefined) {
      this.overflows.requests += 1;
      const message = lacking === undefined ? "a request with this id is running" : share.refusal(lacking).detail!;
      reply({ outcome: "overloaded", message, notStarted: true });
      return;
    }
    const deadlineMs = Math.min(message.deadlineMs, MAX_DEADLINE_MS);
    const run = this.#running.start(share, deadlineMs, bodyBytes);
    runs.add(requestId, run);
    const deadlineAtMs = performance.now() + deadlineMs;
    const done = () => {
      runs.take(requestId);
      finishIfDone(served);
    };
    this.#runner.run({ peerId, message, run, deadlineAtMs, expectsReply: true }, (outcome) => {
      const frame = run.abortReason === undefined ? encodeReply({ requestId, ...outcome }) : undefined;
      // Subtract the size of the request's body when deciding whether the reply is long. That body is about to be
      // freed, so the node's memory use grows only by the difference.
      const isLong = frame !== undefined && frame.length - bodyBytes > SHARED_STREAM_MAX_BODY_BYTES;
      if (frame === undefined || (!isLong && send.tryWrite(frame))) done();
      else void this.#replyLater(served, frame, bodyBytes, reply).then(done);
    });
  }

  /**
   * Sends a reply that is long, or that did not fit into the stream's queue. If the peer's memory share has no room for
   * the reply, calls `instead` with an error.
   */
  async #replyLater(
    { peer: { share }, send }: Served,
    frame: Uint8Array,
    bodyBytes: number,
    instead: (outcome: ReplyOutcome) => unknown,
  ): Promise<void> {
    if (!share.hasRoom("memory", Math.max(0, frame.length - bodyBytes))) {
      this.overflows.replies += 1;
      instead({ outcome: "overloaded", message: `too many replies wait: ${share.refusal("memory").detail}` });
      return;
    }
    if (send.tryWrite(frame)) return;
    const waiting = share.count("memory", frame.length);
    this.#replyBytes += frame.length;
    while (!send.ended && !send.tryWrite(frame)) await send.drained();
    this.#replyBytes -= frame.length;
    waiting.release();
  }
}

function finishIfDone({ ended, runs, send }: Served): void {
  if (ended && runs.size === 0) void send.finish().catch(() => {});
}
