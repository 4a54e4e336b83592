/**
 * Answers incoming requests. They run in parallel and are answered in the order in which their handlers finish.
 * A request's signal aborts if the caller cancels, the deadline passes, the stream is lost or the node closes. Nobody waits for an answer
 * after that, so none is sent.
 *
 * Owner: the node. A request above a limit of `RunningHandlers` is answered with `overloaded` at once.
 */
import {
  decodeRequestOrCancel,
  encodeReply,
  MeshError,
  type RequestFrame,
  type SlotHolder,
  Slots,
} from "@meshwork/protocol";
import type { FramedWriter, InboundStream } from "@meshwork/transport";
import type { HandlerRunner, ReplyOutcome } from "./handler-runner.js";
import { type HandlerRun, RunningHandlers } from "./running-handlers.js";
import { ShortLived } from "./short-lived.js";

const MAX_DEADLINE_MS = 3_600_000;
/** If a stream has 256 running requests, each further one waits for a moment, in which short ones end. A burst of short requests is then no overload. */
const STARTED_AT_ONCE = 256;
/** Bytes of replies that wait until their caller reads. Beyond this, callers get an error instead of their reply. */
export const WAITING_REPLIES = { perPeer: 64 * 2 ** 20, total: 256 * 2 ** 20 };

/** A stream of requests. */
interface Served {
  readonly peer: SlotHolder;
  readonly send: FramedWriter;
  /** The handlers that run, by the number of their request. */
  readonly runs: ShortLived<HandlerRun>;
  /** No further requests will come. */
  ended: boolean;
}

export class RequestServer {
  readonly #runner: HandlerRunner;
  readonly #running = new RunningHandlers();
  readonly #waitingReplies = new Slots(WAITING_REPLIES);
  /** Requests that found no place, and replies that found no room. */
  readonly overflows = { requests: 0, replies: 0 };

  constructor(runner: HandlerRunner) {
    this.#runner = runner;
  }

  sizes(): Record<string, number> {
    return {
      requestsRunning: this.#running.size,
      requestPeers: this.#running.peers,
      replyBytes: this.#waitingReplies.taken,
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
      // The stream is lost or malformed, so its callers are gone. The transport closes it and counts the violation.
      recv.stop(0);
      for (const run of served.runs.all()) run.abort(new MeshError("MESH_E_UNREACHABLE", "the stream was lost"));
      send.reset(0);
    }
  }

  #answer(served: Served, message: RequestFrame): void {
    const { peer, send, runs } = served;
    const { peerId } = peer;
    const { requestId } = message;
    const reply = (outcome: ReplyOutcome) => send.tryWrite(encodeReply({ requestId, ...outcome }));
    if (this.#running.closing) {
      reply({ outcome: "refused", message: "the node is closing", notStarted: true });
      return;
    }
    const bodyBytes = message.body.byteLength;
    if (!this.#running.hasPlace(peer, bodyBytes) || runs.get(requestId) !== undefined) {
      this.overflows.requests += 1;
      const running = this.#running.placesOf(peerId);
      const message = `${running} requests of this peer are running`;
      reply({ outcome: "overloaded", message, notStarted: true });
      return;
    }
    const deadlineMs = Math.min(message.deadlineMs, MAX_DEADLINE_MS);
    const run = this.#running.start(peer, deadlineMs, bodyBytes);
    runs.add(requestId, run);
    const deadlineAtMs = performance.now() + deadlineMs;
    const done = () => {
      runs.take(requestId);
      finishIfDone(served);
    };
    this.#runner.run({ peerId, message, run, deadlineAtMs, expectsReply: true }, (outcome) => {
      const frame = run.abortReason === undefined ? encodeReply({ requestId, ...outcome }) : undefined;
      if (frame === undefined || send.tryWrite(frame)) done();
      else void this.#replyLater(served, frame, reply).then(done);
    });
  }

  /** The stream's queue is full. `instead` answers with an error if too many replies wait already. */
  async #replyLater(
    { peer, send }: Served,
    frame: Uint8Array,
    instead: (outcome: ReplyOutcome) => unknown,
  ): Promise<void> {
    const leave = this.#waitingReplies.take(peer, frame.length);
    if (leave === undefined) {
      this.overflows.replies += 1;
      instead({ outcome: "overloaded", message: "too many replies wait for their callers" });
      return;
    }
    while (!send.ended && !send.tryWrite(frame)) await send.drained();
    leave();
  }
}

function finishIfDone({ ended, runs, send }: Served): void {
  if (ended && runs.size === 0) void send.finish().catch(() => {});
}
