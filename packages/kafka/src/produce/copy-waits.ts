/**
 * Waits for the keepers' copies that `--kafka-copies` asks for.
 *
 * A producer repeats a batch whose copies are late. If the producer is not idempotent, each attempt would store the
 * batch again for as long as the keepers are away. After a wait has failed, the port therefore refuses the batches of
 * such producers before it stores them, until the keepers have caught up.
 *
 * `Produce` owns the instance. It runs at most one probe for each topic, and `close` ends the probes.
 */
import type { BrokerHost } from "../call.js";
import type { Ledger } from "../ledger/ledger.js";
import type { ServedTopic } from "../topics/served-topic.js";
import { ErrorCode, Refusal } from "../wire/error-codes.js";

const PROBE_MS = 10_000;
/** A wait that takes this long is logged, because the request's own timeout may be minutes away. */
const SLOW_MS = 5_000;

export class CopyWaits {
  readonly #host: BrokerHost;
  readonly #copies: number;
  /** The topics in which the last wait has failed. */
  readonly #behind = new WeakSet<Ledger>();
  readonly #probed = new WeakSet<Ledger>();
  readonly #closing = new AbortController();

  constructor(host: BrokerHost) {
    this.#host = host;
    this.#copies = host.settings.copies;
  }

  /** Whether a request with these `acks` has to wait for keepers. A topic that only this node stores has none. */
  areNeededFor({ isLocal }: ServedTopic, acks: number): boolean {
    return acks === -1 && this.#copies > 0 && !isLocal;
  }

  /** Resolves when enough keepers have the records that are stored so far. Otherwise it rejects with a `Refusal`. */
  async wait(served: ServedTopic, timeoutMs: number, signal: AbortSignal): Promise<void> {
    let isWaiting = true;
    const lasts = () => isWaiting || (!served.ledger.isClosed && this.#isBehind(served));
    const cancel = this.#host.clock.inBackground(SLOW_MS, () =>
      this.#host.problems.raise(
        "kafka-copies-missing",
        served.name,
        `producers of ${served.name} are waiting, because fewer than ${this.#copies} other keepers confirm their records; start a keeper, or lower --kafka-copies`,
        { lasts },
      ),
    );
    const isConfirmed = await this.#confirm(served, timeoutMs, signal).finally(() => {
      isWaiting = false;
      cancel();
    });
    if (isConfirmed) return;
    throw new Refusal(
      ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
      `the records are on this disk, but fewer than ${this.#copies} other keepers have confirmed them; start a keeper, or lower --kafka-copies`,
    );
  }

  /** Throws a `Refusal` while the keepers are behind. Call this before storing a batch that is not idempotent. */
  check(served: ServedTopic): void {
    if (!this.#isBehind(served)) return;
    throw new Refusal(
      ErrorCode.NOT_ENOUGH_REPLICAS,
      `fewer than ${this.#copies} other keepers have confirmed the earlier records; start a keeper, or lower --kafka-copies`,
    );
  }

  /** Whether the last wait has failed. If it has, a probe finds out in the background when the keepers are back. */
  #isBehind(served: ServedTopic): boolean {
    const { ledger } = served;
    if (!this.#behind.has(ledger)) return false;
    if (!this.#probed.has(ledger)) {
      this.#probed.add(ledger);
      const end = () => this.#probed.delete(ledger);
      void this.#probe(served).then(end, end);
    }
    return true;
  }

  async #probe(served: ServedTopic): Promise<void> {
    // No keeper can confirm a record that this disk no longer has, so only a new record can show that they are back.
    if ((await served.topic.lastAbsentOwnEvent(1)) > 0) this.#behind.delete(served.ledger);
    else await this.#confirm(served, PROBE_MS, this.#closing.signal);
  }

  async #confirm({ topic, ledger }: ServedTopic, timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    const isMet = await topic.secureOwnEvents({ copies: this.#copies, timeoutMs }, signal);
    if (isMet) this.#behind.delete(ledger);
    else if (!signal.aborted) this.#behind.add(ledger);
    return isMet;
  }

  close(): void {
    this.#closing.abort();
  }
}
