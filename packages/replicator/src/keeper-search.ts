/** Decides when a node searches a linked mesh for the keepers of a topic. `TopicCore` owns one instance. */
import { backOffMs } from "@meshwork/base";

const FIRST_PAUSE_MS = 1_000;
const MAX_PAUSE_MS = 30_000;
/** While events are written for a linked mesh, the node searches for that mesh's keepers again at this interval. */
const AGAIN_MS = 60_000;

export class KeeperSearch {
  /** The time of the next search. */
  atMs = 0;
  #searches = 0;
  #searchedAtMs = 0;

  /** Call this when the log has new events. Other nodes of the linked mesh may keep the topic by now. */
  logChanged(): void {
    this.atMs = Math.min(this.atMs, this.#searchedAtMs + AGAIN_MS);
  }

  laneFailed(nowMs: number): void {
    this.atMs = Math.min(this.atMs, nowMs + FIRST_PAUSE_MS);
  }

  found(): void {
    this.#searches = 0;
  }

  /** Records that a search begins. While the node knows no keeper, another search follows. */
  begun(knowsKeepers: boolean, nowMs: number): void {
    this.#searchedAtMs = nowMs;
    const pauseMs = backOffMs(FIRST_PAUSE_MS, MAX_PAUSE_MS, this.#searches++);
    this.atMs = knowsKeepers ? Number.POSITIVE_INFINITY : nowMs + pauseMs;
  }
}
