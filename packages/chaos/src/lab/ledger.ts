/**
 * A ledger lists the system resources of a lab: namespaces, processes, mounts, control groups and directories. Each
 * entry is written before its resource is created, so that `removeLab` can clean up after a crash. The ledger is a file
 * under the system's temporary directory, and is deleted after all its resources.
 *
 * Cleanup removes only resources whose names have the lab's prefix. A damaged or forged file therefore cannot cause
 * anything else to be deleted.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isRunning, isSameProcess, readStartTime } from "@meshwork/telemetry/process";

export interface ProcessMark {
  readonly pid: number;
  readonly startTime: string;
}

export interface LedgerEntries {
  namespaces: string[];
  processes: ProcessMark[];
  mounts: string[];
  controlGroups: string[];
  directories: string[];
}

export interface LedgerState extends LedgerEntries {
  readonly id: string;
  readonly createdAt: string;
  /** The process that owns the lab. Absent for a lab of `mesh lab up`, which outlives the command that created it. */
  readonly owner?: ProcessMark;
  /**
   * True if a `mesh up --lab` cluster runs in this lab. Such a lab ends with its cluster, and `mesh chaos stop` does
   * not remove it.
   */
  cluster?: boolean;
}

const ID = /^[0-9a-f]{4}$/;
/**
 * The maximum number of processes that a lab's ledger file lists. For comparison, a lab of 200 hosts with one restart
 * each makes 400 entries.
 */
const MAX_PROCESSES = 20_000;

function ledgersDir(): string {
  return join(tmpdir(), "meshwork-labs");
}

/**
 * Returns the prefix of the names of all resources of a lab. Cleanup never removes a resource whose name lacks this
 * prefix.
 */
export function labPrefix(id: string): string {
  return `mwl${id}`;
}

export class Ledger {
  readonly state: LedgerState;
  readonly #path: string;

  constructor(id: string, owned: boolean) {
    const startTime = readStartTime(process.pid);
    this.state = {
      id,
      createdAt: new Date().toISOString(),
      ...(owned && startTime !== undefined ? { owner: { pid: process.pid, startTime } } : {}),
      namespaces: [],
      processes: [],
      mounts: [],
      controlGroups: [],
      directories: [],
    };
    mkdirSync(ledgersDir(), { recursive: true, mode: 0o700 });
    this.#path = ledgerPath(id);
    this.#write();
  }

  add(kind: Exclude<keyof LedgerEntries, "processes">, name: string): void {
    this.state[kind].push(name);
    this.#write();
  }

  markCluster(): void {
    this.state.cluster = true;
    this.#write();
  }

  /**
   * Records a process of the lab, so that the lab's cleanup can kill it. This is possible only after the process has
   * started, because its pid is not known earlier. If the parent crashes before this call, no process is left behind,
   * because the child dies with its parent (pdeathsig).
   */
  addProcess(pid: number): void {
    const startTime = readStartTime(pid);
    if (startTime === undefined) return;
    if (this.state.processes.length >= MAX_PROCESSES / 2) {
      this.state.processes = this.state.processes.filter((mark) => isSameProcess(mark.pid, mark.startTime));
    }
    this.state.processes.push({ pid, startTime });
    this.#write();
  }

  #write(): void {
    const temporary = `${this.#path}.${process.pid}`;
    writeFileSync(temporary, `${JSON.stringify(this.state)}\n`, { mode: 0o600 });
    renameSync(temporary, this.#path);
  }
}

function ledgerPath(id: string): string {
  return join(ledgersDir(), `${id}.json`);
}

/** Lists every lab on this machine. If a file cannot be parsed, only the lab's id is known. */
export function readLedgers(): LedgerState[] {
  let names: string[];
  try {
    names = readdirSync(ledgersDir());
  } catch {
    return [];
  }
  return names
    .filter((name) => name.endsWith(".json") && ID.test(name.slice(0, -5)))
    .map((name) => parseLedger(name.slice(0, -5), readFileSync(join(ledgersDir(), name), "utf8")));
}

export function parseLedger(id: string, text: string): LedgerState {
  let raw: Record<string, unknown> = {};
  try {
    raw = JSON.parse(text) as Record<string, unknown>;
  } catch {
    // Treat an unreadable file as empty; a full disk may have truncated it. `removeLab` still finds the lab's
    // namespaces by their prefix.
  }
  const prefix = labPrefix(id);
  const names = (value: unknown, fits: (name: string) => boolean) =>
    (Array.isArray(value) ? value : []).filter((name): name is string => typeof name === "string" && fits(name));
  const inLab = (name: string) =>
    !name.split("/").includes("..") && name.split("/").some((part) => part.startsWith(prefix));
  const marks = (Array.isArray(raw.processes) ? raw.processes : []).slice(0, MAX_PROCESSES).filter(isMark);
  return {
    id,
    createdAt: typeof raw.createdAt === "string" ? raw.createdAt : "",
    ...(isMark(raw.owner) ? { owner: raw.owner } : {}),
    ...(raw.cluster === true ? { cluster: true } : {}),
    namespaces: names(raw.namespaces, (name) => name.startsWith(prefix) && !name.includes("/")),
    // Never list pid 1 among the processes to kill. `isMark`, which has validated these entries, lets pid 1 through. It
    // has to, because it also validates the process that created the lab, and in a container that process can have pid
    // 1.
    processes: marks.filter(({ pid }) => pid > 1),
    mounts: names(raw.mounts, inLab),
    controlGroups: names(raw.controlGroups, (name) => name.startsWith("/sys/fs/cgroup/") && inLab(name)),
    directories: names(raw.directories, inLab),
  };
}

function isMark(value: unknown): value is ProcessMark {
  const mark = value as Partial<ProcessMark> | null;
  return (
    typeof mark === "object" &&
    mark !== null &&
    Number.isSafeInteger(mark.pid) &&
    (mark.pid ?? 0) > 0 &&
    typeof mark.startTime === "string"
  );
}

export function isOwned({ owner }: LedgerState): boolean {
  return owner !== undefined && isRunning({ pid: owner.pid, start: owner.startTime });
}

/** Whether the lab's owner died without removing it. */
export function isLeftOver(state: LedgerState): boolean {
  return state.owner !== undefined && !isOwned(state);
}

export function removeLedger(id: string): void {
  rmSync(ledgerPath(id), { force: true });
}
