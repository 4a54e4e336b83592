/**
 * Identifies a process by its pid and start time. A pid alone is ambiguous, because the system reuses pids, for example
 * after a reboot or in each new container. Before a signal is sent to a pid, the start time is therefore checked, to be
 * sure that the pid still belongs to the same process. Lock files and similar files store both values (`ProcessMark`).
 *
 * On Linux this module reads /proc, and on other platforms it runs `ps`.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

export interface ProcessInfo {
  readonly pid: number;
  readonly parentPid: number;
  /**
   * When the process started: `<clock ticks since boot>@<boot id>` on Linux, and a date in UTC elsewhere. Use it only
   * to compare for equality.
   */
  readonly startTime: string;
  /** Whether the process runs. A zombie, which is dead but not yet collected by its parent, is not alive. */
  readonly alive: boolean;
  /** The kernel's short name of the process. */
  readonly name: string;
  /** The full command line, separated by spaces and cut after 4,096 characters. Empty if it cannot be read. */
  readonly command: string;
}

/** The pid and start time by which a file, such as a lock file, identifies a process. */
export interface ProcessMark {
  readonly pid: number;
  /**
   * The process's start time. Empty if the system did not reveal it. Undefined in files of version 0.1, which contain
   * only a pid.
   */
  readonly start?: string | undefined;
}

const onLinux = process.platform === "linux";
let bootId: string | undefined;

/**
 * Returns information about a process, or undefined if there is no such process. A call takes about 30 µs on Linux, and
 * a few ms elsewhere.
 */
export function readProcess(pid: number): ProcessInfo | undefined {
  return onLinux ? readFromProc(pid) : readFromPs(pid);
}

/** Returns the start time of a live process, or undefined. */
export function readStartTime(pid: number): string | undefined {
  const info = readProcess(pid);
  return info?.alive ? info.startTime : undefined;
}

export function isSameProcess(pid: number, startTime: string): boolean {
  const now = readStartTime(pid);
  return now !== undefined && isSameStart(now, startTime);
}

/**
 * Whether two start times match. `known` may lack the boot id, because files of version 0.1 contain only the clock
 * ticks.
 */
function isSameStart(now: string, known: string): boolean {
  return now === known || now.startsWith(`${known}@`);
}

/** Returns the pid and start time of a running process, or undefined if the process has ended. */
export function markOf(pid: number): Required<ProcessMark> | undefined {
  const info = readProcess(pid);
  if (info === undefined) return answersSignals(pid) ? { pid, start: "" } : undefined;
  return info.alive ? { pid, start: info.startTime } : undefined;
}

export function ownMark(): ProcessMark {
  return { pid: process.pid, start: readStartTime(process.pid) ?? "" };
}

/**
 * Reads a `ProcessMark` from parsed JSON. A plain number is accepted as a pid, because version 0.1 wrote that format.
 * Returns undefined if the value contains no valid pid.
 */
export function parseMark(value: unknown): ProcessMark | undefined {
  const { pid, start } = (typeof value === "object" ? (value ?? {}) : { pid: value }) as {
    pid?: unknown;
    start?: unknown;
  };
  if (!Number.isSafeInteger(pid) || (pid as number) < 1) return undefined;
  return { pid: pid as number, start: typeof start === "string" ? start : undefined };
}

/**
 * Whether the process with this pid and start time still runs. If the start times cannot be compared, any process with
 * this pid is assumed to be that process. A process in another container is not visible, so it is reported as ended.
 */
export function isRunning({ pid, start }: ProcessMark): boolean {
  // This process always stores its start time together with its pid. If the given pid is this process's pid but has no
  // start time, it was therefore stored by an earlier process with the same pid.
  if (start === undefined && pid === process.pid) return false;
  const now = readProcess(pid);
  if (now === undefined) return answersSignals(pid);
  return now.alive && (!start || isSameStart(now.startTime, start));
}

/**
 * Whether a process with this pid exists, tested with signal 0. EPERM means that the process exists but belongs to
 * another user.
 */
function answersSignals(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/**
 * Sends the signal unless the process has ended or its start time shows that the pid has been reused. Returns true if
 * the signal was sent.
 */
export function signalExactly(pid: number, startTime: string, signal: NodeJS.Signals): boolean {
  if (!isRunning({ pid, start: startTime })) return false;
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

function readFromProc(pid: number): ProcessInfo | undefined {
  try {
    const stat = parseStat(readFileSync(`/proc/${pid}/stat`, "utf8"));
    if (stat === undefined) return undefined;
    return { pid, ...stat, startTime: `${stat.startTime}@${readBootId()}`, command: commandLine(pid) };
  } catch {
    return undefined;
  }
}

/**
 * Parses the content of `/proc/<pid>/stat`. The process's name is in parentheses and may contain any characters, so
 * fields are counted from the last ')'. See proc(5).
 */
export function parseStat(line: string): Pick<ProcessInfo, "parentPid" | "startTime" | "alive" | "name"> | undefined {
  const open = line.indexOf("(");
  const close = line.lastIndexOf(")");
  if (open < 0 || close < open) return undefined;
  const fields = line.slice(close + 2).split(" ");
  const [state, parent] = fields;
  const startTime = fields[19];
  if (state === undefined || parent === undefined || startTime === undefined) return undefined;
  return { name: line.slice(open + 1, close), parentPid: Number(parent), startTime, alive: !/^[ZXx]/.test(state) };
}

/**
 * Returns the kernel's boot id, which becomes part of a process's `startTime`. Linux counts start times in clock ticks
 * since the boot. Without the boot id, two processes from different boots could therefore have the same pid and start
 * time.
 */
function readBootId(): string {
  try {
    bootId ??= readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  } catch {
    bootId = "";
  }
  return bootId;
}

function commandLine(pid: number): string {
  try {
    const raw = readFileSync(`/proc/${pid}/cmdline`, "utf8");
    return raw.replace(/\0+$/, "").replaceAll("\0", " ").slice(0, 4_096);
  } catch {
    return "";
  }
}

/**
 * `ps` prints the start time in the local time zone, and on macOS in the user's language. These settings make the
 * output the same in every shell and time zone.
 */
const PS_ENVIRONMENT = { TZ: "UTC", LC_ALL: "C" };

export function readFromPs(pid: number): ProcessInfo | undefined {
  try {
    const args = ["-o", "ppid=,state=,lstart=,command=", "-p", String(pid)];
    const out = execFileSync("ps", args, {
      encoding: "utf8",
      timeout: 2_000,
      stdio: ["ignore", "pipe", "ignore"],
      env: { ...process.env, ...PS_ENVIRONMENT },
    });
    return parsePs(pid, out);
  } catch {
    return undefined;
  }
}

/**
 * Parses a line of output from `ps`. The start time (`lstart`) has five words in every locale, as in "Fri Nov 20
 * 13:31:00 2026".
 */
export function parsePs(pid: number, line: string): ProcessInfo | undefined {
  const match = /^(\d+)\s+(\S+)\s+(\S+\s+\S+\s+\S+\s+\S+\s+\S+)\s+(.*)$/s.exec(line.trim());
  if (match === null) return undefined;
  const [, parent, state, startTime, command] = match as unknown as [string, string, string, string, string];
  const first = command.split(" ")[0] ?? "";
  return {
    pid,
    parentPid: Number(parent),
    startTime,
    alive: !state.startsWith("Z"),
    name: first.slice(first.lastIndexOf("/") + 1),
    command: command.slice(0, 4_096),
  };
}
