/**
 * A program that reads the sales over HTTP throughout the test, and stores its position itself. After each failure, it
 * resumes at that position. `Watch` owns the followers, and ends them with `stop`.
 */
import { createInterface } from "node:readline";
import { addAbortSignal } from "node:stream";
import { sleep } from "../../kit/wait.mjs";
import { idOfBody } from "./judges.js";
import type { Site } from "./site.js";

const PAUSE_MS = 3_000;

export class Follower {
  readonly name: string;
  /** The ids of all events up to the stored position, including any repetitions. */
  readonly ids: string[] = [];
  readonly #site: Site;
  readonly #stop = new AbortController();
  readonly #loop: Promise<void>;
  #position: string | undefined;

  /** If `isLive` is false, each read ends at the newest event, and the program reads again after a pause. */
  constructor(site: Site, isLive: boolean) {
    this.name = `${isLive ? "live" : "polling"} reader at \`${site.name}\``;
    this.#site = site;
    this.#loop = (async () => {
      // A read fails while its node or the keepers are down, and when its request times out.
      for (; !this.#stop.signal.aborted; await sleep(PAUSE_MS)) await this.#read(isLive).catch(() => {});
    })();
  }

  async #read(isLive: boolean): Promise<void> {
    const query = new URLSearchParams({ live: isLive ? "1" : "0", ...(this.#position && { after: this.#position }) });
    const input = await this.#site.http.open("GET", `/topics/sales?${query}`);
    addAbortSignal(this.#stop.signal, input);
    const sincePosition: string[] = [];
    for await (const line of createInterface({ input })) {
      const { text, position } = JSON.parse(line || "{}");
      if (text !== undefined) sincePosition.push(idOfBody(text));
      if (position === undefined) continue;
      this.#position = position;
      this.ids.push(...sincePosition.splice(0));
    }
  }

  stop(): Promise<void> {
    this.#stop.abort();
    return this.#loop;
  }
}
