/**
 * The console's part of the demo's story. It prepares the roster, asks the launcher about the sites, and collects the
 * events that the visitor sends.
 *
 * It runs in the console's process, and ends when the console's node closes. It holds the visitor's last `MAX_EVENTS`.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { DEVICES_TOPIC, isSimulatedKey, ORDERS_TOPIC, RECEIPTS_TOPIC, SALES_TOPIC, STORY_SITES } from "@meshwork/cli";
import type { DemoSites, DemoStory } from "@meshwork/console";
import type { MeshNode } from "@meshwork/node";
import type { Link } from "@meshwork/supervisor";
import type { StoryOperations } from "./operations.js";

/** The visitor's lines send events to these topics. */
const TOPICS = [SALES_TOPIC, DEVICES_TOPIC];
const MAX_EVENTS = 4;
const MAX_TEXT_BYTES = 200;
/** When a page first asks, the console also looks for the visitor's events of this recent time. */
const RECENT_MS = 300_000;
const RETRY_MS = 1_000;
/** A shop may be closed for a night. */
const ALLOWANCE_MS = 14 * 3_600_000;

export class ConsoleStory implements DemoStory {
  readonly topics = [SALES_TOPIC];
  readonly #node: MeshNode;
  readonly #launcher: Link<StoryOperations>;
  readonly #startedAtMs: number;
  #events: DemoSites["events"] | undefined;
  #isClosed = false;
  #hasBegun = false;

  /** `startedAtMs` is the Unix time at which the launcher has started. */
  constructor(node: MeshNode, launcher: Link<StoryOperations>, startedAtMs: number) {
    this.#node = node;
    this.#launcher = launcher;
    this.#startedAtMs = startedAtMs;
    void node.closed.then(() => {
      this.#isClosed = true;
    });
  }

  /** Prepares the roster in the background. Call this when all nodes have joined. */
  begin(): void {
    if (!this.#hasBegun) void this.#persist(() => this.#prepareRoster());
    this.#hasBegun = true;
  }

  async sites(): Promise<DemoSites> {
    if (this.#events === undefined) {
      this.#events = [];
      for (const topic of TOPICS) void this.#persist(() => this.#collect(topic));
    }
    const reports = await this.#launcher.call("story-sites", undefined);
    return {
      sites: reports.map(({ name, isPulled, waiting }) => ({ name, isPulled, waiting })),
      lines: reports.flatMap(({ name, lines }) => lines.map((line) => ({ ...line, site: name }))),
      till: reports.find(({ till }) => till !== undefined)?.till,
      events: this.#events,
    };
  }

  async setCable(name: string, isPulled: boolean): Promise<void> {
    await this.#launcher.call("story-cable", { name, isPulled });
  }

  /** Repeats the work until it succeeds. It fails while no keeper answers, as when their cables are pulled. */
  async #persist(work: () => Promise<void>): Promise<void> {
    while (!this.#isClosed) {
      try {
        return await work();
      } catch {
        await sleep(RETRY_MS, undefined, { ref: false });
      }
    }
  }

  /**
   * Declares the selling sites as writers. Also retires the nodes of earlier runs that this run has not started, because
   * the topics would wait for them for ever.
   */
  async #prepareRoster(): Promise<void> {
    const { sites } = this.#node;
    for (const { id, label, state, isExpectSet, lastContactMs } of (await sites.list()).sites) {
      const sells = STORY_SITES.some((site) => site.label === label && site.saleEveryMs !== undefined);
      if (state === "present") {
        if (sells && !isExpectSet) await sites.expect(id, { withinMs: ALLOWANCE_MS, writes: [SALES_TOPIC] });
      } else if (state !== "retired" && lastContactMs < this.#startedAtMs) await sites.retire(id);
    }
    // A run without a roster may have left events of writers that the roster does not list.
    for (const topic of [...TOPICS, ORDERS_TOPIC, RECEIPTS_TOPIC]) {
      const { missing } = await sites.completeness(topic, { until: this.#startedAtMs });
      for (const { id, reason } of missing) if (reason === "unlisted") await sites.retire(id);
    }
  }

  async #collect(topic: string): Promise<void> {
    const since = Math.max(this.#startedAtMs, Date.now() - RECENT_MS);
    for await (const { id, key, time, body } of this.#node.read(topic, { since, looks: true })) {
      if (isSimulatedKey(key)) continue;
      const text = Buffer.from(body.subarray(0, MAX_TEXT_BYTES)).toString();
      const others = this.#events!.filter((event) => event.id !== id || event.topic !== topic);
      this.#events = [{ id, topic, key: key ?? null, text, atMs: time }, ...others]
        .sort((one, other) => other.atMs - one.atMs)
        .slice(0, MAX_EVENTS);
    }
  }
}
