/**
 * Chooses which of a topic's keepers a leaf uses. Each further keeper costs another connection, and another upload of
 * every event.
 *
 * 1. The leaf uses the first listed keeper, which is its home if the home keeps the topic.
 * 2. If an append asks for several copies, the leaf also uses the next keepers in the list. It stops using them when no
 *    append has asked for that many copies for `LINGER_MS`.
 * 3. The leaf avoids a failing keeper for a while, if another keeper can replace it. That period doubles with each
 *    repetition, and ends when the keeper restarts. An avoided keeper still gets copies if too few other keepers
 *    remain.
 *
 * A replicator owns this object and ends it with `stop`. The object has one timer, and counts the failures of at most
 * `MAX_TROUBLES` keepers.
 */

import { backOffMs, type MeshError, setNewest } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import type { Keeper } from "./core-types.js";

/**
 * A leaf normally pushes to one keeper, and to extra keepers when a program asks for several `copies`. Afterwards, the
 * leaf keeps pushing to the extra keepers for this long. At one event every ten seconds, those pushes use about as much
 * traffic as reconnecting to the keepers would.
 */
const LINGER_MS = 300_000;
const FIRST_AVOID_MS = 30_000;
const MAX_AVOID_MS = 3_600_000;
const PUSH_ATTEMPTS = 3;
const MAX_TROUBLES = 32;

interface Trouble {
  failedPushes: number;
  timesAvoided: number;
  avoidedUntilMs: number;
  lastAtMs: number;
}

export interface LeafKeepersOptions {
  readonly clock: Clock;
  /** Returns the highest number of copies for which any program is waiting. */
  readonly awaitedCopies: () => number;
  readonly onChosen: (keepers: readonly Keeper[]) => void;
}

/**
 * Whether an error means that the connection to a keeper has failed, and not that the keeper has a problem with the
 * topic. `LeafKeepers` does not count connection errors as failures of a keeper, because the leaf removes an
 * unreachable keeper from its list of keepers anyway.
 */
export const isLostConnection = (error: unknown): boolean =>
  ["MESH_E_PEER_LOST", "MESH_E_UNREACHABLE"].includes((error as MeshError | undefined)?.code ?? "");

const runOf = ({ id, boot }: Keeper): string => `${id} ${boot}`;

export class LeafKeepers {
  listed: readonly Keeper[] = [];
  readonly #options: LeafKeepersOptions;
  readonly #troubles = new Map<string, Trouble>();
  #copies = 1;
  #copiesUntilMs = 0;
  #cancelTimer = () => {};
  #isStopped = false;

  constructor(options: LeafKeepersOptions) {
    this.#options = options;
  }

  keepersAre(keepers: readonly Keeper[]): void {
    this.listed = keepers;
    this.#choose();
  }

  wantCopies(count: number): void {
    if (count >= this.#copies) this.#copiesUntilMs = this.#options.clock.nowMs() + LINGER_MS;
    if (count <= this.#copies) return;
    this.#copies = count;
    this.#choose();
  }

  /**
   * Called when the stream on which this leaf pushes events to the keeper `id` has ended. That stream normally stays
   * open, so its end counts as a failure of the keeper, unless the connection was lost.
   */
  pushEnded(id: string, error: unknown): void {
    const trouble = isLostConnection(error) ? undefined : this.#troubleOf(id);
    if (trouble !== undefined && ++trouble.failedPushes >= PUSH_ATTEMPTS) this.avoid(id);
  }

  avoid(id: string): void {
    const free = this.#free();
    if (free.length <= 1 || !free.some((keeper) => keeper.id === id)) return;
    const trouble = this.#troubleOf(id)!;
    trouble.avoidedUntilMs =
      this.#options.clock.nowMs() + backOffMs(FIRST_AVOID_MS, MAX_AVOID_MS, trouble.timesAvoided++);
    this.#choose();
  }

  #troubleOf(id: string): Trouble | undefined {
    const keeper = this.listed.find((each) => each.id === id);
    if (keeper === undefined) return undefined;
    const lastAtMs = this.#options.clock.nowMs();
    const known = this.#troubles.get(runOf(keeper));
    const isRecent = known !== undefined && lastAtMs - known.lastAtMs < 2 * MAX_AVOID_MS;
    const trouble = { failedPushes: 0, timesAvoided: 0, avoidedUntilMs: 0, ...(isRecent && known), lastAtMs };
    setNewest(this.#troubles, runOf(keeper), trouble, MAX_TROUBLES);
    return trouble;
  }

  #avoidedUntilMs(keeper: Keeper): number {
    return this.#troubles.get(runOf(keeper))?.avoidedUntilMs ?? 0;
  }

  #free(): Keeper[] {
    return this.listed.filter((keeper) => this.#avoidedUntilMs(keeper) <= this.#options.clock.nowMs());
  }

  #choose(): void {
    const { clock, awaitedCopies, onChosen } = this.#options;
    if (this.#isStopped) return;
    const nowMs = clock.nowMs();
    if (nowMs >= this.#copiesUntilMs) {
      this.#copies = Math.max(1, awaitedCopies());
      this.#copiesUntilMs = nowMs + LINGER_MS;
    }
    const free = this.#free();
    const avoided = this.listed.filter((keeper) => !free.includes(keeper));
    const times = avoided.map((keeper) => this.#avoidedUntilMs(keeper));
    if (this.#copies > 1) times.push(this.#copiesUntilMs);
    this.#cancelTimer();
    if (times.length > 0) this.#cancelTimer = clock.after(Math.min(...times) - nowMs, () => this.#choose());
    onChosen([...free, ...avoided].slice(0, this.#copies));
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }
}
