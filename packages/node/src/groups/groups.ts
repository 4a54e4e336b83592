/**
 * Shared work (docs/how-to/share-work.md): programs of this node take part in groups, and this node hands out the work of those whose topic it keeps.
 *
 * Owner: NodeRuntime, which ends it with `close`.
 */
import { createHash } from "node:crypto";
import { duplexPair } from "node:stream";
import { REAL_CLOCK } from "@meshwork/log";
import {
  decodeJoinGroup,
  type GroupFigures,
  type GroupJob,
  type GroupResult,
  hasRoomForGroup,
  isGroupName,
  MeshError,
  parseTopicKey,
  TOPIC_OPERATIONS,
  WORK_LIMITS,
  writerOfId,
} from "@meshwork/protocol";
import { type Channel, GroupMember, type Network, refusalIn } from "@meshwork/replicator";
import type { GroupWork, WorkEvent, WorkHandler, WorkOptions } from "../api/kept-topic-types.js";
import { badOption } from "../kept-topics/arguments.js";
import { channelOf } from "../kept-topics/channels.js";
import type { BatchIterator, ReadEvent } from "../kept-topics/topic-events.js";
import { warnOfUnknown } from "../values/unknown-names.js";
import { describe, readersOf, textOf } from "../values/user-values.js";
import { KnownGroups } from "./group-figures.js";
import { GroupLeaders, type GroupLeadersOptions } from "./group-leaders.js";
import { memberName } from "./kept-group.js";
import { PERMISSION } from "./lone-group.js";
import { type NamedReading, readAs } from "./named-reader.js";

const PARALLEL = 16;
const RETRIES = 10;
const MAX_MEMBERS = 1_000;
/** `work` resolves after this time, also if no keeper has answered. */
const JOINING_MS = 5_000;
/** How long a node tells the keeper that it gives back the permission. */
const ALONE_MS = 1_000;
const ALONE_DIGITS = 12;
/** Without the permission by now, another node has it. */
const BUSY_MS = 500;

/** Whether `alone` can be called for a topic with this name. */
export const hasRoomForAlone = (topic: string): boolean => hasRoomForGroup(topic, "0".repeat(ALONE_DIGITS));

export interface GroupsOptions extends GroupLeadersOptions {
  readonly network: Network;
  /** Nobody hands out the work of this group now. */
  readonly onNoLeader: (key: string, group: string, error: unknown) => void;
}

/** What a program does with an event that it has been given. */
export interface Joining {
  readonly group: string;
  readonly parallel: number;
  readonly retries: number;
  readonly mesh?: string | undefined;
  readonly fromNow?: boolean;
  readonly isAlone?: boolean;
  /** Ids of events that are done already. The group hears of them when the program joins. */
  readonly finished?: readonly string[];
  readonly onJob: (job: GroupJob, answer: (result: Omit<GroupResult, "id">) => void) => void;
  /** The group has taken the program in, also after a keeper was lost. */
  readonly onJoined?: () => void;
  readonly onLost?: () => void;
}

export class Groups {
  readonly #options: GroupsOptions;
  readonly leaders: GroupLeaders;
  readonly #members = new Set<GroupMember>();
  readonly #known: KnownGroups;
  #isClosing = false;

  constructor(options: GroupsOptions) {
    this.#options = options;
    this.leaders = new GroupLeaders(options);
    this.#known = new KnownGroups(options);
    options.topics.groupsOf = (key) => this.#known.of(key);
  }

