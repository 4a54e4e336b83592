/**
 * A sink's connection to its target. Each call has a deadline, because a half-open connection reports no error. After
 * any failure but `TryLater`, the next call connects again.
 *
 * A `Sink` owns this class, which has at most one connection open.
 */

import { MeshError, unlessAborted } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import { type ConnectToTarget, type SinkConnection, TargetDown, TryLater } from "./target.js";

const ANSWER_MS = 30_000;
/** The longest timeout for a call to the sink's target. This time is enough to send a full batch at 256 kbit/s. */
const MAX_ANSWER_MS = 480_000;

type Call = Exclude<keyof SinkConnection, "maxEvents" | "hasRetries" | "setFailing">;

export class TargetLink {
  /** The start of the first call that has failed since the sink reset this field. A mere `TryLater` is not a failure. */
  failingSinceMs: number | undefined;
  readonly #connect: ConnectToTarget;
  readonly #clock: Clock;
  #closed = new AbortController();
  #connection: SinkConnection | undefined;
  /**
   * The timeout of each kind of call. After a call, the timeout adapts to twice that call's duration, so that calls to
   * a slow target can still finish.
   */
  readonly #timeoutsMs: Partial<Record<Call, number>> = {};

  constructor(connect: ConnectToTarget, clock: Clock) {
    this.#connect = connect;
    this.#clock = clock;
  }

  /** Whether the target is connected, and has this optional method. */
  offers(kind: Call): boolean {
    return this.#connection?.[kind] !== undefined;
  }

  get hasRetries(): boolean {
    return this.#connection?.hasRetries === true;
  }

  get maxEvents(): number | undefined {
    return this.#connection?.maxEvents;
  }

  setFailing(isFailing: boolean): void {
    this.#connection?.setFailing?.(isFailing);
  }

  async call<T>(kind: Call, work: (connection: SinkConnection, timeoutMs: number) => Promise<T>): Promise<T> {
    this.#connection ??= await this.#within(ANSWER_MS, this.#connect(this.#closed.signal));
    const [timeoutMs, startedAtMs] = [this.#timeoutsMs[kind] ?? ANSWER_MS, this.#clock.nowMs()];
    try {
      return await this.#within(timeoutMs, work(this.#connection, timeoutMs));
    } finally {
      const tookMs = this.#clock.nowMs() - startedAtMs;
      this.#timeoutsMs[kind] = Math.min(MAX_ANSWER_MS, Math.max(ANSWER_MS, Math.round(2 * tookMs)));
    }
  }

  /** Closes the connection, and rejects a running call. */
  disconnect(reason?: unknown): void {
    this.#closed.abort(reason);
    this.#closed = new AbortController();
    this.#connection = undefined;
  }

  async #within<T>(timeoutMs: number, work: Promise<T>): Promise<T> {
    const startedAtMs = this.#clock.nowMs();
    const cancel = this.#clock.after(timeoutMs, () => {
      const why = `the target has not answered for ${Math.round(timeoutMs / 1_000)} s`;
      this.disconnect(
        new MeshError("MESH_E_SINK", why, {
          hint: "check the network, and whether the target is overloaded or locked",
        }),
      );
    });
    try {
      return await unlessAborted(work, this.#closed.signal);
    } catch (error) {
      if (error instanceof TargetDown || !(error instanceof TryLater)) this.failingSinceMs ??= startedAtMs;
      if (!(error instanceof TryLater)) this.disconnect();
      throw error;
    } finally {
      cancel();
    }
  }
}
