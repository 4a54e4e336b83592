/**
 * Tracks which other keepers this keeper has caught up with. It has caught up with a keeper when it has stored all
 * events that this other keeper reported. Seeing the other keeper in the directory is not enough, because a dead keeper
 * stays listed for some seconds. After a restart, this keeper must catch up with all keepers again, because they may
 * have received events while it was offline.
 *
 * `RosterKeeper` owns this object. The object holds at most one entry for each site of the roster. At most
 * `MAX_RUNNING` comparisons with other keepers run at once, and each holds one position.
 */
import { backOffMs, sleep } from "@meshwork/base";
import { SITES_TOPIC } from "@meshwork/protocol";
import { nameOf } from "../topic-keys.js";
import type { Topics } from "../topics/topics.js";
import { isOfPrograms, positionAt } from "./holdings.js";

const MAX_RUNNING = 16;
/**
 * How long a comparison with another keeper waits for one topic's missing events. After a timeout, the comparison is
 * repeated later.
 */
const COPY_MS = 5_000;
const COPY_STEP_MS = 250;
const FIRST_RETRY_MS = 1_000;
const MAX_RETRY_MS = 5 * 60_000;

interface Progress {
  state: "behind" | "comparing" | "caught-up";
  failures: number;
  dueMs: number;
}

export class CaughtUp {
  readonly #topics: Topics;
  readonly #signal: AbortSignal;
  readonly #byId = new Map<string, Progress>();
  #running = 0;

  constructor(topics: Topics, signal: AbortSignal) {
    this.#topics = topics;
    this.#signal = signal;
  }

  has(id: string): boolean {
    return this.#byId.get(id)?.state === "caught-up";
  }

  /**
   * Forgets that this keeper has caught up with the keeper `id`. Call this when that keeper has reconnected, because
   * writers may have pushed events to it while this keeper could not reach it.
   */
  forget(id: string): void {
    this.#byId.delete(id);
  }

  /**
   * Forgets with which other keepers this keeper has caught up. Call this when this keeper was suspended or
   * disconnected from the mesh.
   */
  forgetAll(): void {
    this.#byId.clear();
  }

  /**
   * Starts checking whether this keeper has all events of the running keeper `id`, if such a check is due. Call this
   * method every few seconds.
   */
  check(id: string): void {
    const { clock } = this.#topics.host;
    const progress: Progress = this.#byId.get(id) ?? { state: "behind", failures: 0, dueMs: 0 };
    if (progress.state !== "behind" || clock.nowMs() < progress.dueMs || this.#running >= MAX_RUNNING) return;
    this.#byId.set(id, progress);
    progress.state = "comparing";
    this.#running++;
    void this.#compare(id)
      .catch(() => false)
      .then((isReached) => {
        this.#running--;
        progress.state = isReached ? "caught-up" : "behind";
        if (!isReached) progress.dueMs = clock.nowMs() + backOffMs(FIRST_RETRY_MS, MAX_RETRY_MS, progress.failures++);
      });
  }

  /**
   * Checks that this keeper has the other keeper's events in the topics that both keep. The roster's topic is always
   * compared too, so that at least one request is sent. Otherwise, if the two keepers had no topic in common, the check
   * would succeed even if the other keeper were dead.
   */
  async #compare(id: string): Promise<boolean> {
    const { host, replicas, rights, keepers, realms } = this.#topics;
    const shared = replicas.opened
      .map(({ key }) => key)
      .filter((key) => isOfPrograms(host.self.mesh, key) && rights.isKeeper(key))
      .filter((key) => keepers.of(key).some((keeper) => keeper.id === id));
    for (const key of [realms.keyOf(SITES_TOPIC), ...shared]) {
      const theirs = await positionAt(this.#topics, id, nameOf(key));
      for (let waitedMs = 0; theirs !== undefined; waitedMs += COPY_STEP_MS) {
        if (waitedMs > COPY_MS || this.#signal.aborted) return false;
        if ((await this.#topics.at(key).position()).countLacking(theirs) === 0) break;
        await sleep(host.clock, COPY_STEP_MS, this.#signal);
      }
    }
    return true;
  }
}