  sizes(): Record<string, number> {
    return { ...this.leaders.sizes(), groupMembers: this.#members.size, groupsKnown: this.#known.size };
  }

  /** Groups of a topic whose work this node hands out, and in which no program takes part. */
  async idle(key: string): Promise<readonly Pick<GroupFigures, "name" | "idleMs">[]> {
    if (this.#options.topics.leaderOf(key) !== this.#options.self) return [];
    return (await this.#known.idle(key)).filter(({ name }) => !this.leaders.isBusy(key, name));
  }

  /** Ends a group for all keepers. The next program of this name begins anew. */
  async forget(key: string, group: string): Promise<void> {
    if (!this.leaders.isBusy(key, group)) await this.#known.forget(key, group);
  }

  /** For a program whose place the mesh remembers. */
  read(topic: string, { reader, ...options }: NamedReading): BatchIterator<ReadEvent> {
    checkGroup(reader, "reader");
    this.#keyOf(topic, options.mesh, reader);
    return readAs(this.#options.topics, topic, { reader, ...options });
  }

  /** Throws if the topic can have no groups. */
  #keyOf(topic: string, mesh: string | undefined, group: string): string {
    const { topics } = this.#options;
    const key = topics.keyOf(topic, mesh);
    const { name, tenant } = parseTopicKey(key);
    if (tenant !== undefined || topics.isRemote(key)) {
      const why = "groups and named readers are for topics of the node's own mesh";
      throw new MeshError("MESH_E_BAD_OPERATION", `${topic}: ${why}`);
    }
    if (hasRoomForGroup(name, group)) return key;
    throw new MeshError("MESH_E_BAD_OPERATION", `the names ${name} and ${group} are too long together`);
  }

  async work<T>(topic: string, options: WorkOptions, handler: WorkHandler<T>): Promise<GroupWork> {
    const checked = checkedWork(options);
    if (typeof handler !== "function")
      throw new MeshError("MESH_E_BAD_ARGUMENT", `the handler is ${describe(handler)}; it must be a function`);
    const run = async (job: GroupJob): Promise<Omit<GroupResult, "id">> => {
      try {
        await handler(this.eventOf<T>(topic, job));
        return {};
      } catch (error) {
        return { error: textOf(error).slice(0, 1_000) || "no message" };
      }
    };
    const { member, joined } = this.join(topic, { ...checked, onJob: (job, answer) => void run(job).then(answer) });
    await joined;
    return {
      topic,
      group: checked.group,
      get running() {
        return member.running;
      },
      close: () => this.#leave(member, Number.POSITIVE_INFINITY),
    };
  }

  eventOf<T>(topic: string, { id, key, headers, timeMs, attempt, body }: GroupJob): WorkEvent<T> {
    const { text, json } = readersOf(body);
    const writer = writerOfId(id);
    const from = { id: writer, name: this.#options.directories.byId(writer)?.name };
    return { topic, key, headers: Object.fromEntries(headers), from, id, time: timeMs, attempt, body, text, json };
  }

  /**
   * Resolves when this node may do what only one node may do at a time with a topic. The signal aborts when it must stop. `key`: of the topic. `what`: any text.
   * `onBusy`: another node does it now.
   */
  async alone(
    key: string,
    what: string,
    { signal: given, onBusy }: { readonly signal: AbortSignal; readonly onBusy: () => void },
  ): Promise<AbortSignal> {
    const { mesh, name: topic } = parseTopicKey(key);
    const group = createHash("sha256").update(what).digest("hex").slice(0, ALONE_DIGITS);
    const mayGoOn = new AbortController();
    return new Promise((resolve, reject) => {
      const giveBack: (() => void)[] = [];
      const end = (reason: unknown) => {
        mayGoOn.abort(reason);
        for (const back of giveBack.splice(0)) back();
        reject(reason);
      };
      const { member, joined } = this.join(topic, {
        mesh,
        group,
        parallel: 1,
        retries: Number.MAX_SAFE_INTEGER,
        isAlone: true,
        onJob: ({ id }, answer) => {
          if (id !== PERMISSION.id || mayGoOn.signal.aborted) return answer({ isBack: true });
          giveBack.push(() => answer({ isBack: true }));
          resolve(mayGoOn.signal);
        },
        // Not `joined`: it also resolves if no keeper answers.
        onJoined: () => void setTimeout(onBusy, BUSY_MS).unref(),
        // Another node may have the permission by now, for example if this machine stood still.
        onLost: () => {
          if (giveBack.length > 0) leave(new MeshError("MESH_E_PEER_LOST", "the keeper is gone"));
        },
      });
      joined.catch(reject);
      const leave = (reason: unknown) => {
        given.removeEventListener("abort", stop);
        end(reason);
        void this.#leave(member, ALONE_MS);
      };
      const stop = () => leave(given.reason);
      given.addEventListener("abort", stop);
      if (given.aborted) stop();
    });
  }

  /**
   * `joined` resolves with true when the group has taken the program in, or with false if nobody answers for a while. It rejects if the program may not take
   * part. `leave` waits for the events that run, but no longer than this.
   */
  join(topic: string, { onJob, onJoined, onLost, mesh, finished, ...join }: Joining) {
    const { self, network, topics, directories, onNoLeader } = this.#options;
    const key = this.#keyOf(topic, mesh, join.group);
    const { name } = parseTopicKey(key);
    if (this.#isClosing) throw new MeshError("MESH_E_CLOSED", "the node is closing");
    if (this.#members.size >= MAX_MEMBERS)
      throw new MeshError("MESH_E_OVERLOADED", `the programs of this node take part in ${MAX_MEMBERS} groups`);
    let [settle, refuse] = [(_: boolean) => {}, (_: unknown) => {}];
    const joined = new Promise<boolean>((resolve, reject) => {
      [settle, refuse] = [resolve, reject];
    });
    joined.catch(() => {});
    const patience = setTimeout(() => settle(false), JOINING_MS).unref();
    let aloneSinceMs: number | undefined;
    const member = new GroupMember({
      clock: REAL_CLOCK,
      soon: (run) => void setImmediate(run),
      join: { ...join, topic: name, member: memberName(directories.byId(self)?.record.generation ?? 0) },
      finished,
      open: async (body) => {
        const leader = topics.leaderOf(key);
        if (leader === undefined) throw new MeshError("MESH_E_NO_CANDIDATE", `no node keeps ${key} and hands out work`);
        return leader === self ? this.#openHere(body) : network.open(leader, TOPIC_OPERATIONS.work, body);
      },
      onJob,
      onJoined: () => {
        aloneSinceMs = undefined;
        clearTimeout(patience);
        settle(true);
        onJoined?.();
      },
      onFailed: (error) => {
        onLost?.();
        const refusal = refusalIn(error);
        if (refusal !== undefined) refuse(refusal);
        // A young node has not heard of the keepers yet, and another keeper takes over within seconds.
        aloneSinceMs ??= performance.now();
        if (performance.now() - aloneSinceMs >= JOINING_MS) onNoLeader(key, join.group, error);
      },
    });
    this.#members.add(member);
    joined.catch(() => this.#leave(member, 0));
    return { member, joined, leave: (timeoutMs: number) => this.#leave(member, timeoutMs) };
  }

  /** This node hands out the work itself. */
  async #openHere(body: Uint8Array): Promise<Channel> {
    const [near, far] = duplexPair();
    for (const end of [near, far]) end.on("error", () => {});
    this.leaders.accept(far, decodeJoinGroup(body), this.#options.self).catch((error) => near.destroy(error));
    return channelOf(near);
  }

  async #leave(member: GroupMember, timeoutMs: number): Promise<void> {
    await member.close(Math.min(timeoutMs, 2 ** 31 - 1));
    this.#members.delete(member);
  }

  /** Waits for the events that run here, but no longer than this. */
  async close(timeoutMs: number): Promise<void> {
    this.#isClosing = true;
    await Promise.all([...this.#members].map((member) => this.#leave(member, timeoutMs)));
    await this.leaders.close();
  }
}

function checkedWork(options: WorkOptions) {
  const known = ["group", "parallel", "retries", "from", "mesh"];
  if (typeof options !== "object" || options === null)
    throw new MeshError("MESH_E_BAD_OPTION", `the options are ${describe(options)}; { group } is needed`);
  warnOfUnknown("work", Object.keys(options), known);
  const { group, parallel = PARALLEL, retries = RETRIES, from, mesh } = options;
  checkGroup(group);
  checkWhole("parallel", parallel, 1, WORK_LIMITS.parallel);
  checkWhole("retries", retries, 0, 1_000);
  if (from !== undefined && from !== "now") throw badOption("from", from, '"now"');
  return { group, parallel, retries, mesh, fromNow: from === "now" };
}

function checkGroup(group: unknown, what = "group"): asserts group is string {
  if (typeof group === "string" && isGroupName(group)) return;
  const expected = "1 to 32 lower-case letters, digits, - and _";
  throw new MeshError("MESH_E_BAD_OPTION", `${what} is ${describe(group)}; it must have ${expected}`);
}

function checkWhole(name: string, value: unknown, least: number, most: number): void {
  if (Number.isInteger(value) && (value as number) >= least && (value as number) <= most) return;
  throw badOption(name, value, `a whole number from ${least} to ${most}`);
}
