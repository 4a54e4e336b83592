/**
 * Runs a Rust or TypeScript gossip peer as a child process, reads its events and sends it commands. If a test waits for
 * an event in vain, the error lists the peer's last 12 events.
 *
 * Each peer belongs to the test that started it, and `stopAll` in `afterEach` ends all remaining peers. A peer also
 * exits if its parent process dies.
 */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { killOnExit } from "../kit/leftovers.mjs";
import { linesOf } from "../kit/processes.mjs";
import { HANG_LIMIT_MS } from "../kit/wait.mjs";

export type PeerEvent = { readonly event: string } & Readonly<Record<string, any>>;
export type PeerKind = "rust" | "ts";

/** Identifies another participant in the gossip, which is either a `PeerProcess` or a real meshwork node. */
interface Other {
  readonly id: string;
  readonly name: string;
}

export interface PeerOptions {
  readonly topic: string;
  readonly bootstrap?: readonly { readonly seed: string }[];
  /** The peer's secret key, as 64 hex digits. */
  readonly secret?: string;
  readonly shuffleMs?: number;
  /** For Rust peers only: the URL of a pkarr server, and `<domain>@<ip:port>` of a DNS server. */
  readonly pkarr?: string;
  readonly dns?: string;
  readonly mdns?: "yes";
  /** For Rust peers only: URL of the relay through which all their traffic passes. */
  readonly relay?: string;
  /** This option and all that follow are for TypeScript peers only. */
  readonly idleMs?: number;
  readonly joinRetryMs?: number;
  /**
   * These options inject faults, to check that the tests notice them. Each names a kind of message. `swallow` drops
   * messages of that kind, and `garble` corrupts them.
   */
  readonly swallow?: string;
  readonly garble?: string;
}
const RUST_TAKES = ["topic", "bootstrap", "secret", "shuffleMs", "pkarr", "dns", "mdns", "relay"];

export interface PeerReport {
  readonly foreign: Record<"sent" | "received", Record<string, number>>;
  readonly own: Record<"sent" | "received", Record<string, number>>;
  readonly violations: readonly string[];
  readonly neighbors: readonly string[];
  readonly peers: readonly { id: string; alpn: string; connections: number }[];
  readonly sizes: Record<string, number>;
  readonly closed: Record<string, number>;
  readonly droppedFrames: number;
}

const running = new Set<PeerProcess>();

export class PeerProcess {
  readonly kind: PeerKind;
  readonly child: ChildProcessWithoutNullStreams;
  /** All events since the start. A test's peer lives only for seconds, so they need no limit. */
  readonly events: PeerEvent[] = [];
  readonly exited: Promise<unknown>;
  id = "";
  seed = "";
  readonly #waiting = new Set<() => void>();
  readonly #errors: string[];
  #ended = false;

