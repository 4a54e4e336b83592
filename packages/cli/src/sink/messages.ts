/** Formats a sink's reports as log messages, and keeps the list of its problems. */

import { type LostEvents, type ProblemKind, Problems, RepeatLimit } from "@meshwork/base";
import type { HostClock, ImportReport } from "@meshwork/events";
import { KeeperAway, type PlannedTarget, SINK_PROBLEMS, type SinkReport } from "@meshwork/events/sink";
import { describeFailure } from "../terminal/failure.js";

/**
 * These error codes mean that no keeper answers. The sink prints its own message for them, because the original
 * messages recommend an option of `node.read()` that sinks do not have.
 */
const NO_ANSWER = ["MESH_E_NO_CANDIDATE", "MESH_E_UNREACHABLE", "MESH_E_TIMEOUT"];

/** A running sink or source gives a keeper this long to restart, before the keeper's absence is a problem. */
const RESTART_MS = 30_000;

/**
 * Returns a function that takes each report, and says whether it is a failure that a keeper's restart explains. A
 * command says at once that it finds no keeper. A sink that starts with its node first lets the node find the keepers.
 */
export function restartWatch(clock: HostClock, startsWithNode = false): (report: SinkReport | ImportReport) => boolean {
  let failsSinceMs = startsWithNode ? undefined : Number.NEGATIVE_INFINITY;
  return (report) => {
    if (report.kind === "started" || report.kind === "recovered") failsSinceMs = undefined;
    if (report.kind !== "failed") return false;
    failsSinceMs ??= clock.nowMs();
    const { code } = describeFailure(report.error);
    const isAway = report.error instanceof KeeperAway || code === "MESH_E_PEER_LOST" || NO_ANSWER.includes(code);
    return isAway && clock.nowMs() - failsSinceMs < RESTART_MS;
  };
}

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

/** The reports that raise a problem, each with the reports that end it. */
const PROBLEMS: readonly (readonly [SinkReport["kind"], ProblemKind, endedBy: readonly SinkReport["kind"][]])[] = [
  ["failed", SINK_PROBLEMS["sink-fails"], ["recovered"]],
  ["stalled", SINK_PROBLEMS["sink-stalled"], ["progress", "caught-up", "spare"]],
  ["lost", SINK_PROBLEMS["sink-lacks-events"], ["lost"]],
  ["missed", SINK_PROBLEMS["sink-missed-events"], []],
  ["rewound", SINK_PROBLEMS["sink-target-changed"], []],
];

export interface SinkOutput {
  readonly report: (report: SinkReport) => void;
  readonly problems: Problems;
}

/** Prints the reports and the problems of one sink. Progress is printed at most once every `progressMs`. */
export function inWords(
  target: Words,
  clock: HostClock,
  print: (message: SinkMessage) => void,
  progressMs: number,
  { startsWithNode = false } = {},
): SinkOutput {
  const progresses = new RepeatLimit(progressMs);
  /** The last report of each kind in `PROBLEMS`. Unlike the problems of a target, these problems have no subject. */
  const reported = new Map<ProblemKind, SinkMessage>();
  const problems = new Problems(clock, ({ kind, subject, text: message, hasEnded }) => {
    const line = subject === "" ? reported.get(kind) : undefined;
    if (line === undefined) print({ event: "notice", level: hasEnded ? "info" : "warn", message });
    else if (!hasEnded) print({ ...line, message });
  });
  const isRestart = restartWatch(clock, startsWithNode);
  const report = (report: SinkReport): void => {
    if (isRestart(report)) return;
    // A recovery is printed only if its failure was printed.
    if (report.kind === "recovered" && !problems.list().some(({ kind }) => kind === "sink-fails")) return;
    const { kind: event, ...figures } = report;
    const message = textOf(report, target);
    const lost = report.kind === "lost" ? report.error?.lost : undefined;
    const kind = event === "lost" && !lost ? undefined : PROBLEMS.find(([raisedBy]) => raisedBy === event)?.[1];
    const line: SinkMessage = {
      event,
      level: kind ? "warn" : "info",
      message,
      ...(!("error" in figures) && figures),
      ...(lost && { lost }),
    };
    if (kind === undefined) {
      for (const [, open, endedBy] of PROBLEMS) if (endedBy.includes(event)) problems.clear(open, "");
      if (event !== "progress" || progresses.allows(event, clock.nowMs())) print(line);
      return;
    }
    const isNews = kind.policy === "incident" || message !== reported.get(kind)?.message;
    reported.set(kind, line);
    problems.raise(kind, "", message, { isNews });
  };
  return { report, problems };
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
