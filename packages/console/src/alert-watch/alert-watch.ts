/**
 * Checks the alert rules regularly: collects the facts, judges them and passes the verdicts to the AlertTracker. It does so every 2 s while a client
 * watches the console, every 10 s otherwise, and at once when a client begins to watch. Owner: startConsole; ends with `close`.
 */
import { type IntervalHistogram, monitorEventLoopDelay } from "node:perf_hooks";
import { judge } from "../alerts/rules.js";
import type { AgedReport } from "../metrics/node-reports.js";
import type { ConsoleModel } from "../model/model.js";
import { FactsCollector } from "./facts-collector.js";

const JUDGE_MS = 2_000;
const UNWATCHED_FACTOR = 5;
/** How often the delay of the event loop is measured. A measurement wakes the thread but runs no JavaScript. */
const LOOP_RESOLUTION_MS = 500;

export class AlertWatch {
  readonly #model: ConsoleModel;
  readonly #facts: FactsCollector;
  readonly #judgeMs: number;
  readonly #loop: IntervalHistogram = monitorEventLoopDelay({ resolution: LOOP_RESOLUTION_MS });
  readonly #unsubscribe: () => void;
  #timer: NodeJS.Timeout | undefined;

  constructor(model: ConsoleModel, reports: ReadonlyMap<string, AgedReport>, judgeMs = JUDGE_MS) {
    this.#model = model;
    this.#facts = new FactsCollector(model, reports);
    this.#judgeMs = judgeMs;
    const { attention } = model.live;
    this.#unsubscribe = attention.onChange((on) => this.#attend(on));
    this.#attend(attention.on);
    model.topicChecks.onAnswer = () => this.#arm(0);
  }

  #attend(on: boolean): void {
    if (on) this.#loop.enable();
    else this.#loop.disable();
    this.#loop.reset();
    this.#arm(on ? 0 : this.#judgeMs);
  }

  #arm(afterMs: number): void {
    clearTimeout(this.#timer);
    const dueMs = performance.now() + afterMs;
    this.#timer = setTimeout(() => {
      this.#judge(performance.now() - dueMs);
      this.#arm(this.#model.live.attention.on ? this.#judgeMs : UNWATCHED_FACTOR * this.#judgeMs);
    }, afterMs);
    this.#timer.unref();
  }

  /** `lateMs` is how late this check itself runs. While no client watches, nothing else is known of the event loop's delay. */
  #judge(lateMs: number): void {
    this.#model.live.sync();
    this.#model.topicChecks.askDue();
    const loopDelayMs = this.#loop.count === 0 ? lateMs : Math.max(0, this.#loop.max / 1e6 - LOOP_RESOLUTION_MS);
    this.#loop.reset();
    this.#model.alerts.apply(judge(this.#facts.collect(loopDelayMs)));
  }

  close(): void {
    this.#unsubscribe();
    this.#model.topicChecks.onAnswer = () => {};
    clearTimeout(this.#timer);
    this.#loop.disable();
  }
}
