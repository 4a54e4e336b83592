/**
 * Checks, folds and summarises a V8 CPU profile (`.cpuprofile`). The file uses no Node.js API, because the dashboard runs it in the browser.
 *
 * How time is counted:
 * - A sample counts for the time until the next one, and the last sample until the end of
 *   the profile. This is wall time, so a thread that waits for a core counts as busy.
 * - `(idle)` is the event loop's poll: waiting for events, and the native code that handles them.
 * - `(program)` is other native code of the main thread that JavaScript did not call.
 * - `(garbage collector)` is the main thread's garbage collection. A profile contains no other threads.
 * - Frames below a function of node:inspector or below `readProfileCounters` (profiler.ts) are the profiler's own work, and are counted separately.
 */
import type { CallFrame, CpuProfile, ProfileNode } from "../api/profile-types.js";

export type { CpuProfile } from "../api/profile-types.js";

/** Limits for a profile from another process. `profileFault` rejects a profile that exceeds them. */
export const CPU_PROFILE_LIMITS = {
  nodes: 20_000,
  samples: 100_000,
  textChars: 2_048,
  /** V8 records at most 255 frames of a stack. */
  depth: 256,
  /** The maximum length of the output of `foldStacks`, which drops the stacks with the least time first. */
  foldedChars: 16_000_000,
} as const;

export interface FunctionShare {
  readonly name: string;
  /** `file:line` with a shortened path. Empty for V8's pseudo functions such as `(program)`. */
  readonly location: string;
  readonly selfMs: number;
  /** The time in the function and its callees. Recursive calls count once. */
  readonly totalMs: number;
}

export interface ProfileSummary {
  readonly durationMs: number;
  readonly samples: number;
  /**
   * The time in functions of the program, its libraries and Node.js, including the native functions that they call. The
   * profiler's own functions are not counted.
   */
  readonly jsMs: number;
  readonly gcMs: number;
  /**
   * The time that the profiler itself spent on starting, on stopping, and on reading the statistics of the node and its
   * threads.
   */
  readonly profilerMs: number;
  readonly programMs: number;
  readonly idleMs: number;
  /**
   * The functions, sorted by self time, highest first. V8's pseudo functions, such as `(idle)`, are left out, because
   * they have their own fields above.
   */
  readonly functions: readonly FunctionShare[];
}

const PSEUDO = { idle: "(idle)", program: "(program)", gc: "(garbage collector)", root: "(root)" } as const;
const COUNTER_READING = "readProfileCounters";
const PSEUDO_NAMES: ReadonlySet<string> = new Set(Object.values(PSEUDO));

const QUIET_MAX_MS = 20_000;

/**
 * Returns how long a whole `mesh.profile` call takes. Before it samples for `durationMs`, the node measures its normal
 * load for an equally long time, but for 20 s at most.
 */
export function profileTakesMs(durationMs: number): number {
  return Math.min(durationMs, QUIET_MAX_MS) + durationMs;
}

/** Returns what is wrong with a profile, or undefined if it is valid. */
export function profileFault(value: unknown): string | undefined {
  if (!isObject(value)) return "it is not an object";
  const { nodes, samples, timeDeltas, startTime, endTime } = value;
  if (!Array.isArray(nodes) || nodes.length === 0 || nodes.length > CPU_PROFILE_LIMITS.nodes)
    return `nodes is not a list of 1 to ${CPU_PROFILE_LIMITS.nodes} call sites`;
  if (!Array.isArray(samples) || samples.length > CPU_PROFILE_LIMITS.samples || !samples.every(isCount))
    return `samples is not a list of at most ${CPU_PROFILE_LIMITS.samples} numbers`;
  if (!Array.isArray(timeDeltas) || timeDeltas.length !== samples.length || !timeDeltas.every(Number.isFinite))
    return "timeDeltas does not have one number for each sample";
  if (!Number.isFinite(startTime) || !Number.isFinite(endTime)) return "startTime or endTime is missing";
  return nodes.every(isNode) ? undefined : "a call site is invalid";
}

/**
 * Returns the stacks in the format of flame-graph tools. Each stack is one line, `outer;inner <µs>`, and the stack with
 * the most time comes first. Idle time and the profiler's own work are left out.
 */
