/**
 * Finds this process's ancestors, up to the npm process that started it. This process installs and builds the project
 * before it runs a script such as `npm start`, and that takes a while. If npm is killed meanwhile, the script must not
 * start, because the user could no longer stop it. (Once `mesh up` runs, it watches its own ancestors.)
 *
 * A process is identified by pid and start time, because pids are reused. On Linux the start time is `<clock ticks
 * since boot>@<boot id>`, as in packages/telemetry/src/process/identity.ts. Zombies count as dead.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

const MAX_DEPTH = 8;

/** The ancestors from the parent up to and including npm. Empty if npm did not start this process. */
export function callersAbove(pid, read = readProcess) {
  const callers = [];
  let next = read(pid)?.parent ?? 0;
  while (next > 1 && callers.length < MAX_DEPTH) {
    const info = read(next);
    if (info === undefined) return [];
    callers.push(info);
    if (/^(npm|npx)\b/.test(info.name) || /[\\/](npm|npx)(-cli)?(\.c?js)?( |$)/.test(info.command)) return callers;
    next = info.parent;
  }
  return [];
}

export function firstGone(callers, read = readProcess) {
  return callers.find(({ pid, start }) => {
    const now = read(pid);
    return now === undefined || !now.alive || now.start !== start;
  });
}

export function readProcess(pid) {
  try {
    return process.platform === "linux" ? fromProc(pid) : fromPs(pid);
  } catch {
    return undefined;
  }
}

function fromProc(pid) {
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  // The process's name is in parentheses and may itself contain spaces and parentheses, so count the fields from the
  // last closing parenthesis.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return {
    pid,
    name: stat.slice(stat.indexOf("(") + 1, stat.lastIndexOf(")")),
    command: readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ").trim(),
    alive: !/^[ZX]/.test(fields[0]),
    parent: Number(fields[1]),
    start: `${fields[19]}@${readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim()}`,
  };
}

function fromPs(pid) {
  const args = ["-o", "ppid=,state=,lstart=,command=", "-p", String(pid)];
  // Fix the time zone and the locale, so that `ps` prints the same start time in every shell.
  const env = { ...process.env, TZ: "UTC", LC_ALL: "C" };
  const line = execFileSync("ps", args, { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"], env }).trim();
  const match = /^(\d+)\s+(\S+)\s+((?:\S+\s+){4}\S+)\s+(.*)$/s.exec(line);
  if (match === null) return undefined;
  const [, parent, state, start, command] = match;
  return {
    pid,
    name: command.split(" ")[0].split("/").at(-1),
    command,
    alive: !state.startsWith("Z"),
    parent: Number(parent),
    start,
  };
}
