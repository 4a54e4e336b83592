/**
 * Checks the alert rules regularly. A check collects the mesh's figures, evaluates the rules, and passes the verdicts
 * to the `AlertTracker`. It runs every 2 s while a client watches the console, and every 10 s otherwise. It also runs
 * at once when a client begins to watch, or when a keeper joins or departs.
 *
 * `startConsole` creates the `AlertWatch`, and stops it with `close`.
 */
import { type IntervalHistogram, monitorEventLoopDelay } from "node:perf_hooks";
import type { DirectoryChange } from "@meshwork/node";
import { judge } from "../alerts/rules.js";
import { judgeRoster } from "../alerts/site-rules.js";
import type { ConsoleModel } from "../model/model.js";
import { rosterFactsOf } from "../sites/roster-facts.js";
import { FactsCollector } from "./facts-collector.js";
import { lastingVerdicts } from "./lasting-alerts.js";

const JUDGE_MS = 2_000;
const UNWATCHED_FACTOR = 5;
/**
 * The delay between a node's answer about its topics and the next check of the alert rules. Each check covers all
 * nodes, so answers that arrive within this time share one check.
 */
const ANSWERS_MS = 250;
/** How often the delay of the event loop is measured. A measurement wakes the thread but runs no JavaScript. */
const LOOP_RESOLUTION_MS = 500;
const OUT_OF_CONTACT: ReadonlySet<DirectoryChange["kind"]> = new Set(["suspected", "dead", "expired", "left"]);

export class AlertWatch {
  readonly #model: ConsoleModel;
  readonly #facts: FactsCollector;
  readonly #judgeMs: number;
  readonly #loop: IntervalHistogram = monitorEventLoopDelay({ resolution: LOOP_RESOLUTION_MS });
  readonly #unsubscribe: () => void;
  readonly #leaveDirectory: () => void;
  #timer: NodeJS.Timeout | undefined;
  #dueMs = 0;
  /** Whether something has happened that the alerts do not reflect yet. */
  #isOutdated = true;
  /** The callers that wait for the next check of the alert rules. */
  readonly #waiting: (() => void)[] = [];

  constructor(model: ConsoleModel, judgeMs = JUDGE_MS) {
    this.#model = model;
    this.#facts = new FactsCollector(model);
    this.#judgeMs = judgeMs;
    const { attention } = model.live;
    this.#unsubscribe = attention.onChange((on) => this.#attend(on));
    this.#attend(attention.on);
    model.poller.onAnswer = () => this.#judgeSoon(ANSWERS_MS);
    model.rosters.onChange = () => this.#judgeSoon();
    model.poller.judged = () => this.#judged();
    this.#leaveDirectory = model.node.directory.onChange((change) => {
      if (change.kind !== "lagged" && OUT_OF_CONTACT.has(change.kind)) model.outages.note(change.entry.name);
      if (changesKeepers(change)) this.#judgeSoon();
    });
  }

  #judgeSoon(withinMs = 0): void {
    this.#isOutdated = true;
    if (performance.now() + withinMs < this.#dueMs) this.#arm(withinMs);
  }

  #judged(): Promise<void> {
    if (!this.#isOutdated) return Promise.resolve();
    if (this.#waiting.length === 0) this.#arm(0);
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #attend(on: boolean): void {
    if (on) this.#loop.enable();
    else this.#loop.disable();
    this.#loop.reset();
    this.#arm(on || this.#waiting.length > 0 ? 0 : this.#judgeMs);
  }

  #arm(afterMs: number): void {
    clearTimeout(this.#timer);
    this.#dueMs = performance.now() + afterMs;
    this.#timer = setTimeout(() => {
      this.#judge(performance.now() - this.#dueMs);
      this.#arm(this.#model.live.attention.on ? this.#judgeMs : UNWATCHED_FACTOR * this.#judgeMs);
    }, afterMs);
    this.#timer.unref();
  }

  /**
   * Checks all alert rules once. One rule needs the delay of the console's event loop, which is measured only while a
   * client watches the console. Without a measurement, the rule uses `lateMs`, the time by which the timer of this
   * check fired late.
   */
  #judge(lateMs: number): void {
    this.#model.live.sync();
    this.#model.poller.askDue();
    this.#model.rosters.askDue();
    const loopDelayMs = this.#loop.count === 0 ? lateMs : Math.max(0, this.#loop.max / 1e6 - LOOP_RESOLUTION_MS);
    this.#loop.reset();
    const { alerts, rosters, outages, problems, clock } = this.#model;
    outages.update();
    const alerted = alerts.subjectsOf("M027");
    const ofSites = rosterFactsOf(rosters.copies, clock.nowMs()).flatMap((roster) => judgeRoster(roster, alerted));
    const judged = judge(this.#facts.collect(loopDelayMs));
    const verdicts = [...ofSites, ...judged, ...problems.judge(), ...lastingVerdicts(this.#model, judged)];
    alerts.apply(verdicts.map((verdict) => outages.excuse(verdict)));
    // Dismiss the death alert of a site that has since been retired, or has got an allowance.
    for (const { id, mesh, sinceMs } of alerts.deaths())
      if (outages.explains({ id, mesh, forMs: clock.nowMs() - sinceMs })) alerts.dismissDeath(id);
    this.#endWaits();
  }

  #endWaits(): void {
    this.#isOutdated = false;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  close(): void {
    this.#unsubscribe();
    this.#model.poller.onAnswer = () => {};
    this.#model.rosters.onChange = () => {};
    this.#leaveDirectory();
    this.#endWaits();
    clearTimeout(this.#timer);
    this.#loop.disable();
  }
}

function changesKeepers(change: DirectoryChange): boolean {
  if (change.kind === "lagged") return true;
  const keeps = `${change.entry.record.keeps ?? ""}`;
  return keeps !== (change.kind === "updated" ? `${change.previous.record.keeps ?? ""}` : "");
}