  constructor(kind: PeerKind, command: string, args: readonly string[]) {
    this.kind = kind;
    const log = process.env.MESH_INTEROP_RUST_LOG ?? "off";
    this.child = spawn(command, args, { env: { ...process.env, RUST_BACKTRACE: "0", RUST_LOG: log } });
    killOnExit(this.child);
    running.add(this);
    this.child.stdin.on("error", () => {}); // Ignore commands to a peer that has just ended.
    this.#errors = linesOf(this.child.stderr);
    this.exited = new Promise((resolve) => this.child.once("exit", resolve));
    void this.exited.then(() => {
      running.delete(this);
      this.#ended = true;
      for (const look of this.#waiting) look();
    });
    createInterface({ input: this.child.stdout }).on("line", (line) => {
      this.events.push(JSON.parse(line) as PeerEvent);
      for (const look of this.#waiting) look();
    });
  }

  get name(): string {
    return `${this.kind} ${this.id.slice(0, 6)}`;
  }

  command(line: string): void {
    this.child.stdin.write(`${line}\n`);
  }

  /** Resolves with the first event from index `since` for which `wanted` returns true. */
  waitFor(what: string, wanted: (event: PeerEvent) => boolean, since = 0): Promise<PeerEvent> {
    return this.until(what, () => this.events.slice(since).find(wanted));
  }

  /** Calls `look` now and whenever this peer reports an event. Resolves with the first result that is not undefined. */
  async until<T>(what: string, look: () => T | undefined, timeoutMs = HANG_LIMIT_MS): Promise<T> {
    const deadlineMs = performance.now() + timeoutMs;
    for (;;) {
      const found = look();
      if (found !== undefined) return found;
      const leftMs = deadlineMs - performance.now();
      if (this.#ended || leftMs <= 0) {
        const last = this.events.slice(-12).map((event) => JSON.stringify(event).slice(0, 160));
        const why = this.#ended ? "the process has ended" : `not within ${timeoutMs} ms`;
        throw new Error([`${this.name}: ${what}: ${why}; its last events:`, ...last, ...this.#errors].join("\n  "));
      }
      await new Promise<void>((resolve) => {
        const again = () => {
          clearTimeout(timer);
          this.#waiting.delete(again);
          resolve();
        };
        const timer = setTimeout(again, leftMs);
        this.#waiting.add(again);
      });
    }
  }

  /** The peer's current neighbours, computed from the `neighbor-up` and `neighbor-down` events that it has reported. */
  get neighbors(): Set<string> {
    const neighbors = new Set<string>();
    for (const event of this.events) {
      if (event.event === "neighbor-up") neighbors.add(event.peer);
      else if (event.event === "neighbor-down") neighbors.delete(event.peer);
    }
    return neighbors;
  }

  get received(): PeerEvent[] {
    return this.events.filter((event) => event.event === "received");
  }

  async report(): Promise<PeerReport> {
    const since = this.events.length;
    this.command("report");
    return (await this.waitFor("report", ({ event }) => event === "report", since)) as never;
  }

  async quit(): Promise<void> {
    this.command("quit");
    await this.exited;
  }

  async kill(): Promise<void> {
    this.child.kill("SIGKILL");
    await this.exited;
  }
}

/**
 * Starts a peer, and resolves when the peer listens. The peer then joins the gossip swarm in the background.
 * `namespace` is the network namespace in which it runs.
 */
export async function startPeer(kind: PeerKind, options: PeerOptions, namespace?: string): Promise<PeerProcess> {
  const args = Object.entries(options).flatMap(([name, value]) => {
    if (kind === "rust" && !RUST_TAKES.includes(name)) return [];
    const flag = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    const values = name === "bootstrap" ? (options.bootstrap ?? []).map(({ seed }) => seed) : [String(value)];
    return values.flatMap((each) => [flag, each]);
  });
  const program = kind === "rust" ? [rustBinary("peer")] : [process.execPath, join(import.meta.dirname, "ts-peer.mjs")];
  const inNamespace = namespace === undefined ? [] : ["ip", "netns", "exec", namespace];
  const [command = "", ...rest] = [...inNamespace, ...program, ...args];
  const peer = new PeerProcess(kind, command, rest);
  const { id, address } = await peer.waitFor("ready", ({ event }) => event === "ready");
  return Object.assign(peer, { id, seed: `${id}@${address}` });
}

export function rustBinary(name: "peer" | "vectors"): string {
  const directory = process.env.MESH_INTEROP_BIN;
  if (directory === undefined) throw new Error("MESH_INTEROP_BIN is not set: run this by `npm run test:interop`");
  return join(directory, name);
}

/** Kills all running peers. Call it in `afterEach`. */
export async function stopAll(): Promise<void> {
  await Promise.all([...running].map((peer) => peer.kill()));
}

/** Resolves when `other` is a neighbour of `peer`. */
export function untilNeighbor(peer: PeerProcess, other: Other, timeoutMs?: number): Promise<true> {
  return peer.until(`neighbour ${other.name}`, () => peer.neighbors.has(other.id) || undefined, timeoutMs);
}

/** Resolves when all these peers are neighbours of each other. */
export async function untilAllNeighbors(...peers: readonly PeerProcess[]): Promise<void> {
  await Promise.all(
    peers.flatMap((peer) => peers.filter((other) => other !== peer).map((other) => untilNeighbor(peer, other))),
  );
}

export function untilNotNeighbor(peer: PeerProcess, other: Other, timeoutMs?: number): Promise<true> {
  return peer.until(`no neighbour ${other.name}`, () => !peer.neighbors.has(other.id) || undefined, timeoutMs);
}

export const newTopic = () => randomBytes(32).toString("hex");
export const hex = (text: string) => Buffer.from(text).toString("hex");

/** Resolves when `peer` has received this content. */
export function untilReceived(peer: PeerProcess, content: string, timeoutMs?: number): Promise<PeerEvent> {
  const isIt = (event: PeerEvent) => event.content === content;
  return peer.until(`content ${content.slice(0, 40)}`, () => peer.received.find(isIt), timeoutMs);
}

/** Broadcasts from `peer`. Resolves when all others have received the content. */
export async function broadcastAndWait(
  peer: PeerProcess,
  content: string,
  others: readonly PeerProcess[],
): Promise<void> {
  peer.command(`broadcast ${content}`);
  await Promise.all(others.filter((other) => other !== peer).map((other) => untilReceived(other, content)));
}
