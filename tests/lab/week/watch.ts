/**
 * Repeats an operator's checks throughout the test: does the console show the mesh as healthy, and are the topics
 * complete?
 */

import { MESH_BIN } from "../../kit/mesh-command.mjs";
import { sleep } from "../../kit/wait.mjs";
import type { Chain } from "./chain.js";
import { Follower } from "./follower.js";
import type { Journal } from "./journal.js";
import { atLeastOnce, type ConsoleSample, idOfBody, timeOf, type Usage } from "./judges.js";
import type { Site } from "./site.js";
import type { Topic, Traffic } from "./traffic.js";

const CONSOLE_EVERY_MS = 5_000;
const COMPLETE_EVERY_MS = 15_000;
/**
 * The test picks a point in time, and asks whether a topic is complete up to that point. It makes at most this many
 * attempts for each point, because events are often still in transit at the first attempt.
 */
const QUESTIONS_PER_TIME = 3;
/**
 * When a keeper says that a topic is complete, the test verifies this by reading the topic's recent events. Each such
 * read overlaps the period that the test has already verified by this much.
 */
const OVERLAP_MS = 120_000;

/** Reads a topic through a site's node, and returns the id that the test has put into each event's body. */
export async function readIds(site: Site, topic: Topic, sinceMs?: number): Promise<string[]> {
  const lines = await site.http.call(
    "GET",
    `/topics/${topic}?live=0${sinceMs === undefined ? "" : `&since=${sinceMs}`}`,
  );
  return lines
    .split("\n")
    .filter(Boolean)
    .map((line) => idOfBody(JSON.parse(line).text));
}

export class Watch {
  readonly samples: ConsoleSample[] = [];
  /**
   * For each fault that the console has to notice, records whether the console's health summary was green just before
   * the fault.
   */
  readonly beforeFaults: Pick<ConsoleSample, "isGreen">[] = [];
  /** The console's latest summary, such as "good: All 11 nodes are well". */
  sentence = "";
  /**
   * Counts the answers to "is the topic complete?". The test verifies each "yes" by reading the topic. A "yes" is
   * counted under the topic's name, or under `unverified` if that read has failed.
   */
  readonly answers = { no: 0, unverified: 0, sales: 0, readings: 0 };
  readonly wrongAnswers: string[] = [];
  readonly followers: readonly Follower[];
  /** What the nodes have used when they began to run the current version. */
  readonly firstUsage = new Map<Site, Usage>();
  readonly #chain: Chain;
  readonly #traffic: Traffic;
  readonly #journal: Journal;
  readonly #loops: Promise<unknown>;
  #isOver = false;

  constructor(chain: Chain, traffic: Traffic, journal: Journal) {
    this.#chain = chain;
    this.#traffic = traffic;
    this.#journal = journal;
    const { office, hubs } = chain;
    this.followers = [new Follower(office, true), new Follower(hubs[0]!, true), new Follower(hubs[1]!, false)];
    this.#loops = Promise.all([this.#watchConsole(), this.#watchTopic("sales"), this.#watchTopic("readings")]);
  }

  get isGreen(): boolean {
    return this.sentence.startsWith("good:");
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all([this.#loops, ...this.followers.map((follower) => follower.stop())]);
  }

  async #watchConsole(): Promise<void> {
    for (; !this.#isOver; await sleep(CONSOLE_EVERY_MS)) {
      const askedMs = Date.now();
      const before = this.sentence;
      try {
        const { health } = JSON.parse(await this.#chain.console.call("GET", "/api/cluster"));
        this.sentence = `${health.state}: ${health.text}`;
        this.samples.push({ askedMs, answeredMs: Date.now(), isGreen: this.isGreen });
        this.#journal.record("console", { at: timeOf(askedMs), ...health });
        if (!this.isGreen && this.sentence !== before)
          this.#journal.record("alerts", JSON.parse(await this.#chain.console.call("GET", "/api/alerts")));
      } catch (error) {
        this.sentence = `no answer: ${error}`;
      }
      if (before.replace(/\d+/g, "") !== this.sentence.replace(/\d+/g, ""))
        this.#journal.say(`  console ${this.sentence}`);
    }
  }

  async #watchTopic(topic: Topic): Promise<void> {
    let verifiedMs = Date.now();
    for (let round = 0; !this.#isOver; round++) {
      const untilMs = Date.now();
      for (let question = 0; question < QUESTIONS_PER_TIME && !this.#isOver; question++) {
        const keepers = this.#chain.keepers.filter(({ bin }) => bin === MESH_BIN);
        const answer = await this.#ask(keepers[round % keepers.length]!, topic, verifiedMs - OVERLAP_MS, untilMs);
        this.answers[answer === "verified" ? topic : answer]++;
        await sleep(COMPLETE_EVERY_MS);
        if (answer !== "verified") continue;
        verifiedMs = untilMs;
        break;
      }
    }
  }

  async #ask(keeper: Site, topic: Topic, sinceMs: number, untilMs: number): Promise<"no" | "unverified" | "verified"> {
    const until = new Date(untilMs).toISOString();
    const { code } = await keeper.attempt("topics", topic, "--until", until, "--json", "--node", keeper.dataDir);
    if (code !== 0) return "no";
    const found = await readIds(keeper, topic, sinceMs).catch((error) =>
      this.#journal.say(`  cannot verify a "yes" at ${keeper.name}: ${error}`),
    );
    if (found === undefined) return "unverified";
    const { problems } = atLeastOnce(
      this.#traffic.ledgers[topic].filter(({ sentMs }) => sentMs > sinceMs),
      found,
      untilMs,
    );
    if (problems.length > 0) {
      this.wrongAnswers.push(
        `${keeper.name} called ${topic} complete until ${until} without ${problems.length} events: ${problems[0]}`,
      );
      this.#journal.say(`FAILED ${this.wrongAnswers.at(-1)}`);
    }
    return "verified";
  }
}
