/**
 * A machine of the simulation. It has disks and a process. For each topic, the process has a log and a replicator,
 * which exchanges the topic's events with other nodes.
 */

import { MeshError } from "@meshwork/base";
import {
  type Batch,
  type Disk,
  type EventName,
  eventsOf,
  Incarnations,
  isDiskFault,
  isSigned,
  Log,
  type LogOptions,
  Position,
  positionFromText,
} from "@meshwork/log";
import type { VirtualClock } from "@meshwork/log/testing";
import { diskOf, type Life, type SimulatedDisk, testSign, testVerify } from "@meshwork/log/testing";
import type { Random } from "@meshwork/protocol/testing";
import type { Invariant } from "@meshwork/replicator";
import {
  type CoreEvent,
  type Decision,
  type Keeper,
  type Network,
  type Receiver,
  Replicator,
  TopicServer,
} from "@meshwork/replicator";
import { DiskPromises } from "./disk-promises.js";
import { valueIn } from "./event-value.js";

const START_MS = 1_700_000_000_000;
const KEEPER_FILE_BYTES = 3_000;
const WRITER_FILE_BYTES = 1_000;
/** A simulated machine writes seldom, so it begins to write zeros much sooner than a node does. */
const ZEROS_AFTER_WRITES = 2;
const WRITER_BYTES = 5_000;
/** The time that a keeper takes for each batch from a linked mesh, because it rate-limits such batches. */
const GUEST_MS = 20;

export type Role = "keeper" | "writer" | "reader";

export interface Running {
  readonly log: Log;
  readonly replicator: Replicator;
  readonly server: TopicServer;
}

/** The disks of a machine, by topic. */
export type Disks = ReadonlyMap<string, SimulatedDisk>;

/** A reader's position and the values that it has read from one topic. The program always stores both together. */
export interface Saved {
  readonly position: string;
  readonly values: readonly string[];
}

export interface MachineOptions {
  /** The node's id, followed by a suffix if the machine is a clone. */
  readonly address: string;
  readonly id: string;
  readonly role: Role;
  /**
   * True if the machine is in a linked mesh rather than in the keepers' mesh. It then gets no member list that names
   * the keepers, and has to search for them.
   */
  readonly isRemote: boolean;
  /** The size limit of a keeper's log. When the log grows beyond this size, the keeper deletes its oldest events. */
  readonly maxBytes?: number | undefined;
  /**
   * The size limit of a writer's log. When the log grows beyond this size, the writer deletes events that a keeper has
   * confirmed.
   */
  readonly maxOwnBytes?: number;
}

/** The services that the simulation provides to a machine's process. */
export interface Surroundings {
  readonly clock: VirtualClock;
  readonly omit: Invariant | undefined;
  readonly writesZeros: boolean;
  readonly networkOf: (machine: TopicMachine, topic: string, life: Life) => Network;
  readonly search: (machine: TopicMachine, topic: string, life: Life) => void;
  /** Called when a process starts, before its logs open. */
  readonly onStart: (machine: TopicMachine) => Promise<void>;
  /** Wraps each deletion of old events. `isKept` is true if the events are deleted because a keeper has them. */
  readonly onDelete: (machine: TopicMachine, isKept: boolean, work: () => Promise<number>) => Promise<number>;
  readonly machineAt: (address: string) => TopicMachine;
  readonly writerAt: (writer: string) => string | undefined;
  readonly crash: (machine: TopicMachine) => void;
  readonly fail: (machine: TopicMachine, text: string | undefined) => void;
  readonly trace: (machine: TopicMachine, event: CoreEvent, decisions: readonly Decision[]) => void;
}

