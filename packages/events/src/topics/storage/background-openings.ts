/**
 * Opens topics in the background, a few at a time. A keeper opens all its topics when another keeper appears, and each
 * topic then compares its log with that keeper. Thousands of openings and requests at once would take more memory than
 * the topics themselves, and would exceed this node's share at the other keeper.
 *
 * `Topics` owns this class and ends it with `hurry`. At most one opening waits for each topic.
 */
import { Semaphore } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import type { Replica } from "./replica.js";
import type { Replicas } from "./replicas.js";

/** A node with no more topics than this opens them all at once, and keeps their idle push streams open. */
export const FEW_TOPICS = 64;
/** A topic gives up its slot after this long, so that a silent keeper or a long history does not hold up the others. */
const MAX_CATCH_UP_MS = 2_000;

export class BackgroundOpenings {
  readonly #replicas: Replicas;
  readonly #clock: Pick<Clock, "after">;
  readonly #slots = new Semaphore(FEW_TOPICS);
  /** The first `FEW_TOPICS` topics need no slot. */
  readonly #direct = new Set<string>();
  readonly #waiting = new Map<string, Promise<Replica>>();

  constructor(replicas: Replicas, clock: Pick<Clock, "after">) {
    this.#replicas = replicas;
    this.#clock = clock;
  }

  open(key: string): Promise<Replica> {
    if (this.#direct.size < FEW_TOPICS) this.#direct.add(key);
    if (this.#direct.has(key) || this.#replicas.ready(key) !== undefined) return this.#replicas.open(key);
    const opening = this.#waiting.get(key) ?? this.#openInTurn(key).finally(() => this.#waiting.delete(key));
    this.#waiting.set(key, opening);
    return opening;
  }

  async #openInTurn(key: string): Promise<Replica> {
    await this.#slots.acquire();
    const opening = this.#replicas.open(key);
    const release = () => this.#slots.release();
    opening.then((replica) => this.#caughtUp(replica)).then(release, release);
    return opening;
  }

  async #caughtUp({ replicator: { catchUp } }: Replica): Promise<void> {
    if (catchUp.isComplete || this.#slots.isLifted) return;
    const stops: (() => void)[] = [];
    await new Promise<void>((resolve) => {
      stops.push(catchUp.whenComplete(resolve), this.#clock.after(MAX_CATCH_UP_MS, resolve));
    });
    for (const stop of stops) stop();
  }

  /** Lets all waiting topics open at once. Call this when the node begins to close. */
  hurry(): void {
    this.#slots.lift();
  }
}