export function foldStacks(profile: CpuProfile): string {
  const sites = walk(profile);
  const selfUs = selfTimes(profile);
  const busy = sites
    .map((site) => ({ site, us: selfUs.get(site.node.id) ?? 0 }))
    .filter(({ site, us }) => us > 0 && !site.profiler && site.node.callFrame.functionName !== PSEUDO.idle)
    .sort((a, b) => b.us - a.us);
  const stacks = new Map<string, number>();
  let chars = 0;
  for (const { site, us } of busy) {
    const stack = stackOf(site);
    chars += stack.length;
    if (chars > CPU_PROFILE_LIMITS.foldedChars) break;
    stacks.set(stack, (stacks.get(stack) ?? 0) + us);
  }
  return [...stacks]
    .sort(([a, usA], [b, usB]) => usB - usA || (a < b ? -1 : 1))
    .map(([stack, us]) => `${stack} ${Math.round(us)}\n`)
    .join("");
}

export function summarise(profile: CpuProfile, maxFunctions = 20): ProfileSummary {
  const sites = walk(profile);
  const selfUs = selfTimes(profile);
  const pseudoUs = new Map<string, number>();
  let jsUs = 0;
  let profilerUs = 0;
  for (const { node, profiler } of sites) {
    const us = selfUs.get(node.id) ?? 0;
    const name = node.callFrame.functionName;
    if (profiler) profilerUs += us;
    else if (PSEUDO_NAMES.has(name)) pseudoUs.set(name, (pseudoUs.get(name) ?? 0) + us);
    else jsUs += us;
  }
  const pseudoMs = (name: string) => (pseudoUs.get(name) ?? 0) / 1_000;
  return {
    durationMs: Math.max(0, profile.endTime - profile.startTime) / 1_000,
    samples: profile.samples.length,
    jsMs: jsUs / 1_000,
    gcMs: pseudoMs(PSEUDO.gc),
    profilerMs: profilerUs / 1_000,
    programMs: pseudoMs(PSEUDO.program),
    idleMs: pseudoMs(PSEUDO.idle),
    functions: functionShares(
      sites.filter(({ profiler }) => !profiler),
      selfUs,
    )
      .filter(({ name }) => !PSEUDO_NAMES.has(name))
      .sort((a, b) => b.selfMs - a.selfMs || b.totalMs - a.totalMs)
      .slice(0, maxFunctions),
  };
}

/**
 * Returns the fraction of a process's CPU time that a profile does not show. That time is spent in the main thread's
 * native code and system calls, and in all other threads. The total CPU time is taken from `quiet`, a period before the
 * profile, because sampling itself uses more CPU than an idle node does. This assumes that the load was the same in
 * both periods. Returns null if the process used no CPU.
 */
export function unseenCpuShare(
  quiet: { readonly cpuMs: number; readonly durationMs: number },
  { jsMs, gcMs, durationMs }: { readonly jsMs: number; readonly gcMs: number; readonly durationMs: number },
): number | null {
  if (quiet.cpuMs <= 0 || quiet.durationMs <= 0 || durationMs <= 0) return null;
  const cpuCores = quiet.cpuMs / quiet.durationMs;
  const seenCores = (jsMs + gcMs) / durationMs;
  // Clamp the result to the range from 0 to 1, because `seenCores` can exceed `cpuCores`. `seenCores` comes from the
  // profiler's samples, which also count the time during which the main thread waited for a free core.
  return Math.min(1, Math.max(0, 1 - seenCores / cpuCores));
}

function functionShares(sites: readonly Site[], selfUs: ReadonlyMap<number, number>): FunctionShare[] {
  const totalUs = new Map(sites.map((site) => [site, selfUs.get(site.node.id) ?? 0]));
  for (const site of [...sites].reverse()) {
    const { parent } = site;
    if (parent !== undefined) totalUs.set(parent, (totalUs.get(parent) ?? 0) + (totalUs.get(site) ?? 0));
  }
  const byFunction = new Map<string, { name: string; location: string; selfMs: number; totalMs: number }>();
  const callers: string[] = [];
  for (const site of sites) {
    const frame = site.node.callFrame;
    const key = `${frame.functionName}\n${frame.url}\n${frame.lineNumber}:${frame.columnNumber}`;
    callers.length = site.depth;
    const share = byFunction.get(key) ?? { name: nameOf(frame), location: locationOf(frame), selfMs: 0, totalMs: 0 };
    share.selfMs += (selfUs.get(site.node.id) ?? 0) / 1_000;
    if (!callers.includes(key)) share.totalMs += (totalUs.get(site) ?? 0) / 1_000;
    byFunction.set(key, share);
    callers.push(key);
  }
  return [...byFunction.values()];
}