export class TopicMachine {
  readonly options: MachineOptions;
  readonly disks: Map<string, SimulatedDisk>;
  /** An earlier copy of this machine's disks, which the fault `restore` puts back. */
  backup: Disks | undefined;
  readonly saved = new Map<string, Saved>();
  readonly promises = new DiskPromises();
  /** Writers whose pass this machine has stored. */
  readonly #passes = new Set<string>();
  keeps: boolean;
  life: Life | undefined;
  running: ReadonlyMap<string, Running> | undefined;
  /** The keepers that this machine's directory lists. */
  view = new Map<string, Keeper>();
  /**
   * Whether the machine's process has received the full list of members. The process may learn of individual keepers
   * before that.
   */
  isIntroduced = false;
  boots = 0;
  startedAtMs = 0;
  writeMs = 1;
  /** Each chunk that the machine pulls from another keeper takes this long. */
  pullMs = 0;
  /** Holds the values of the events that writers have pushed to this machine. */
  readonly pushedValues = new Set<string>();
  /** The topics and writers for which this machine has warned that a reader may get events twice. */
  readonly warnedOf = new Set<string>();
  /** True while the machine's disk is too full to accept events from other nodes. */
  refuses = false;
  clockAheadMs = 0;

  constructor(options: MachineOptions, disks: Disks) {
    this.options = options;
    this.disks = new Map(disks);
    this.keeps = options.role === "keeper";
  }

  get asKeeper(): Keeper {
    return { id: this.options.address, boot: `${this.boots}` };
  }

  /** The values that this machine's programs have read from all topics. */
  get valuesRead(): string[] {
    return [...this.saved.values()].flatMap(({ values }) => values);
  }

  insert(disks: Disks): void {
    this.promises.end();
    for (const [topic, disk] of disks) this.disks.set(topic, disk);
  }

  /** Resolves with false if the machine crashes while its process starts, or if it cannot read its disk. */
  async start(random: Random, around: Surroundings): Promise<boolean> {
    const life: Life = { isAlive: true, crash: () => around.crash(this), writeMs: () => this.writeMs };
    this.life = life;
    this.boots++;
    this.view = new Map();
    this.isIntroduced = this.options.isRemote;
    await around.onStart(this);
    if (!life.isAlive) return false;
    const running = new Map<string, Running>();
    try {
      for (const topic of this.disks.keys()) running.set(topic, await this.#open(topic, life, random.fork(), around));
    } catch (error) {
      if (!isDiskFault(error)) throw error;
      life.crash();
    }
    if (!life.isAlive) return false;
    this.running = running;
    this.startedAtMs = around.clock.nowMs();
    return true;
  }

  async #open(topic: string, life: Life, random: Random, around: Surroundings): Promise<Running> {
    const { id, isRemote, maxBytes, maxOwnBytes = WRITER_BYTES } = this.options;
    const { clock, omit } = around;
    const { keeps } = this;
    const wants: LogOptions["keeps"] = maxBytes === undefined ? "everything" : "within limits";
    let replicator: Replicator | undefined;
    const disk = diskOf(this.disks.get(topic)!, life, clock);
    const log = await Log.open({
      disk: omit === "unread-is-unknown" ? withZerosForErrors(disk) : disk,
      // The bound shares the simulated disk with the log, so that backups and lost disks include it.
      bound: omit === "bound-log-end" ? undefined : { disk, name: "bound" },
      topic,
      id,
      sign: testSign(id),
      verify: testVerify,
      clock,
      keeps: keeps && omit !== "reclaim-deleted" ? wants : undefined,
      now: () => START_MS + clock.nowMs() + this.clockAheadMs,
      maxFileBytes: keeps ? KEEPER_FILE_BYTES : WRITER_FILE_BYTES,
      wantsZeros: () => around.writesZeros,
      mayWiden: () => true,
      zerosAfterWrites: ZEROS_AFTER_WRITES,
      randomIncarnation: () =>
        omit === "unique-incarnation" ? id.slice(0, 12) : Buffer.from(random.bytes(6)).toString("hex"),
      onDamage: (_, lost) => replicator?.lost(lost),
    });
    around.fail(this, this.promises.opened(topic, log));
    if (omit === "remember-deleted") Object.defineProperty(log, "deleted", { value: new Position() });
    const trim = log.retention.trim.bind(log.retention);
    log.retention.trim = (bytes, kept) => around.onDelete(this, kept !== undefined, () => trim(bytes, kept));
    replicator = new Replicator({
      topic: topic.split("/")[1]!,
      name: topic,
      id,
      log,
      keeps,
      isRemote,
      clock,
      omit,
      random: random.next,
      maxOwnBytes,
      limits: () => (maxBytes === undefined ? undefined : { maxBytes, compacts: false }),
      network: around.networkOf(this, topic, life),
      receiverOf: (keeper) => this.receiverOf(topic, keeper, around),
      onStored: () => {
        if (maxBytes !== undefined && log.bytes > maxBytes) void log.retention.trim(maxBytes).catch(() => {});
      },
      mayFindKeepers: () => this.view.size === 0 || !this.isIntroduced,
      lastSeen: () => [],
      search: () => around.search(this, topic, life),
      idsOf: (writers) => writers.flatMap((writer) => around.writerAt(writer) ?? []),
      onFailed: () => {},
      onCopied: () => {},
      onUnclear: (writer) => this.warnedOf.add(`${topic} ${writer}`),
      trace: (event, decisions) => around.trace(this, event, decisions),
    });
    return { log, replicator, server: new TopicServer(replicator) };
  }

