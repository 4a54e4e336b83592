/**
 * Detects relays that have stopped answering. iroh needs 20 to 45 s to abandon a dead relay. This class therefore pings
 * the relays as soon as a member is suspected or dead, and keeps pinging silent relays until they answer.
 *
 * If no relay answers, the fault is probably in this node's own network. `isSilent` is then false for all relays, so
 * that the node does not drop them all.
 *
 * `RelayChoice` owns this object. Only one round of pings runs at a time, and it covers at most `MAX_ASKED` relays.
 */
const MAX_ASKED = 16;

export class RelayHealth {
  readonly #answers: (url: string) => Promise<boolean>;
  /** The relays that did not answer the last ping. */
  #unanswered: ReadonlySet<string> = new Set();
  #hasAnswer = false;
  #isAsking = false;

  constructor(answers: (url: string) => Promise<boolean>) {
    this.#answers = answers;
  }

  isSilent(url: string): boolean {
    return this.#hasAnswer && this.#unanswered.has(url);
  }

  get unanswered(): ReadonlySet<string> {
    return this.#unanswered;
  }

  /** Pings the relays in `used`, and the relays that did not answer last time. */
  async check(used: readonly string[]): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    const urls = [...new Set([...used, ...this.#unanswered])].slice(0, MAX_ASKED);
    const answers = await Promise.all(urls.map((url) => this.#answers(url)));
    this.#unanswered = new Set(urls.filter((_, index) => !answers[index]));
    this.#hasAnswer = answers.includes(true);
    this.#isAsking = false;
  }
}
