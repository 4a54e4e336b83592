/**
 * Machines that take part in a group, or hand out its work. The code of leaders and members is that of real nodes; a directory, a topic and the disks of
 * keepers stand around it. Nodes notice what happens to others only after a while, each at another time.
 */
import { type Clock, type Position, positionFromText, positionToText } from "@meshwork/log";
import type { VirtualClock } from "@meshwork/log/testing";
import { forever, type Life } from "@meshwork/log/testing";
import { decodeJoinGroup, type GroupJob, type GroupResult } from "@meshwork/protocol";
import type { Random } from "@meshwork/protocol/testing";
import {
  type Channel,
  GROUP_SETTLE_MS,
  GroupLeader,
  GroupMember,
  type GroupMemberName,
  GroupMemory,
  type GroupState,
  type GroupTopic,
  type LeaderJob,
} from "@meshwork/replicator";
import { ChannelEnd, type Link } from "@meshwork/replicator/testing";
import type { GroupJudge } from "./group-judge.js";

const WRITER = "01".repeat(8);
const START = "aa".repeat(6);
const LOAD_MS = 5_000;
const POLL_MS = 20;

export interface GroupEventAt {
  readonly n: number;
  readonly key: string | undefined;
  readonly atMs: number;
}

interface Record {
  readonly done: string;
  readonly again: string;
  readonly members: readonly GroupMemberName[];
  readonly atMs: number;
}

/** What all machines share. */
export interface GroupWorld {
  readonly clock: VirtualClock;
  readonly random: Random;
  readonly events: GroupEventAt[];
  readonly judge: GroupJudge;
  readonly machines: GroupMachine[];
  /** A rule that does not hold. The schedules must notice. */
  readonly omit: GroupRule | undefined;
  linkBetween(one: GroupMachine, other: GroupMachine): Link;
}

/**
 * `awaits`: a new keeper waits for the members of the one before. `tells`: they tell what they have finished. `patience`: a lost connection does not mean
 * that the member is gone. `settles`: a keeper that has just started waits until it knows the others.
 */
export type GroupRule = "awaits" | "tells" | "patience" | "settles";

export class GroupMachine {
  readonly id: string;
  readonly #world: GroupWorld;
  readonly isKeeper: boolean;
  /** Survives a crash. */
  #record: Record | undefined;
  life: Life | undefined;
  startedAtMs = 0;
  /** The nodes that this one takes for alive, with when they have started. */
  readonly #seen = new Map<string, number>();
  readonly #gone = new Set<string>();
  #leader: GroupLeader | undefined;

  constructor(id: string, isKeeper: boolean, world: GroupWorld) {
    this.id = id;
    this.isKeeper = isKeeper;
    this.#world = world;
  }

  start(): void {
    const { clock, random } = this.#world;
    const life: Life = { isAlive: true, crash: () => {}, writeMs: () => random.intBetween(1, 5) };
    this.life = life;
    this.startedAtMs = clock.nowMs();
    this.#seen.clear();
    this.#gone.clear();
    if (!this.isKeeper) this.#work(life);
  }

  crash(): void {
    const { life } = this;
    if (life === undefined) return;
    life.isAlive = false;
    this.life = undefined;
    this.#leader = undefined;
    for (const other of this.#world.machines)
      for (const end of this.#world.linkBetween(this, other).ends) if (end.life === life) end.otherCrashed(2_000);
  }

  /** What the directory of this node says by now. */
  sees(other: GroupMachine, isReachable: boolean): void {
    const before = this.#seen.get(other.id);
    if (isReachable) this.#seen.set(other.id, other.startedAtMs);
    else this.#seen.delete(other.id);
    if (isReachable) this.#gone.delete(other.id);
    else if (before !== undefined) this.#gone.add(other.id);
    if (before !== undefined && before !== this.#seen.get(other.id)) this.#leader?.nodeChanged(other.id);
    if (this.#leader !== undefined && this.#leaderSeen() !== this) void this.#end();
  }

  async #end(): Promise<void> {
    const leader = this.#leader;
    this.#leader = undefined;
    await leader?.stop();
  }

  #leaderSeen(): GroupMachine | undefined {
    const { machines } = this.#world;
    const isThere = (machine: GroupMachine) => machine === this || this.#seen.has(machine.id);
    const startOf = (machine: GroupMachine) => (machine === this ? this.startedAtMs : this.#seen.get(machine.id)!);
    const keepers = machines.filter((machine) => machine.isKeeper && isThere(machine));
    return keepers.sort((one, other) => startOf(one) - startOf(other) || (one.id < other.id ? -1 : 1))[0];
  }

  /** The clock of a process: its timers end with it. */
  #clockOf(life: Life): Clock {
    const { clock } = this.#world;
    return { nowMs: clock.nowMs, after: (ms, run) => clock.after(ms, () => life.isAlive && run()) };
  }

  #work(life: Life): void {
    const { clock, random, judge } = this.#world;
    const onJob = (job: GroupJob, answer: (result: Omit<GroupResult, "id">) => void) => {
      const run = judge.begins(job.id, this.id, life);
      clock.after(random.chance(0.1) ? random.int(3_000) : random.int(50), () => {
        if (!life.isAlive) return;
        const fails = random.chance(0.05);
        judge.ends(run, fails);
        answer(fails ? { error: "no tea" } : {});
      });
    };
    const own = this.#clockOf(life);
    new GroupMember({
      clock: own,
      soon: (run) => void own.after(0, run),
      join: { topic: "sales", group: "fraud", member: `${this.startedAtMs} ${this.id}`, parallel: 4, retries: 1_000 },
      open: (body) => this.#open(life, body),
      onJob,
      onJoined: () => {},
      onFailed: () => {},
    });
  }

  async #open(life: Life, body: Uint8Array): Promise<Channel> {
    const { clock, random, linkBetween } = this.#world;
    const leader = this.#leaderSeen();
    if (leader === undefined) throw new Error("no keeper");
    const link = linkBetween(this, leader);
    await clock.sleep(2 * link.latencyMs);
    if (!life.isAlive) return forever();
    if (link.isCut || leader.life === undefined) {
      await clock.sleep(random.intBetween(100, 5_000));
      throw new Error("no answer");
    }
    const [near, far] = ChannelEnd.pair(clock, link, [life, leader.life], () => {});
    leader.accept(far, body, this.id).catch(() => far.destroy());
    return near;
  }