function selfTimes({ samples, timeDeltas, startTime, endTime }: CpuProfile): Map<number, number> {
  const selfUs = new Map<number, number>();
  const beforeLastUs = timeDeltas.reduce((sum, delta) => sum + delta, 0);
  for (const [index, id] of samples.entries()) {
    // A delta can be negative, because V8 sometimes records two samples in the wrong order. It is added anyway, since
    // the preceding delta is too large by the same amount.
    const us = timeDeltas[index + 1] ?? Math.max(0, endTime - startTime - beforeLastUs);
    selfUs.set(id, (selfUs.get(id) ?? 0) + us);
  }
  return selfUs;
}

/** A call site with its callers. Functions called by the root have depth 0. */
interface Site {
  readonly node: ProfileNode;
  readonly parent: Site | undefined;
  readonly depth: number;
  readonly profiler: boolean;
}

/**
 * Returns all call sites below the root of the profile's call tree, each caller before its callees. The walk skips call
 * sites that it has already visited, because a profile from a peer may contain cycles.
 */
function walk(profile: CpuProfile): Site[] {
  const byId = new Map(profile.nodes.map((node) => [node.id, node]));
  const root = profile.nodes[0];
  const entered = new Set<number>(root === undefined ? [] : [root.id]);
  const sites: Site[] = [];
  const waiting: { readonly id: number; readonly parent: Site | undefined }[] = [];
  const wait = (node: ProfileNode | undefined, parent: Site | undefined) => {
    for (const id of [...(node?.children ?? [])].reverse()) waiting.push({ id, parent });
  };
  wait(root, undefined);
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const { id, parent } = next;
    const node = byId.get(id);
    const depth = parent === undefined ? 0 : parent.depth + 1;
    if (node === undefined || entered.has(id) || depth >= CPU_PROFILE_LIMITS.depth) continue;
    entered.add(id);
    const { functionName, url } = node.callFrame;
    const profiler = parent?.profiler === true || url.startsWith("node:inspector") || functionName === COUNTER_READING;
    const site = { node, parent, depth, profiler };
    sites.push(site);
    wait(node, site);
  }
  return sites;
}

function stackOf(site: Site): string {
  const frames: string[] = [];
  for (let at: Site | undefined = site; at !== undefined; at = at.parent) frames.push(labelOf(at.node.callFrame));
  return frames.reverse().join(";");
}

function labelOf(frame: CallFrame): string {
  // Replace semicolons and line breaks, because the folded format uses them to separate frames and stacks.
  return `${nameOf(frame)} ${locationOf(frame)}`.trimEnd().replace(/[;\r\n]/g, ":");
}

/**
 * The classes of the native library. V8 labels every native call with one of these names, regardless of what was
 * called.
 */
const NATIVE_CLASSES = ["Native", "SigningKey", "VerifyingKey"];

/**
 * Returns the name under which a function is shown. A function with neither a name nor a script is native code, such as
 * the QUIC library.
 */
function nameOf({ functionName, url }: CallFrame): string {
  if (url === "" && NATIVE_CLASSES.includes(functionName)) return "(native)";
  if (functionName !== "") return functionName;
  return url === "" ? "(native)" : "(anonymous)";
}

/**
 * Returns `file:line` with a shortened path, so that a profile reveals no home directory. The path starts at the last
 * `node_modules/` if there is one, and otherwise has only its last two segments.
 */
function locationOf({ url, lineNumber }: CallFrame): string {
  if (url === "") return "";
  const inModules = url.lastIndexOf("node_modules/");
  const short = inModules >= 0 ? url.slice(inModules) : url.split("/").slice(-2).join("/");
  const file = url.startsWith("node:") ? url : short;
  return lineNumber < 0 ? file : `${file}:${lineNumber + 1}`;
}

function isNode(value: unknown): value is ProfileNode {
  if (!isObject(value) || !isCount(value.id) || !isCount(value.hitCount) || !isObject(value.callFrame)) return false;
  const { functionName: name, scriptId, url, lineNumber, columnNumber } = value.callFrame;
  return (
    isText(name) &&
    isText(scriptId) &&
    isText(url) &&
    Number.isInteger(lineNumber) &&
    Number.isInteger(columnNumber) &&
    Array.isArray(value.children) &&
    value.children.length <= CPU_PROFILE_LIMITS.nodes &&
    value.children.every(isCount)
  );
}

export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null;
export const isCount = (value: unknown): value is number => Number.isInteger(value) && (value as number) >= 0;
const isText = (value: unknown): value is string =>
  typeof value === "string" && value.length <= CPU_PROFILE_LIMITS.textChars;
