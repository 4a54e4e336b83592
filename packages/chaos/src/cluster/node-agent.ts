/**
 * The agent runs in a node's process. Through the agent, a chaos run reads the node's directory and counters, and sends
 * requests and messages as a user's program would. The agent also injects the faults that need code inside the process.
 * It is controlled over a local Unix socket (agent-server.ts).
 *
 * A node appends each test message to a file before acknowledging the message. Acknowledged messages thus survive a
 * SIGKILL and can be counted. While no chaos run is connected, the agent reports nothing and sends no traffic.
 */
import { Resolver } from "node:dns/promises";
import { fstatSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import type { DirectoryChange, MeshNode } from "@meshwork/node";
import { monotonicMs } from "../clock.js";
import type {
  AgentCall,
  AgentInput,
  AgentMessage,
  AgentOutput,
  Change,
  ConfirmedEvent,
  Listed,
  NoteOutcome,
} from "./agent-protocol.js";
import { EventTraffic } from "./event-traffic.js";
import { notesFileOf } from "./notes.js";
import { readProcessFigures } from "./process-figures.js";

/**
 * The agent collects reports for this long and sends them as a batch. Batching reduces the load when all 18 nodes of
 * the demo report the same change at once.
 */
const FLUSH_MS = 10;
const NOTE_TIMEOUT_MS = 3_000;
/** The most test messages that may wait for a reply at once. At this limit, the agent skips the next message. */
const MAX_NOTES_OPEN = 32;
const MAX_NOTE_BYTES = 128;
/**
 * The size limit of the file of received test messages, enough for half a million messages. On a running cluster, the
 * file is emptied before each fault.
 */
const MAX_FILE_BYTES = 16 << 20;
const BYTES_PER_NUMBER = 8;
const LEAK_INTERVAL_MS = 1_000;

type Work = { [K in AgentCall]: (input: AgentInput<K>) => Promise<AgentOutput<K>> | AgentOutput<K> };

export class NodeAgent {
  readonly #node: MeshNode;
  readonly #work: Work;
  #post: ((message: AgentMessage) => void) | undefined;
  #events: EventTraffic | undefined;
  #told = nothingTold();
  #flushTimer: NodeJS.Timeout | undefined;
  #notesTimer: NodeJS.Timeout | undefined;
  #noteTargets: ReadonlySet<string> | undefined;
  #notesOpen = 0;
  #notesSent = 0;
  /**
   * The node's directory and stats from the moment when blind mode began. Blind mode is a self-test of the chaos
   * checks: the agent keeps reporting this snapshot, so its node seems not to notice any fault.
   */
  #blindSnapshot: { readonly directory: readonly Listed[]; readonly stats: AgentOutput<"stats"> } | undefined;
  #burner: Worker | undefined;
  readonly #hoard: Buffer[] = [];

  /**
   * `directory` is a folder. In it, the agent writes a file that lists the test messages that the node has received
   * (see notes.ts).
   */
  constructor(node: MeshNode, directory: string) {
    this.#node = node;
    const log = openSync(join(directory, notesFileOf(node.id)), "a", 0o600);
    node.handle("chaos.echo", ({ body }) => ({ body }));
    node.handle("chaos.clock", () => ({ body: `${Date.now()}` }));
    node.handle("chaos.note", ({ body }) => {
      // Any member of the mesh can send test messages, so their size is limited.
      if (body.length > MAX_NOTE_BYTES || fstatSync(log).size > MAX_FILE_BYTES) throw new Error("no room for notes");
      // A full disk may accept only part of a line, and the message then counts as not received. Each line starts with
      // a newline, so that a partial line cannot corrupt the next one.
      const line = Buffer.from(`\n${Buffer.from(body).toString("utf8")}\n`);
      if (writeSync(log, line) < line.length) throw new Error("no room for notes");
      return undefined;
    });
    node.directory.onChange((change) => this.#noteChange(change));
    this.#work = this.#makeWork();
  }

  /** Starts to report to `post`: first the present entries of the directory, then every change. A previous receiver gets no more reports. */
  open(post: (message: AgentMessage) => void): void {
    this.shut();
    this.#post = post;
    for (const entry of this.#node.directory.entries()) this.#noteChange({ kind: "joined", entry, atMs: 0 });
  }

  /**
   * Called when the chaos run disconnects. Stops the test traffic and the thread that burns CPU. It also ends blind
   * mode, in which the agent hides all changes from the run.
   */
  shut(): void {
    clearInterval(this.#notesTimer);
    clearTimeout(this.#flushTimer);
    this.#flushTimer = undefined;
    this.#told = nothingTold();
    this.#events?.stop();
    this.#blindSnapshot = undefined;
    void this.#burner?.terminate();
    this.#burner = undefined;
    this.#post = undefined;
  }

  async answer(kind: AgentCall, input: unknown): Promise<unknown> {
    const work = this.#work[kind] as ((input: unknown) => unknown) | undefined;
    if (work === undefined) throw new Error(`no such call: ${kind}`);
    const value = await work(input);
    // Report the buffered directory changes first, so that the chaos run never gets an answer before the changes that
    // led to it.
    this.#flush();
    return value;
  }

  #makeWork(): Work {
    const node = this.#node;
    return {
      directory: () => this.#blindSnapshot?.directory ?? this.#listed(),
      stats: () => this.#blindSnapshot?.stats ?? node.stats(),
      echo: async ({ target, timeoutMs }) => {
        this.#refuseBlind();
        const startedAtMs = monotonicMs();
        const { path } = await node.request(target, "chaos.echo", "", { timeoutMs });
        const endedAtMs = monotonicMs();
        return { roundTripMs: endedAtMs - startedAtMs, endedAtMs, address: path?.address };
      },
      clockOf: async ({ target }) => {
        this.#refuseBlind();
        const reply = await node.request(target, "chaos.clock", "");
        return { aheadMs: Number(reply.text()) - Date.now(), endedAtMs: monotonicMs() };
      },
      notes: ({ intervalMs, among }) => {
        clearInterval(this.#notesTimer);
        this.#noteTargets = among === undefined ? undefined : new Set(among);
        this.#notesTimer = intervalMs > 0 ? setInterval(() => void this.#sendNote(), intervalMs) : undefined;
        return {};
      },
      resolve: async ({ host, timeoutMs }) => {
        const [address = ""] = await new Resolver({ timeout: timeoutMs, tries: 1 }).resolve4(host);
        return { address };
      },
      block: ({ forMs }) => {
        setImmediate(() => {
          const untilMs = monotonicMs() + forMs;
          while (monotonicMs() < untilMs);
        });
        return {};
      },
      burn: async ({ on }) => {
        // Replace `#burner` before waiting for the old thread to end, so that concurrent calls cannot lose track of a
        // thread.
        const before = this.#burner;
        this.#burner = on ? new Worker("for (;;);", { eval: true }) : undefined;
        await before?.terminate();
        return {};
      },
      hoard: async ({ bytes }) => {
        for (let taken = 0; taken < bytes; taken += 1 << 20) {
          // The buffer is filled with a value, so that the kernel really assigns the pages.
          this.#hoard.push(Buffer.alloc(1 << 20, 1));
          await sleep(1);
        }
        return {};
      },
      blind: ({ shut }) => {
        this.#blindSnapshot = shut ? { directory: this.#listed(), stats: node.stats() } : undefined;
        return {};
      },
      figures: ({ collect }) => {
        const { connections, sizes, activeViews } = node.stats();
        return { ...readProcessFigures(collect), connections, sizes, links: Object.values(activeViews).flat() };
      },
      append: ({ intervalMs, seed }) => {
        if (intervalMs === 0) this.#events?.stop();
        else this.#traffic().start(seed, intervalMs);
        return { dataDir: process.env.MESH_DATA_DIR ?? "" };
      },
      events: () => this.#traffic().readLog(),
      leak: ({ bytesPerHour }) => {
        const held: number[][] = [];
        const length = Math.round((bytesPerHour * LEAK_INTERVAL_MS) / 3_600_000 / BYTES_PER_NUMBER);
        setInterval(() => held.push(Array.from({ length }, () => Math.random())), LEAK_INTERVAL_MS).unref();
        return {};
      },
      failure: () => {
        const { failure } = node;
        return failure === undefined ? null : { code: failure.code };
      },
    };
  }

  #traffic(): EventTraffic {
    const life = this.#node.directory.resolve(this.#node.id).record.bootNonce;
    this.#events ??= new EventTraffic(this.#node, life, (number) => {
      this.#told.events.push({ life, number });
      this.#flushSoon();
    });
    return this.#events;
  }

  #refuseBlind(): void {
    if (this.#blindSnapshot !== undefined) throw Object.assign(new Error("blind"), { code: "MESH_E_AGENT" });
  }

  #listed(): Listed[] {
    return this.#node.directory.entries().map(({ id, mesh, suspectedSinceMs, record }) => {
      const { generation, addresses } = record;
      return { id, mesh, suspected: suspectedSinceMs !== undefined, generation, addresses };
    });
  }

  #noteChange(change: DirectoryChange): void {
    if (change.kind === "lagged" || this.#blindSnapshot !== undefined || this.#post === undefined) return;
    const { id, mesh, record } = change.entry;
    const { generation, addresses } = record;
    this.#told.changes.push({ kind: change.kind, id, mesh, generation, addresses, atMs: monotonicMs() });
    this.#flushSoon();
  }

  async #sendNote(): Promise<void> {
    const { id: own, mesh, directory } = this.#node;
    const members = directory
      .entries({ mesh })
      .filter(({ id }) => id !== own && (this.#noteTargets === undefined || this.#noteTargets.has(id)));
    const to = members[Math.floor(Math.random() * members.length)]?.id;
    if (to === undefined || this.#notesOpen >= MAX_NOTES_OPEN) return;
    const note = `${own.slice(0, 12)}-${process.pid}-${this.#notesSent++}`;
    this.#notesOpen += 1;
    const sentAtMs = monotonicMs();
    try {
      await this.#node.request(to, "chaos.note", note, { timeoutMs: NOTE_TIMEOUT_MS });
      this.#told.notes.push({ kind: "acknowledged", note, to, sentAtMs });
    } catch (error) {
      const code = (error as { code?: unknown }).code;
      const known = typeof code === "string" ? code : "unknown";
      this.#told.notes.push({ kind: "failed", to, code: known, sentAtMs });
    } finally {
      this.#notesOpen -= 1;
      this.#flushSoon();
    }
  }

  #flushSoon(): void {
    if (this.#post === undefined) this.#told = nothingTold();
    else this.#flushTimer ??= setTimeout(() => this.#flush(), FLUSH_MS);
  }

  #flush(): void {
    clearTimeout(this.#flushTimer);
    this.#flushTimer = undefined;
    const { changes, notes, events } = this.#told;
    if (changes.length + notes.length + events.length === 0) return;
    this.#post?.({ kind: "told", changes, notes, events });
    this.#told = nothingTold();
  }
}

const nothingTold = () => ({ changes: [] as Change[], notes: [] as NoteOutcome[], events: [] as ConfirmedEvent[] });