  async accept(channel: Channel, body: Uint8Array, node: string): Promise<void> {
    const { life } = this;
    const { omit } = this.#world;
    const isReady = omit === "settles" || this.#world.clock.nowMs() - this.startedAtMs >= GROUP_SETTLE_MS;
    if (!isReady || this.#leaderSeen() !== this || life === undefined) throw new Error("not this keeper");
    const clock = this.#clockOf(life);
    this.#leader ??= new GroupLeader({
      clock,
      wallClock: clock.nowMs,
      soon: (run) => void clock.after(0, run),
      memory: new GroupMemory(),
      topic: this.#topicOf(life),
      onEnd: () => {
        this.#leader = undefined;
      },
    });
    const join = decodeJoinGroup(body);
    await this.#leader.accept(channel, omit === "tells" ? { ...join, finished: [] } : join, node);
  }

  #topicOf(life: Life): GroupTopic {
    const { clock, machines, linkBetween, random, omit } = this.#world;
    const isGone = ({ member, node }: GroupMemberName) =>
      omit === "patience" || this.#gone.has(node) || (this.#seen.get(node) ?? 0) > Number.parseFloat(member);
    return {
      load: async () => {
        for (const other of machines.filter((each) => each.isKeeper && this.#seen.has(each.id))) {
          const link = linkBetween(this, other);
          const isThere = !link.isCut && other.life !== undefined;
          await clock.sleep(isThere ? 2 * link.latencyMs : LOAD_MS);
          if (isThere) this.#merge(other.#record);
        }
        if (!life.isAlive) return forever();
        const { done = "", again = "", members = [] } = this.#record ?? {};
        const awaited = omit === "awaits" ? [] : members;
        return { done: positionFromText(done), again: positionFromText(again), members: awaited };
      },
      save: async ({ done, again, members }) => {
        await clock.sleep(random.intBetween(1, 5));
        if (!life.isAlive) return forever();
        this.#merge({ done: positionToText(done), again: positionToText(again), members, atMs: clock.nowMs() });
        for (const other of machines) if (other !== this && other.isKeeper) this.#tell(other);
      },
      read: (state, signal) => readEvents(this.#world, state, life, signal),
      readAgain: async function* () {},
      others: (signal) => this.#others(life, signal),
      setAside: async () => {},
      isGone,
    };
  }

  /** Keepers copy what others have stored, as soon as they can. */
  #tell(other: GroupMachine): void {
    const { clock, linkBetween } = this.#world;
    const record = this.#record;
    const link = linkBetween(this, other);
    const deliver = (afterMs: number): void =>
      void clock.after(afterMs, () => {
        if (link.isCut || other.life === undefined) deliver(1_000);
        else other.#merge(record);
      });
    deliver(link.latencyMs);
  }

  /** Whether the disk of a running keeper says that the event is done. */
  hasStored(id: string): boolean {
    const { done = "" } = this.#record ?? {};
    return (
      this.life !== undefined && positionFromText(done).missing(WRITER, START, numberOf(id), numberOf(id)).length === 0
    );
  }

  async *#others(life: Life, signal: AbortSignal): AsyncGenerator<Pick<GroupState, "done" | "again">> {
    const { clock } = this.#world;
    for (let known = this.#record; !signal.aborted; await clock.sleep(POLL_MS)) {
      if (!life.isAlive) return forever();
      const record = this.#record;
      if (record === known || record === undefined) continue;
      known = record;
      yield { done: positionFromText(record.done), again: positionFromText(record.again) };
    }
  }

  #merge(found: Record | undefined): void {
    const known = this.#record;
    this.#record = known ?? found;
    if (found === undefined || known === undefined) return;
    const union = (one: string, other: string) => {
      const position = positionFromText(one);
      position.merge(positionFromText(other));
      return positionToText(position);
    };
    const newest = found.atMs >= known.atMs ? found : known;
    this.#record = { ...newest, done: union(known.done, found.done), again: union(known.again, found.again) };
  }
}

async function* readEvents(
  { clock, events }: GroupWorld,
  { done }: GroupState,
  life: Life,
  signal: AbortSignal,
): AsyncGenerator<LeaderJob> {
  done.incarnations.learn(WRITER, START, { from: 1, previous: undefined });
  const known = done.copy();
  for (let at = 0; !signal.aborted; ) {
    const event = events[at];
    if (event === undefined) {
      await clock.sleep(POLL_MS);
      if (!life.isAlive) return forever();
      continue;
    }
    at++;
    const { n, key } = event;
    if (known.missing(WRITER, START, n, n).length === 0) continue;
    const addTo = (position: Position) => void position.add(WRITER, START, n);
    const isIn = (position: Position) => position.missing(WRITER, START, n, n).length === 0;
    const body = new Uint8Array(0);
    yield { id: `${WRITER}/${START}/${n}`, key, bytes: 10, body, headers: [], timeMs: 0, isAgain: false, addTo, isIn };
  }
}

export const numberOf = (id: string): number => Number(id.slice(id.lastIndexOf("/") + 1));
