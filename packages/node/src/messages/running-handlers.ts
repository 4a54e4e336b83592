/**
 * The handlers that run at the moment, with their limits and signals. Requests and one-way messages have one object each, so that a burst
 * of messages does not keep requests out.
 *
 * A running handler occupies one place of its peer. The place becomes free when the handler settles, or a minute after its caller stopped
 * waiting. Handlers that never settle therefore cannot shut out their peer for good.
 *
 * A long body takes room of its peer as long as its handler has a place. The bodies of a thousand handlers would otherwise fill the memory.
 *
 * Owner: the node, which ends all runs with `drain`.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { isThenable, MeshError, POOLS, type Share } from "@meshwork/protocol";
import { type Linked, LinkedList } from "../limits/linked-list.js";
import { type Limit, SharedTimer } from "../timers/shared-timer.js";

/** Includes handlers that have lost their place but still run. Beyond this, the oldest is abandoned. */
const MAX_RUNS = 2 * POOLS.requests.total;
/** The slot of a handler includes a body of up to this size. */
const SHORT_BODY_BYTES = 2 * 1024;
const LINGER_MS = 60_000;
const RETRY_MS = 100;

export class RunningHandlers {
  readonly #pool: "requests" | "messages";
  readonly #runs = new LinkedList<HandlerRun>();
  readonly #limits = new SharedTimer();
  /** The call that closes the node aborts the signals. Their listeners do not belong to it. */
  readonly #inOwnContext = AsyncLocalStorage.snapshot();
  readonly #waiting = new Set<() => void>();
  #retry: NodeJS.Timeout | undefined;
  #idle: () => void = () => {};
  #closing = false;

  constructor(pool: "requests" | "messages") {
    this.#pool = pool;
  }

  get size(): number {
    return this.#runs.size;
  }

  get closing(): boolean {
    return this.#closing;
  }

  hasPlace(share: Share, bodyBytes = 0): boolean {
    return !this.#closing && this.lackingPool(share, bodyBytes) === undefined;
  }

  /** Returns the pool in which the peer has no room for a further handler. */
  lackingPool(share: Share, bodyBytes: number): "memory" | "requests" | "messages" | undefined {
    if (bodyBytes > SHORT_BODY_BYTES && !share.hasRoom("memory", bodyBytes)) return "memory";
    return share.hasRoom(this.#pool) ? undefined : this.#pool;
  }

  /** Starts as soon as there is a place. Resolves with undefined if the node closes first. */
  async startLater(peer: Share, deadlineMs: number | undefined, bodyBytes = 0): Promise<HandlerRun | undefined> {
    while (!this.#closing && !this.hasPlace(peer, bodyBytes)) {
      await new Promise<void>((resolve) => {
        this.#waiting.add(resolve);
        // Other parts of the node free memory too, and do not tell.
        this.#retry ??= setTimeout(() => this.#wake(), RETRY_MS).unref();
      });
    }
    // At once, because others have waited for the same place.
    return this.#closing ? undefined : this.start(peer, deadlineMs, bodyBytes);
  }

  /** To be called only if the peer has a place. `deadlineMs` is how long the caller waits; undefined if it does not wait. */
  start(peer: Share, deadlineMs: number | undefined, bodyBytes = 0): HandlerRun {
    // A handler can outlive its stream, so the peer's account holds its slot.
    const { account } = peer;
    const body = bodyBytes > SHORT_BODY_BYTES ? account.count("memory", bodyBytes) : undefined;
    const slot = account.count(this.#pool, 1);
    const run: HandlerRun = new HandlerRun(deadlineMs, {
      limits: this.#limits,
      leave: () => {
        body?.release();
        slot.release();
        this.#wake();
      },
      end: () => {
        this.#runs.remove(run);
        if (this.#runs.size === 0) this.#idle();
      },
    });
    this.#runs.add(run);
    if (this.#runs.size > MAX_RUNS) this.#runs.oldest?.end();
    return run;
  }

  #wake(): void {
    if (this.#waiting.size === 0) return;
    clearTimeout(this.#retry);
    this.#retry = undefined;
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const resume of waiting) resume();
  }

  /** Starts no further handlers and waits for the running ones. After `timeoutMs`, aborts their signals and waits no longer. */
  async drain(timeoutMs: number): Promise<void> {
    this.#closing = true;
    this.#wake();
    if (this.#runs.size > 0) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, timeoutMs);
        this.#idle = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    this.#inOwnContext(() => {
      for (let run = this.#runs.oldest; run !== undefined; run = this.#runs.oldest) {
        run.abort(new MeshError("MESH_E_CLOSED", "the node is closing"));
        run.end();
      }
    });
    this.#limits.close();
  }
}

interface RunOwner {
  readonly limits: SharedTimer;
  /** The run gives up its place. */
  readonly leave: () => void;
  readonly end: () => void;
}

/** One run of a handler, from its start until it settles or is abandoned. */
export class HandlerRun implements Linked<HandlerRun> {
  /** For the list of all runs. */
  older: HandlerRun | undefined;
  newer: HandlerRun | undefined;
  readonly #owner: RunOwner;
  /** Exists only if a handler asks for its signal, because it takes a twentieth of the time of a request. */
  #controller: AbortController | undefined;
  #abortReason: MeshError | undefined;
  #abandon: () => void = () => {};
  #limit: Limit;
  #hasPlace = true;
  #ended = false;

  constructor(deadlineMs: number | undefined, owner: RunOwner) {
    this.#owner = owner;
    const expire = () => this.abort(new MeshError("MESH_E_TIMEOUT", "the caller's deadline passed"));
    this.#limit =
      deadlineMs === undefined
        ? owner.limits.start(LINGER_MS, () => this.#leave())
        : owner.limits.start(deadlineMs, expire);
  }

  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController();
      if (this.#abortReason !== undefined) this.#controller.abort(this.#abortReason);
    }
    return this.#controller.signal;
  }

  /** Why nobody waits for the handler any more. Undefined while somebody does. */
  get abortReason(): MeshError | undefined {
    return this.#abortReason;
  }

  /** Calls `onOver` once: with what `handled` becomes, which must not fail, or with undefined when the node stops waiting for the handler. */
  whenOver<T>(handled: T | PromiseLike<T>, onOver: (result: T | undefined) => void): void {
    let isOver = false;
    const end = (result?: T) => {
      if (isOver) return;
      isOver = true;
      onOver(result);
    };
    this.#abandon = end;
    if (this.#ended) end();
    else if (isThenable(handled)) void handled.then(end);
    else end(handled);
  }

  /** Nobody waits for the handler any more. */
  abort(reason: MeshError): void {
    if (this.#ended || this.#abortReason !== undefined) return;
    this.#owner.limits.stop(this.#limit);
    this.#limit = this.#owner.limits.start(LINGER_MS, () => this.end());
    this.#abortReason = reason;
    this.#controller?.abort(reason);
  }

  /** The handler has settled, or the node stops waiting for it. */
  end(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#owner.limits.stop(this.#limit);
    this.#leave();
    this.#owner.end();
    this.#abandon();
  }

  #leave(): void {
    if (!this.#hasPlace) return;
    this.#hasPlace = false;
    this.#owner.leave();
  }
}
