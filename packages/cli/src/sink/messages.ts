/** Formats a sink's reports as log messages, and limits how often a message is repeated. */

import type { LostEvents } from "@meshwork/base";
import { RepeatLimit } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";
import type { PlannedTarget, SinkReport } from "@meshwork/events/sink";
import { describeFailure } from "../terminal/failure.js";

/** A message about a problem that persists is repeated at this interval. */
export const REPEAT_MS = 60_000;
/**
 * These error codes mean that no keeper answers. The sink prints its own message for them, because the original
 * messages recommend an option of `node.read()` that sinks do not have.
 */
const NO_ANSWER = ["MESH_E_NO_CANDIDATE", "MESH_E_UNREACHABLE", "MESH_E_TIMEOUT"];

export interface SinkMessage {
  readonly event: SinkReport["kind"];
  readonly level: "info" | "warn";
  readonly message: string;
  readonly events?: number;
  readonly left?: number | undefined;
  readonly lost?: LostEvents;
}

type Words = Pick<PlannedTarget, "noun" | "missedIn">;

const count = (events: number): string => `${events.toLocaleString("en")} ${events === 1 ? "event" : "events"}`;

/**
 * Returns the `report` callback for one sink, which prints the sink's reports. Progress is printed at most once every
 * `progressMs`.
 */
export function inWords(
  target: Words,
  clock: HostClock,
  print: (message: SinkMessage) => void,
  progressMs: number,
): (report: SinkReport) => void {
  const problems = new RepeatLimit(REPEAT_MS);
  const limits: Partial<Record<SinkReport["kind"], RepeatLimit>> = {
    progress: new RepeatLimit(progressMs),
    failed: problems,
    missed: problems,
  };
  let failure = "";
  return (report) => {
    const { kind: event, ...figures } = report;
    const message = textOf(report, target);
    if (event === "recovered" || (event === "failed" && message !== failure)) problems.forget("failed");
    if (event === "failed") failure = message;
    if (limits[event]?.allows(event, clock.nowMs()) === false) return;
    const lost = report.kind === "lost" ? report.error?.lost : undefined;
    const level = lost || ["failed", "stalled", "missed", "rewound"].includes(event) ? "warn" : "info";
    print({ event, level, message, ...(!("error" in figures) && figures), ...(lost && { lost }) });
  };
}

function textOf(report: SinkReport, { noun, missedIn }: Words): string {
  switch (report.kind) {
    case "started":
      if (report.events > 0) return `connected; resuming after ${count(report.events)}`;
      if (report.sinceMs === undefined) return "connected; beginning with the first event";
      return `connected; beginning with the events since ${new Date(report.sinceMs).toISOString()}`;
    case "progress":
      return `${count(report.events)} stored${report.left ? `, about ${report.left.toLocaleString("en")} to go` : ""}`;
    case "caught-up":
      return `caught up with ${count(report.events)}; waiting for new events`;
    case "rewound":
      return `the ${noun} was restored or emptied; its position is back at ${count(report.events)}, and the rest is copied again`;
    case "spare":
      return `another sink fills the ${noun}; this sink waits as a spare`;
    case "took-over":
      return "the other sink stores nothing; this sink takes over";
    case "notice":
      return report.message;
    case "recovered":
      return "the sink works again";
    case "missed":
      return `the keeper lacks ${count(report.missed)}, deleted or late; ${missedIn} shows this gap and all further gaps. If the events are deleted, the ${noun} is not complete until you run: mesh accept-loss TOPIC`;
    case "lost":
      if (report.error === undefined) return "no lost event is awaited any more";
      return `${report.error.message}. The sink goes on, and copies these events if they come back.`;
    case "stalled":
    case "failed": {
      const { code, message, hint } = describeFailure(report.error);
      const why = NO_ANSWER.includes(code) ? "a keeper of the topic is missing or does not answer" : undefined;
      if (report.kind === "failed" && why === undefined) return `${message}; ${hint}. The sink keeps trying.`;
      return `the sink cannot catch up: ${why ?? message}. The sink keeps trying.`;
    }
  }
}