  /** Checks signatures and passes, as nodes of a closed mesh do. */
  receiverOf(topic: string, giver: string, { clock, machineAt }: Surroundings): Receiver {
    return async (batches, store) => {
      if (this.refuses) throw new MeshError("MESH_E_OVERLOADED", "the disk is full");
      const other = machineAt(giver);
      if (other.options.isRemote) await clock.sleep(GUEST_MS * batches.length);
      if (other.options.role === "writer")
        for (const batch of batches) for (const event of eventsOf(batch)) this.pushedValues.add(valueIn(event));
      else if (this.pullMs > 0) await clock.sleep(this.pullMs);
      const admitted: Batch[] = [];
      for (const batch of batches) {
        if (!isSigned(topic, batch, testVerify)) continue;
        if (other.options.id === batch.id || other.#passes.has(batch.id)) this.#passes.add(batch.id);
        if (this.#passes.has(batch.id)) admitted.push(batch);
      }
      await store(admitted);
    };
  }

  async append(topic: string, event: Uint8Array, copies: number, timeoutMs = 10_000): Promise<EventName | undefined> {
    return this.running?.get(topic)?.replicator.appender.append(event, copies, timeoutMs);
  }

  keepersAre(): void {
    for (const { replicator } of this.running?.values() ?? []) replicator.keepersAre([...this.view.values()]);
  }

  /**
   * Whether the keepers can interpret the mark for `writer` in this machine's saved position. To do so, they must know
   * the incarnations to which the mark refers.
   */
  isClear(topic: string, writer: string, keepers: readonly TopicMachine[]): boolean {
    const incarnations = new Incarnations();
    for (const { running, refuses } of keepers) {
      const log = running?.get(topic)?.log;
      if (log === undefined || refuses) return false;
      for (const { incarnation } of log.seen.endsOf(writer))
        incarnations.adopt(log.seen.incarnations, writer, incarnation);
    }
    return positionFromText(this.saved.get(topic)?.position ?? "", incarnations).isClear(writer);
  }
}

/** A planted fault: a read that fails returns zeros, as if the disk had stored them. */
function withZerosForErrors(disk: Disk): Disk {
  const open: Disk["open"] = async (name) => {
    const file = await disk.open(name);
    const zeros = async (from: number, length: number) =>
      Buffer.alloc(Math.max(0, Math.min(length, (await file.size()) - from)));
    return { ...file, read: (from, length) => file.read(from, length).catch(() => zeros(from, length)) };
  };
  return { ...disk, open };
}
