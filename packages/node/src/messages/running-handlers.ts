/**
 * Tracks running handlers, with their limits and abort signals. A node has one tracker for requests and another for
 * one-way messages, so that a burst of messages does not block requests.
 *
 * Each peer has a limited number of slots, and each handler that runs for the peer occupies one. The slot is freed when
 * the handler settles, or a minute after its caller stopped waiting. Handlers that never settle therefore cannot block
 * the peer permanently.
 *
 * A large request body counts towards the peer's memory share while its handler has a slot. The requests of a thousand
 * handlers could otherwise fill the memory.
 *
 * When the node closes, it calls `drain` on both trackers to finish or abort the remaining handlers.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { isThenable, MeshError, POOLS, type Share } from "@meshwork/base";
import { type Linked, LinkedList } from "../limits/linked-list.js";
import { type Limit, SharedTimer } from "../timers/shared-timer.js";

/**
 * The maximum number of running handlers that are tracked. Above this number, the node stops waiting for the oldest
 * handler. The count includes handlers whose callers stopped waiting over a minute ago, although these handlers no
 * longer count towards their peer's limit.
 */
const MAX_RUNS = 2 * POOLS.requests.total;
/**
 * A request body of up to this size is not charged to the peer's memory share. The limit on the peer's running handlers
 * already bounds the memory for such bodies.
 */
const SHORT_BODY_BYTES = 2 * 1024;
const LINGER_MS = 60_000;
const RETRY_MS = 100;

export class RunningHandlers {
  readonly #pool: "requests" | "messages";
  readonly #runs = new LinkedList<HandlerRun>();
  readonly #limits = new SharedTimer();
  /**
   * Runs a function in the async context in which this object was created. The handlers' signals are aborted through
   * it, so that abort listeners do not inherit the async context of the call to `close`.
   */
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

  /**
   * Returns the resource whose limit keeps the peer from starting another handler, or undefined if the handler can
   * start.
   */
  lackingPool(share: Share, bodyBytes: number): "memory" | "requests" | "messages" | undefined {
    if (bodyBytes > SHORT_BODY_BYTES && !share.hasRoom("memory", bodyBytes)) return "memory";
    return share.hasRoom(this.#pool) ? undefined : this.#pool;
  }

  /** Reserves a slot for a handler as soon as one is free. Resolves with undefined if the node closes first. */
  async startLater(peer: Share, deadlineMs: number | undefined, bodyBytes = 0): Promise<HandlerRun | undefined> {
    while (!this.#closing && !this.hasPlace(peer, bodyBytes)) {
      await new Promise<void>((resolve) => {
        this.#waiting.add(resolve);
        // Waiting callers are woken whenever a handler ends. Also wake them with a timer, because a caller may be
        // waiting for memory, which other parts of the node free without waking it.
        this.#retry ??= setTimeout(() => this.#wake(), RETRY_MS).unref();
      });
    }
    // The loop above has waited until the peer may start another handler. Start it without a further `await`, during
    // which another waiting caller could take the free slot.
    return this.#closing ? undefined : this.start(peer, deadlineMs, bodyBytes);
  }

  /**
   * Registers a running handler. Call this only if the peer has a free slot. `deadlineMs` is how long the peer waits
   * for the reply, or undefined if it does not wait.
   */
  start(peer: Share, deadlineMs: number | undefined, bodyBytes = 0): HandlerRun {
    // Take the handler's slot from the peer's overall share (`account`), not from the stream's share, because a handler
    // can outlive its stream.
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
  /** Stops counting this handler and its request body against the peer's limits. */
  readonly leave: () => void;
  readonly end: () => void;
}

/**
 * One run of a handler. It lasts until the handler's promise settles, or until the node stops waiting for the handler
 * (abandons it).
 */
export class HandlerRun implements Linked<HandlerRun> {
  /** The neighbouring entries in the linked list of all running handlers. */
  older: HandlerRun | undefined;
  newer: HandlerRun | undefined;
  readonly #owner: RunOwner;
  /**
   * The controller is created only if the handler reads `signal`, because creating an `AbortController` takes about 5 %
   * of a request's time.
   */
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

  /** Why the handler's signal was aborted, or undefined if it was not. */
  get abortReason(): MeshError | undefined {
    return this.#abortReason;
  }

  /**
   * Calls `onOver` once with the result of `handled`, which must not reject. If the node abandons the handler first,
   * the result is undefined.
   */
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

  /** Aborts the handler's signal, because its result is no longer needed. */
  abort(reason: MeshError): void {
    if (this.#ended || this.#abortReason !== undefined) return;
    this.#owner.limits.stop(this.#limit);
    this.#limit = this.#owner.limits.start(LINGER_MS, () => this.end());
    this.#abortReason = reason;
    this.#controller?.abort(reason);
  }

  /**
   * Stops tracking the handler. Called when the handler's promise has settled, or when the node gives up waiting for
   * it.
   */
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
