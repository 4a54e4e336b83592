/**
 * A sink's connection to its database. Each call has a deadline, because a half-open connection reports no error. After
 * any failure, the next call connects again.
 *
 * A `Sink` owns this class, which has at most one connection open.
 */

import { MeshError } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import { unlessAborted } from "../timers.js";
import type { ConnectToTarget, SinkConnection } from "./target.js";

const ANSWER_MS = 30_000;
/** The longest timeout for a call to the sink's database. This time is enough to send a full batch at 256 kbit/s. */
const MAX_ANSWER_MS = 480_000;

export class TargetLink {
  readonly #connect: ConnectToTarget;
  readonly #clock: Clock;
  #closed = new AbortController();
  #connection: SinkConnection | undefined;
  /**
   * The timeout of each kind of call. After a call, the timeout adapts to twice that call's duration, so that calls to
   * a slow database can still finish.
   */
  readonly #timeoutsMs = { checkpoint: ANSWER_MS, store: ANSWER_MS, markComplete: ANSWER_MS };

  constructor(connect: ConnectToTarget, clock: Clock) {
    this.#connect = connect;
    this.#clock = clock;
  }

  get canMarkComplete(): boolean {
    return this.#connection?.markComplete !== undefined;
  }

  async call<T>(
    kind: keyof SinkConnection,
    work: (connection: SinkConnection, timeoutMs: number) => Promise<T>,
  ): Promise<T> {
    this.#connection ??= await this.#within(ANSWER_MS, this.#connect(this.#closed.signal));
    const [timeoutMs, startedAtMs] = [this.#timeoutsMs[kind], this.#clock.nowMs()];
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
    const cancel = this.#clock.after(timeoutMs, () => {
      const why = `the database has not answered for ${Math.round(timeoutMs / 1_000)} s`;
      this.disconnect(new MeshError("MESH_E_SINK", why, { hint: "check the network, and who locks the table" }));
    });
    try {
      return await unlessAborted(work, this.#closed.signal);
    } catch (error) {
      this.disconnect();
      throw error;
    } finally {
      cancel();
    }
  }
}
