/** A node's list of problems, which writes each line to the channel that its kind names. */
import { byUrgency, type OpenProblem, type ProblemClock, type ProblemLine, Problems } from "@meshwork/base";
import { processProblems, warnProcess } from "@meshwork/base/system";
import { isLogRead, type LogLevel, log } from "./log.js";

export interface LogTarget {
  /** Returns the node's name, which is unknown during the first step of the boot. */
  readonly name: () => string;
  /** Receives status lines while nobody reads the node's log. */
  readonly print: ((text: string) => void) | undefined;
}

export class NodeProblems extends Problems {
  readonly #processFromMs: number;

  /** The node also lists the problems that its process has had since `processFromMs`. */
  constructor(clock: ProblemClock, target: LogTarget, processFromMs: number) {
    super(clock, (line) => write(target, line));
    this.#processFromMs = processFromMs;
  }

  override list(): OpenProblem[] {
    return [...super.list(), ...processProblems.list(this.#processFromMs)].sort(byUrgency);
  }
}

/** Writes a line to the node's log, or prints the line if nobody reads that log. */
export function showStatus({ name, print }: LogTarget, level: LogLevel, message: string): void {
  if (isLogRead()) log(level, name(), () => message);
  else print?.(`${level === "warn" ? "warning: " : ""}${message}\n`);
}

function write(target: LogTarget, line: ProblemLine): void {
  const { kind, text, hasEnded } = line;
  const level = hasEnded ? "info" : "warn";
  if (kind.channel === "log") log(level, target.name(), () => text);
  else if (kind.channel === "status" || hasEnded) showStatus(target, level, text);
  else warnProcess(line);
}
