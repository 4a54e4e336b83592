/**
 * Ends `mesh up` when a process above it dies: npm, the `sh -c` that npm runs, the bootstrap script or their callers. A
 * process is not told when its parent is killed, so the ancestors are polled. The watchdog covers the death of the
 * launcher itself.
 *
 * 1. Every ancestor is watched, from the launcher's parent upwards.
 * 2. The search stops at pid 1 and at the first shell that was not started by npm or npx. By convention, a shell leaves
 *    its background jobs running when it ends: `nohup npm start &` has to survive a logout.
 * 3. A shell that npm started is watched like any other ancestor.
 *
 * The list is made once, at the start. Each ancestor is identified by its pid and start time. A zombie counts as dead,
 * because its parent may never reap it. On Linux, a poll takes about 30 µs per ancestor.
 */
import { type ProcessInfo, readProcess } from "@meshwork/telemetry/process";

const SHELL = /^-?(sh|bash|dash|zsh|fish|ksh|mksh|ash|tcsh|csh|pwsh|nu|elvish|xonsh)$/;
const RUNNER_SCRIPT = /(^|\/)(npm|npx|pnpm|pnpx|yarn|yarnpkg)(-cli)?(\.[cm]?js)?$/;
const MAX_DEPTH = 64;
/**
 * The interval is shorter on Linux, where a poll only reads /proc. On other platforms a poll runs `ps`, which takes
 * several ms for each process.
 */
const POLL_MS = process.platform === "linux" ? 500 : 1_500;

/**
 * Calls `onGone` when one of the ancestor processes that `selectAncestors` has chosen exits. Returns a function that
 * stops the watching.
 */
export function watchAncestors(onGone: (ancestor: ProcessInfo) => void, pollMs = POLL_MS): () => void {
  const ancestors = selectAncestors(readChain(process.pid));
  const timer = setInterval(() => {
    const gone = ancestors.find((known) => !isAlive(known));
    if (gone === undefined) return;
    clearInterval(timer);
    onGone(gone);
  }, pollMs);
  timer.unref();
  return () => clearInterval(timer);
}

/** Returns the ancestors of `pid` up to pid 1, starting with its parent, as far as they can be read. */
function readChain(pid: number): ProcessInfo[] {
  const chain: ProcessInfo[] = [];
  let next = readProcess(pid)?.parentPid ?? 0;
  while (next > 0 && chain.length < MAX_DEPTH) {
    const info = readProcess(next);
    if (info === undefined) break;
    chain.push(info);
    next = info.parentPid;
  }
  return chain;
}

/**
 * Selects the ancestor processes whose exit should stop the launcher. `chain` lists all ancestors, starting with the
 * launcher's parent. The selection ends before pid 1, or before the first shell that was not started by a script runner
 * such as npm.
 */
export function selectAncestors(chain: readonly ProcessInfo[]): ProcessInfo[] {
  const selected: ProcessInfo[] = [];
  for (const [index, info] of chain.entries()) {
    if (info.pid === 1) break;
    const above = chain[index + 1];
    if (isShell(info) && !(above !== undefined && isRunner(above))) break;
    selected.push(info);
  }
  return selected;
}

function isShell(info: ProcessInfo): boolean {
  return SHELL.test(info.name) || (info.name === "busybox" && /\bsh\b/.test(info.command));
}

/**
 * Whether the process is a script runner such as npm. npm and npx replace their command line with a title such as "npm
 * start". Until they do, the command line is `node …/npm-cli.js start`.
 */
function isRunner(info: ProcessInfo): boolean {
  if (/^(npm|npx|pnpm|yarn)\b/.test(info.name)) return true;
  const [first = "", second = ""] = info.command.split(" ");
  return RUNNER_SCRIPT.test(first) || (/(^|\/)node(js)?$/.test(first) && RUNNER_SCRIPT.test(second));
}

function isAlive(known: ProcessInfo): boolean {
  const now = readProcess(known.pid);
  return now?.alive === true && now.startTime === known.startTime;
}
