/**
 * Sends a request to the nodes that match a selector, one after another, until one of them answers.
 *
 * - If a node has certainly not seen the request, the next one gets it. This applies if the node is not connected, has
 *   no handler, is overloaded or is closing.
 * - If a node dies or falls silent after receiving the request, it may already have run it. Only an idempotent request
 *   then goes to the next node, and the first answer wins.
 *
 * Each node is tried at most once, and no state outlives the call.
 */
import { MeshError } from "@meshwork/base";
import type { PeerLiveness } from "../mesh/peer-liveness.js";
import { asMeshError } from "../messages/request-client.js";

const LOOK_MS = 250;

export interface FailoverOptions<T, N extends { readonly id: string }> {
  readonly first: N;
  /** Returns another matching node that has not been tried yet, or undefined if there is none. */
  readonly next: (tried: ReadonlySet<string>) => N | undefined;
  readonly ask: (node: N, signal: AbortSignal) => Promise<T>;
  readonly isIdempotent: boolean;
  readonly liveness: PeerLiveness;
  /** The signal with which the caller cancels the whole request. */
  readonly signal: AbortSignal | undefined;
}

/**
 * These errors are caused by the chosen node rather than by the request, so the request may succeed at another node.
 */
const TRANSIENT: readonly string[] = [
  "MESH_E_UNREACHABLE",
  "MESH_E_OVERLOADED",
  "MESH_E_NO_SUCH_OPERATION",
  "MESH_E_REFUSED",
  "MESH_E_OTHER_AUTHORITY",
];

/** The error codes that mean that a node did not answer. */
const SILENCE: readonly string[] = ["MESH_E_UNREACHABLE", "MESH_E_TIMEOUT", "MESH_E_CANCELLED"];

export function withFailover<T, N extends { readonly id: string }>(options: FailoverOptions<T, N>): Promise<T> {
  const { first, next, ask, isIdempotent, liveness, signal } = options;
  const tried = new Set<string>();
  const running = new Set<AbortController>();
  /**
   * The most recently started attempt to send the request. Only if this attempt fails does the request go to a further
   * node. An older attempt that fails needs no replacement, because a newer attempt has already been started in its
   * place.
   */
  let newest: AbortController | undefined;
  return new Promise((resolve, reject) => {
    begin(first);

    function begin(node: N): void {
      const controller = new AbortController();
      tried.add(node.id);
      running.add(controller);
      newest = controller;
      const timer = watch(node.id, controller);
      const abort = () => controller.abort(signal?.reason);
      signal?.addEventListener("abort", abort, { once: true });
      if (signal?.aborted) abort();
      const end = () => {
        clearInterval(timer);
        signal?.removeEventListener("abort", abort);
        running.delete(controller);
      };
      ask(node, controller.signal).then(
        (value) => {
          end();
          resolve(value);
          for (const other of running) other.abort();
        },
        (error: unknown) => {
          end();
          failed(asMeshError(error), controller);
        },
      );
    }

    function failed(error: MeshError, controller: AbortController): void {
      const isGivenUp = controller.signal.reason === GIVEN_UP;
      const isReplaced = controller !== newest && running.size > 0;
      const isSafe = error.mayHaveRun !== true || (isIdempotent && error.code === "MESH_E_UNREACHABLE");
      if ((isGivenUp || (isSafe && TRANSIENT.includes(error.code))) && (isReplaced || moveOn())) return;
      // If the called node's handler has thrown this error, the error is a final answer. It ends the call even if
      // attempts at other nodes are still running.
      const isAnswer = error.mayHaveRun === true && !SILENCE.includes(error.code);
      if (running.size > 0 && !isAnswer) return;
      reject(isGivenUp ? GIVEN_UP : error);
      for (const other of running) other.abort();
    }

    function moveOn(): boolean {
      const node = next(tried);
      if (node !== undefined) begin(node);
      return node !== undefined;
    }

    /** Checks regularly whether the node is still alive. */
    function watch(peerId: string, controller: AbortController): NodeJS.Timeout {
      let startMs = performance.now();
      let lookedMs = startMs;
      const timer = setInterval(() => {
        const nowMs = performance.now();
        // If this process has stalled, measure the peer's silence from now on, because the peer's packets may be
        // waiting unread.
        if (nowMs - lookedMs > 2 * LOOK_MS) startMs = nowMs;
        lookedMs = nowMs;
        if (!liveness.isSilent(peerId, startMs) || next(tried) === undefined) return;
        clearInterval(timer);
        // Without a connection, the request was never sent, so it is safe to abandon this attempt and try another node.
        if (!liveness.isConnected(peerId)) controller.abort(GIVEN_UP);
        else if (isIdempotent) moveOn();
      }, LOOK_MS);
      return timer.unref();
    }
  });
}

const GIVEN_UP = new MeshError("MESH_E_UNREACHABLE", "no connection");
