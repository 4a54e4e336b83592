/**
 * Which relays are silent. iroh leaves a dead home relay only after 20 to 45 s. This class therefore asks the relays itself as soon as a
 * member is suspected or dead, and asks the silent ones again until they answer.
 *
 * If no relay answers, the fault is probably in this node's own network. It then keeps its relays: `isSilent` is false for all.
 *
 * Owner: RelayChoice. One round of questions at a time, to at most `MAX_ASKED` relays.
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

  /** Asks these relays, and those that were silent before. */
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
