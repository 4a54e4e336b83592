/**
 * Topics that keep their events: `append`, `read` and the option `keep`. docs/topic-logs.md explains the rules.
 *
 * Every node writes only its own log. Keepers copy the logs of all nodes and serve them. Topics go by their key, "<mesh>/<topic>".
 *
 * Owner: NodeRuntime, which ends it with `close`.
 */
import { join } from "node:path";
import {
  type Appended,
  type Batch,
  decodePosition,
  type EventName,
  eventsOf,
  Incarnations,
  type Log,
  type LogOptions,
  type PackedEvents,
  Position,
  positionToText,
  REAL_CLOCK,
  type ReadOffset,
  writerOf,
} from "@meshwork/log";
import {
  decodeTopicCompare,
  decodeTopicGive,
  decodeTopicRead,
  encodeEvent,
  type GroupFigures,
  isGroupsTopic,
  MeshError,
  type MqttFigures,
  NotOffered,
  setNewest,
  type TopicClientFigures,
  type TopicFigures,
  type TopicStatus,
} from "@meshwork/protocol";
import type { AppendHooks, Appending, Network, Reading } from "@meshwork/replicator";
import type { AppendOptions, KeepLimits, ReadTopicOptions, TopicEvent } from "../api/kept-topic-types.js";
import type { StreamHandler } from "../api/stream-types.js";
import type { IncomingRequest } from "../api/types.js";
import type { Directories } from "../directory/directories.js";
import { meshOf } from "../pubsub/topic-gossip.js";
import {
  checkedAppend,
  checkedBeginning,
  checkedFilter,
  checkedLabels,
  checkedSignal,
  checkedTimeout,
  eventBody,
  positionAfter,
} from "./arguments.js";
import { channelOf, HeldBytes } from "./channels.js";
import { DiskSpace, TenantShare } from "./disk-space.js";
import { onBrowserGone, watchHttpRequests } from "./http-clients.js";
import { isMeant, Keepers, KeptSet } from "./keepers.js";
import { KeptTopic, type KeptTopicSurroundings } from "./kept-topic.js";
import { LinkedTopics } from "./linked-topics.js";
import { fileBytesFor, OpenTopics, ownBytesOn, TopicLogs } from "./open-topics.js";
import { Tenants } from "./tenants.js";
import { BatchIterator, isExpired, type ReadEvent } from "./topic-events.js";
import { figuresOf, mostImportant } from "./topic-figures.js";
import { realmOf, tenantOf } from "./topic-realms.js";
import { TopicRefusal } from "./topic-refusal.js";
import { type Right, TopicRights, type TopicRightsOptions } from "./topic-rights.js";
import { type KeeperRef, Receivers, WriterPasses, type WriterPassesOptions } from "./writer-passes.js";

export interface KeptTopicsOptions
  extends Omit<WriterPassesOptions, "request" | "rights">,
    Pick<TopicRightsOptions, "type" | "keeperTypes" | "onFalseKeeper">,
    Pick<KeptTopicSurroundings, "self" | "findKeepers" | "knows" | "onFailed" | "onCopied" | "onNoKeeper">,
    Pick<LogOptions, "sign"> {
  /** The topics of the node's own mesh that it keeps. */
  readonly keep: ReadonlyMap<string, KeepLimits>;
  readonly mesh: string;
  readonly directories: Directories;
  readonly network: Network;
  readonly onDamage: (key: string, file: string) => void;
  /** This keeper can take events again, or cannot. */
  readonly onSpace: (hasSpace: boolean) => void;
  /** This node closes, and others may not have its copies. */
  readonly onNotPassedOn: (key: string, keeper: string, why: string) => void;
  /** A linked mesh has stored all that it may. */
  readonly onTenantFull: (realm: string, error: MeshError) => void;
  /** The writers of a topic fill its limit of bytes within a day, so that its events stay no longer. */
  readonly onShortHistory: KeptTopicSurroundings["onShortHistory"];
  /** This node closes, and no keeper has so many of its events. */
  readonly onUnsent: (key: string, events: number) => void;
  /** The trace of the program that appends an event, for its headers. */
  readonly traceHeaders: () => Readonly<Record<string, string>>;
  /** A program has got an event of such a trace. Returns what to call when it is done with it. */
  readonly onTraced: (event: TopicEvent) => () => void;
  /** This node cannot keep topics as it should. The operator has to know. */
  readonly onBroken: (error: MeshError) => void;
}

/** Events that keepers confirm within this time do not count as waiting. */
const SETTLE_MS = 500;
/** The others notice within this time that a node leaves. */
const LEAVING_MS = 1_000;
/** The default of `timeoutMs` for reads that end. */
const READ_MS = 30_000;
/** The program has left its loop. */
const LEFT = new MeshError("MESH_E_CANCELLED", "the loop has ended");
const BROWSER_LEFT = new MeshError("MESH_E_CANCELLED", "the HTTP client has left for which a stream read the topic");
const NEVER_MS = Number.POSITIVE_INFINITY;
const MAX_READ = 100;
const NOTE_MS = 10_000;
/** A guest reads no longer than this after its offer has ended. */
const LOOK_MS = 1_000;
/** With each so many notes, the node looks whether somebody has deleted files. */
const LOOK_EVERY = 6;

const PLAIN = checkedAppend();

export interface OwnEvent {
  readonly name: EventName;
  /** As `encodeEvent` has written it. */
  readonly event: Uint8Array;
}

/** For whom the node reads, besides its own program. */
export interface ReadFor {
  /** Also events that have expired. */
  readonly includeExpired?: boolean | undefined;
  /** A program beside this node, and how many of the events that it was given it has not finished. */
  readonly client?: string | undefined;
  readonly untaken?: (() => number) | undefined;
  /** Pass the same object again if the program reads on later. */
  readonly place?: ReadOffset | undefined;
  /** The caller gives the events to the program, with `handOut`. */
  readonly isHandedOn?: boolean | undefined;
}

interface HandOutOptions {
  readonly includeExpired?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Ends `chunks`. */
  readonly stop: (reason: MeshError) => void;
}

export class KeptTopics {
  readonly #options: KeptTopicsOptions;
  readonly #kept: KeptSet;
  readonly #rights: TopicRights;
  readonly #linked: LinkedTopics;
  readonly #logs: TopicLogs;
  readonly #ownBytes: number;
  readonly #keepers: Keepers;
  readonly #tenants: Tenants;
  readonly #receivers: Receivers;
  readonly #space: DiskSpace;
  readonly #topics: OpenTopics;
  readonly #held = new HeldBytes();
  /** Damaged files since the start, by topic, and the events that they have lost. */
  readonly #damaged = new Map<string, Map<string, Position>>();
  /** Ends the loops of programs. */
  readonly #readings = new Map<
    AbortController,
    { readonly live: boolean; readonly key: string; readonly position: Position }
  >();
  /** What programs beside this node have appended to a topic. */
  clientsOf: (key: string) => readonly TopicClientFigures[] = () => [];
  /** The MQTT clients of a topic. Undefined if this node serves none on it. */
  mqttOf: (key: string) => MqttFigures | undefined = () => undefined;
  /** How far the groups of a topic are. */
  groupsOf: (key: string) => Promise<readonly GroupFigures[]> = async () => [];
  /** What earlier loops have got, by topic. For programs that want only new events. */
  readonly #read = new Map<string, Position>();
  /** Of the topics to which programs have appended last. Each event asks. */
  readonly #ownKeys = new Map<string, string>();
  /** Topics that are being opened because a keeper may lack their events. */
  readonly #giving = new Set<Promise<unknown>>();
  /** Events that wait until their topic is open. */
  readonly #opening = new Map<string, number>();
  readonly #stop = new AbortController();
  /** Ends the streams of live readers, which go to another keeper. */
  readonly #serving = new Set<() => void>();
  /** This keeper has too little disk space to take events. */
  isShort = false;
  readonly #noting: NodeJS.Timeout;
  readonly passes: WriterPasses;

  constructor(options: KeptTopicsOptions) {
    const { self, mesh, directories, dataDir, realms, network } = options;
    watchHttpRequests();
    this.#options = options;
    const kept = new KeptSet(mesh, options.keep);
    this.#kept = kept;
    const rights = new TopicRights({ ...options, kept });
    this.#rights = rights;
    this.#ownBytes = ownBytesOn(dataDir);
    this.#logs = new TopicLogs(options);
    this.#tenants = new Tenants({ dataDir, realms, storedIn: (realm) => this.#logs.storedIn(realm) });
    const request: WriterPassesOptions["request"] = ({ id }, ...question) => network.request(id, ...question);
    this.passes = new WriterPasses({ ...options, rights, request });
    const space = new DiskSpace({ directory: dataDir, onShort: options.onBroken });
    this.#space = space;
    const bytesOf = async (realm: string) => {
      const topics = (await this.#logs.storedIn(realm)).map((key) => this.#topics.open(key));
      return (await Promise.all(topics)).reduce((sum, { log }) => sum + log.bytes, 0);
    };
    const share = new TenantShare({ directory: dataDir, bytesOf, onFull: options.onTenantFull });
    this.#receivers = new Receivers({
      ...options,
      passes: this.passes,
      space,
      share,
      tenants: this.#tenants,
      kept,
      begin: (key) => this.#begin(key),
      isBegun: (key) => this.#topics.ready(key) !== undefined,
    });
    this.#linked = new LinkedTopics({ ...options, has: (key) => this.#logs.has(key) });
    this.#keepers = new Keepers(
      self,
      directories,
      rights.mayKeep.bind(rights),
      (name) => void this.#keepersChanged(name),
    );
    const signedNameOf = (key: string) => realms.signedNameOf(key);
    this.#topics = new OpenTopics({ logs: this.#logs, create: (key) => this.#create(key), signedNameOf });
    let notes = 0;
    const noteAll = () => {
      if (options.keep.size > 0) void this.#lookForSpace();
      const looks = ++notes % LOOK_EVERY === 0;
      for (const { activity, log } of this.#topics.opened) {
        activity?.note();
        // If the disk is gone, the next append or read fails with the reason.
        if (looks) log.checkMissing().catch(() => {});
      }
    };
    this.#noting = setInterval(noteAll, NOTE_MS).unref();
  }

  /** Without space, others hand out work and serve live readers. They get what comes now. */
  async #lookForSpace(): Promise<void> {
    const isShort = await this.#space.check().then(
      () => false,
      () => true,
    );
    if (isShort === this.isShort) return;
    this.isShort = isShort;
    this.#options.onSpace(!isShort);
    if (isShort) for (const goElsewhere of [...this.#serving]) goElsewhere();
  }

  async #create(key: string): Promise<KeptTopic> {
    const { self: id, sign, verify, realms, onDamage, onCopied } = this.#options;
    const limits = this.#kept.limitsOf(key);
    let topic: KeptTopic | undefined;
    const log = await this.#logs.open(key, {
      id,
      sign,
      verify,
      keeps: this.#kept.wantedOf(key),
      maxFileBytes: fileBytesFor(this.#ownBytes, limits),
      onDamage: ({ file }, lost) => {
        const damaged = this.#damaged.get(key) ?? new Map<string, Position>();
        this.#damaged.set(key, damaged);
        const all = damaged.get(file) ?? new Position();
        all.merge(lost);
        damaged.set(file, all);
        onDamage(key, join(this.#logs.directoryOf(key), file));
        topic?.replicator.lost(lost);
      },
      onCopied: (writer) => onCopied(key, writer),
    });
    const around = {
      ...this.#options,
      keepers: this.#keepers,
      ownBytes: this.#ownBytes,
      receiverOf: (name: string, keeper: KeeperRef) => this.#receivers.ofKeeper(name, keeper),
      prove: (name: string, keeper: KeeperRef, batches: readonly Batch[]) => this.passes.proven(name, keeper, batches),
    };
    const directory = this.#logs.directoryOf(key);
    topic = new KeptTopic({ key, log, limits, directory, isRemote: realms.isRemote(key) }, around);
    return topic;
  }

  /** Opens what this node keeps, and what it may have to give to keepers. */
  async start(): Promise<void> {
    const useless = this.#rights.uselessIn(this.#options.mesh);
    if (useless !== undefined) this.#options.onBroken(useless);
    // Large logs take seconds. Calls wait for them, and the next one tries again.
    for (const key of this.#kept.named) this.#topics.open(key).catch(this.#options.onBroken);
    for (const key of await this.#logs.stored())
      if (this.#options.realms.isRemote(key) || this.#keepers.of(key).length > 0) this.#openToGive(key);
  }

  /** Nobody of this linked mesh could be asked until now. */
  canReach(mesh: string): void {
    for (const topic of this.#topics.opened)
      if (topic.isRemote && meshOf(topic.key) === mesh && topic.replicator.keepers.length === 0) void topic.search();
  }

  #openToGive(key: string): void {
    // The node is closing, or `append` will say what is wrong with the disk.
    const opened = this.#topics.open(key).catch((error) => {
      if ((error as MeshError).code !== "MESH_E_CLOSED") this.#options.onBroken(error);
    });
    this.#during(opened);
  }

  #during(work: Promise<unknown>): void {
    const done = work.finally(() => this.#giving.delete(done));
    this.#giving.add(done);
  }

  /** `name`: a topic, or the pattern of several. */
  async #keepersChanged(name: string): Promise<void> {
    for (const topic of this.#topics.opened)
      if (isMeant(name, topic.key) && !topic.isRemote) topic.keepersAre(this.#keepers.of(topic.key));
    for (const key of await this.#logs.storedIn(realmOf(name)))
      if (isMeant(name, key) && this.#keepers.of(key).length > 0 && (await this.#logs.has(key))) this.#openToGive(key);
  }

  /** For what other nodes give or want. Rejects if this node does not keep the topic. */
  async #served(key: string): ReturnType<OpenTopics["use"]> {
    if (!this.#kept.has(key)) throw new MeshError("MESH_E_REFUSED", `this node does not keep ${key}`);
    this.#tenants.check(key);
    return this.#topics.use(key);
  }

  /** Throws what tells a member that another try would not help. */
  checkRight(key: string, from: IncomingRequest["from"], right: Right): void {
    const refusal = from.guest === undefined ? this.#rights.refusalOf(key, from, right) : undefined;
    if (refusal !== undefined) throw new TopicRefusal(refusal);
  }

  async #begin(key: string): Promise<void> {
    if (this.#topics.ready(key) !== undefined) return;
    await this.#tenants.add(key, this.#kept.limitsOf(key) ?? {});
    await this.#topics.open(key);
  }

  readonly give: StreamHandler = async (stream, incoming) => {
    const { body, from, signal } = incoming;
    const { topic: name, starts: incarnations } = decodeTopicGive(body);
    const key = this.#options.realms.keyFor(from, name);
    // A keeper that closes also brings events of others, which have rights of their own.
    const isOnlyOwn = [...decodePosition(incarnations).writers].every((writer) => writer === writerOf(from.id));
    if (isOnlyOwn) this.checkRight(key, from, "writers");
    const { topic, end } = await this.#served(key);
    // Otherwise the pass is stored with the first event.
    if (topic.log.seen.endsOf(writerOf(from.id)).length > 0) this.passes.met(key, from.id);
    const held = this.#held.of({ peerId: from.id, linkedMesh: from.guest?.mesh });
    const [channel, receive] = held.ofWriter(channelOf(stream), this.#receivers.ofWriter(key, incoming));
    signal.addEventListener("abort", channel.destroy);
    try {
      await topic.server.acceptPush(channel, body, from.id, receive);
    } finally {
      signal.removeEventListener("abort", channel.destroy);
      held.end();
      end();
    }
  };

  readonly serve: StreamHandler = async (stream, { body, from, signal }) => {
    const { topic: name, live, client } = decodeTopicRead(body);
    const key = this.#options.realms.keyFor(from, name, true);
    this.checkRight(key, from, "readers");
    const { topic, end } = await this.#served(key);
    const stopWatching = from.guest && this.#watchOffer(from, name, (refusal) => void stream.destroy(refusal));
    const goElsewhere = () => {
      const isAlone = this.#keepers.of(key).length === 0;
      if (live && !isAlone)
        stream.destroy(new MeshError("MESH_E_OVERLOADED", "this keeper takes no events now, others do"));
    };
    if (this.isShort) goElsewhere();
    this.#serving.add(goElsewhere);
    const held = this.#held.of({ peerId: from.id, linkedMesh: from.guest?.mesh });
    const reader = topic.activity?.follow({ id: from.id, name: from.name, client, isLive: live });
    try {
      await topic.server.read(held.ofReader(channelOf(stream)), body, signal, reader);
    } finally {
      stopWatching?.();
      this.#serving.delete(goElsewhere);
      reader?.onEnd();
      held.end();
      end();
    }
  };

  /** A link can end, or offer less, while a guest reads. */
  #watchOffer(from: IncomingRequest["from"], name: string, onEnd: (refusal: Error) => void): () => void {
    const look = () => {
      try {
        this.#options.realms.keyFor(from, name, true);
      } catch (error) {
        onEnd(error as Error);
      }
    };
    const timer = setInterval(look, LOOK_MS).unref();
    return () => clearInterval(timer);
  }

  /** Who has written? Guests hear it only of the topics that they may read. */
  readonly answerPass = async (incoming: IncomingRequest): Promise<Uint8Array> => {
    const { topic: name, starts: id } = decodeTopicGive(incoming.body);
    const key = this.#options.realms.keyFor(incoming.from, name, true);
    if (incoming.from.guest !== undefined && tenantOf(key) === undefined) {
      const { topic, end } = await this.#served(key);
      const hasWritten = topic.log.seen.endsOf(writerOf(Buffer.from(id).toString("hex"))).length > 0;
      end();
      if (!hasWritten) throw new TopicRefusal(`the node has not written to ${name}`);
    }
    return this.passes.answer(key, id);
  };

  /** Another keeper compares itself with this one, or has lost events of this node. */
  readonly compare = async ({ body, from }: IncomingRequest): Promise<Uint8Array> => {
    const { topic: name, digest } = decodeTopicCompare(body);
    const key = this.#options.realms.keyOf(name);
    if (!this.#kept.has(key)) {
      const topic = await this.#topics.existing(key);
      if (topic === undefined) throw new MeshError("MESH_E_REFUSED", `this node has no events of ${key}`);
      return topic.server.compare(body, from.id);
    }
    this.checkRight(key, from, "readers");
    const { topic, end } = await this.#served(key);
    try {
      const own = topic.server.compare(body, from.id);
      // This node fetches what it lacks.
      if (Buffer.compare(own, digest) !== 0) await this.#topics.open(key);
      return own;
    } finally {
      end();
    }
  };

  readonly incarnations = async ({ body, from }: IncomingRequest): Promise<Uint8Array> => {
    const key = this.#options.realms.keyFor(from, decodeTopicGive(body).topic, true);
    this.checkRight(key, from, "readers");
    const { topic, end } = await this.#served(key);
    try {
      return topic.server.incarnations(body);
    } finally {
      end();
    }
  };

  append(name: string, value: unknown, options?: AppendOptions, hooks?: AppendHooks): Promise<EventName> {
    return new Promise((resolve, reject) => {
      const done: Appended = (error, incarnation, n) =>
        error === undefined ? resolve({ incarnation, n }) : reject(error);
      this.add(name, value, options, done, hooks);
    });
  }

  /** The same with a callback: promises would take most of the time of a program that appends very many events. Throws for wrong arguments. */
  add(name: string, value: unknown, options: AppendOptions | undefined, done: Appended, hooks?: AppendHooks): void {
    const checked = options === undefined ? PLAIN : checkedAppend(options);
    const key = this.writableKeyOf(name, checked.mesh);
    this.addTo(key, this.encode(value, options), hooks === undefined ? checked : { ...checked, hooks }, done);
  }

  /** What the log stores for this event. */
  encode(value: unknown, options: AppendOptions | undefined): Uint8Array {
    const body = eventBody(value);
    const labels = options === undefined ? {} : checkedLabels(options);
    const isPlain = Object.values(labels).every((label) => label === undefined);
    return encodeEvent(
      isPlain ? { body } : { ...labels, headers: { ...this.#options.traceHeaders(), ...labels.headers }, body },
    );
  }

  /** `events`: as `encode` returns one. */
  addTo(key: string, events: Uint8Array | PackedEvents, how: Appending, done: Appended): void {
    // Events stay in order: what comes while others wait for the topic waits, too.
    const topic = this.#opening.has(key) ? undefined : this.#topics.ready(key);
    if (topic !== undefined) return void topic.replicator.add(events, how, done);
    this.#opening.set(key, (this.#opening.get(key) ?? 0) + 1);
    const opened = () => {
      const left = this.#opening.get(key)! - 1;
      if (left > 0) this.#opening.set(key, left);
      else this.#opening.delete(key);
    };
    this.#open(key).then(
      ({ replicator }) => {
        opened();
        replicator.add(events, how, done);
      },
      (error) => {
        opened();
        done(error, "", 0);
      },
    );
  }

  async #open(key: string): Promise<KeptTopic> {
    if (this.#options.realms.isRemote(key)) await this.#linked.checkWritable(key);
    return this.#topics.open(key);
  }

  /** How this node calls the topic: "<mesh>/<topic>". */
  keyOf(name: string, mesh?: string): string {
    return this.#options.realms.keyOf(name, mesh);
  }

  /** Whether its keepers are in a linked mesh. */
  isRemote(key: string): boolean {
    return this.#options.realms.isRemote(key);
  }

  /** The same. Throws if this node cannot append to the topic. */
  writableKeyOf(name: string, mesh: string | undefined): string {
    const known = mesh === undefined ? this.#ownKeys.get(name) : undefined;
    if (known !== undefined) return known;
    const key = this.#options.realms.keyOf(name, mesh);
    const tenant = tenantOf(key);
    if (tenant !== undefined) throw new MeshError("MESH_E_REFUSED", `only nodes of ${tenant} append to ${name}`);
    if (mesh === undefined) setNewest(this.#ownKeys, name, key, MAX_READ);
    return key;
  }

  /** `event`: as `encodeEvent` has written it. */
  store(
    key: string,
    event: Uint8Array,
    { copies, timeoutMs }: { readonly copies: number; readonly timeoutMs: number },
    hooks?: AppendHooks,
  ): Promise<EventName> {
    return new Promise((resolve, reject) => {
      const done: Appended = (error, incarnation, n) =>
        error === undefined ? resolve({ incarnation, n }) : reject(error);
      this.addTo(key, event, { copies, timeoutMs, hooks }, done);
    });
  }

  /** The keeper that hands out the work of the topic's groups: the one that has run longest. Undefined if there is none. */
  leaderOf(key: string): string | undefined {
    const { self, directories } = this.#options;
    const { startedAtMs = Number.POSITIVE_INFINITY, servesGroups = false } = directories.byId(self)?.record ?? {};
    const own = servesGroups && this.#kept.has(key) ? [{ id: self, startedAtMs }] : [];
    const all = [...this.#keepers.serversOf(key), ...own];
    const isBefore = (one: (typeof all)[number], other: (typeof all)[number]) =>
      one.startedAtMs - other.startedAtMs || (one.id < other.id ? -1 : 1);
    return all.sort(isBefore)[0]?.id;
  }

  /** All events that this node has or had. */
  async seenOf(key: string): Promise<Position> {
    const { topic, end } = await this.#topics.use(key);
    end();
    return topic.log.seen.copy();
  }

  keeps(key: string): boolean {
    return this.#kept.has(key);
  }

  /** Undefined if this node does not keep the topic. */
  limitsOf(key: string): KeepLimits | undefined {
    return this.#kept.limitsOf(key);
  }

  /** Undefined if this node has no events of the topic. */
  async logOf(key: string): Promise<Log | undefined> {
    return (await this.#topics.existing(key).catch(() => undefined))?.log;
  }

  /** Waits until keepers have what this node has appended, but not for long. */
  async handedOver(key: string): Promise<void> {
    const topic = await this.#topics.existing(key).catch(() => undefined);
    if (topic !== undefined) await this.#settle([topic]);
  }

  /** Changes when events of this node have come back to its disk from others. */
  async returnedTo(key: string): Promise<number> {
    return (await this.#topics.open(key)).restores;
  }

  /** The position with this node's events from number `first` to `last`. */
  async withOwn(key: string, position: Position, first: number, last: EventName): Promise<Position> {
    const { log } = await this.#topics.open(key);
    const all = position.rebasedOn(new Incarnations(log.seen.incarnations));
    all.add(writerOf(this.#options.self), last.incarnation, first, last.n);
    return all;
  }

  /** The last events that this node has appended, and still has on its disk. */
  async *ownEvents(key: string, last: number): AsyncGenerator<OwnEvent> {
    const { log } = await this.#topics.open(key);
    const writer = writerOf(this.#options.self);
    const all = log.seen.copy();
    const position = log.seen.copy();
    for (const { incarnation, n } of log.seen.endsOf(writer))
      position.remove(writer, incarnation, Math.max(1, n - last + 1), n);
    if (position.contains(all)) return;
    for await (const batches of log.read(position)) {
      for (const batch of batches) {
        if (batch.writer !== writer) continue;
        let { first: n } = batch;
        for (const event of eventsOf(batch)) yield { name: { incarnation: batch.incarnation, n: n++ }, event };
      }
      // Others may send their events faster than this reads.
      if (position.contains(all)) return;
    }
  }

  /** For a member that has no disk. Otherwise each of its events would have a writer of its own. */
  readonly appendFor = async ({ body, from }: IncomingRequest): Promise<Uint8Array> => {
    const { topic, starts: event } = decodeTopicGive(body);
    const key = this.#options.realms.keyOf(topic);
    if (from.guest !== undefined || !this.#kept.has(key))
      throw new MeshError("MESH_E_REFUSED", `this node does not keep ${key} for you`);
    const refusal = this.#rights.refusalOf(key, from, "writers");
    if (refusal !== undefined) throw new NotOffered(refusal);
    await this.#space.check();
    return asJson((await this.store(key, new Uint8Array(event), checkedAppend())).n);
  };

  read(
    name: string,
    options?: ReadTopicOptions,
    { includeExpired = false, client, untaken = () => 0, place, isHandedOn = false }: ReadFor = {},
  ): BatchIterator<ReadEvent> {
    const reading = new AbortController();
    const isPartLive = options?.last !== undefined && options.live !== false;
    const asked = {
      askedAtMs: REAL_CLOCK.nowMs(),
      untaken: () => elements.untaken + untaken(),
      includeExpired,
      client,
      offset: place,
      seenBefore: Promise.resolve(isPartLive ? this.#seenNow(() => this.keyOf(name, options.mesh)) : undefined),
    };
    const chunks = this.#readChunks(reading, asked, name, options);
    const stop = (reason: MeshError) => reading.abort(reason);
    const elements: BatchIterator<ReadEvent> = isHandedOn
      ? new BatchIterator(chunks, { onReturn: () => stop(LEFT) })
      : this.handOut(chunks, { includeExpired, signal: options?.signal, stop });
    return elements;
  }

  /** Gives the events to a program, and traces what it does with them. */
  handOut(
    chunks: AsyncGenerator<readonly ReadEvent[]>,
    { includeExpired = false, signal, stop }: HandOutOptions,
  ): BatchIterator<ReadEvent> {
    const traces: (() => void)[] = [];
    return new BatchIterator(chunks, {
      onNext: (event) => {
        const { labels } = event;
        if (labels === undefined) return true;
        // The program may have taken long with the event before.
        if (!includeExpired && isExpired(labels)) return false;
        if (event.headers.traceparent !== undefined) traces.push(this.#options.onTraced(event));
        return true;
      },
      onDone: () => {
        while (traces.length > 0) traces.pop()!();
      },
      // A program with a signal knows when to end.
      onBegin: () => signal ?? onBrowserGone(() => stop(BROWSER_LEFT)),
      onReturn: () => stop(LEFT),
    });
  }

  /** What this node and its programs have of a topic. */
  async #seenNow(keyOf: () => string): Promise<Position | undefined> {
    try {
      const key = keyOf();
      const seen = new Position();
      for (const reading of this.#readings.values()) if (reading.key === key) seen.merge(reading.position);
      seen.merge(this.#read.get(key) ?? new Position());
      const topic = await this.#topics.existing(key);
      if (topic !== undefined) seen.merge(topic.log.seen);
      return seen;
    } catch {
      // The loop will say what is wrong.
      return undefined;
    }
  }

  async *#readChunks(
    reading: AbortController,
    asked: Pick<Reading, "askedAtMs" | "untaken" | "includeExpired" | "client" | "offset"> & {
      readonly seenBefore: Promise<Position | undefined>;
    },
    name: string,
    options: ReadTopicOptions = {},
  ): AsyncGenerator<readonly ReadEvent[]> {
    let key = this.#options.realms.keyOf(name, options.mesh);
    // A database without a position answers null.
    const position = positionAfter(options.after ?? undefined);
    const beginning = checkedBeginning(options);
    const given = checkedSignal(options.signal);
    const { live = true, from, looks } = options;
    const timeoutMs = checkedTimeout(options.timeoutMs, READ_MS);
    const filter = { key: checkedFilter(options.key) };
    const stop = () => reading.abort(given?.reason);
    given?.addEventListener("abort", stop);
    if (given?.aborted === true) stop();
    // A program can begin with the loop long after it has called `read`.
    if (this.#stop.signal.aborted) reading.abort(closing());
    const { signal } = reading;
    this.#readings.set(reading, { live, key, position });
    try {
      let seenBefore = await asked.seenBefore;
      const meant = from === "disk" ? key : await this.#linked.keyToRead(key, signal, live ? NEVER_MS : timeoutMs);
      if (meant !== key) {
        key = meant;
        this.#readings.set(reading, { live, key, position });
        seenBefore &&= await this.#seenNow(() => meant);
      }
      const question: Reading = {
        ...asked,
        ...filter,
        seenBefore,
        position,
        beginning,
        live,
        looks,
        timeoutMs,
        signal,
      };
      if (!signal.aborted) yield* this.#readTopic(key, question, from);
      // Otherwise the program would take this for the end of the topic.
      if (signal.reason === BROWSER_LEFT || (!live && signal.reason !== LEFT)) signal.throwIfAborted();
    } catch (error) {
      if (!signal.aborted || signal.reason === BROWSER_LEFT || !live) throw error;
    } finally {
      given?.removeEventListener("abort", stop);
      this.#readings.delete(reading);
      setNewest(this.#read, key, position, MAX_READ);
    }
  }

  async *#readTopic(
    key: string,
    reading: Reading,
    from: ReadTopicOptions["from"],
  ): AsyncGenerator<readonly ReadEvent[]> {
    if (this.#kept.has(key)) this.#tenants.check(key);
    const { topic, end } = await this.#topics.use(key);
    const { position, live, looks, untaken, client } = reading;
    const { self: id, directories } = this.#options;
    const name = directories.byId(id)?.name;
    const reader = live && !looks ? topic.activity?.follow({ id, name, client, isLive: true, untaken }) : undefined;
    reader?.onStart(position);
    try {
      yield* from === "disk" ? topic.reader.readDisk(reading) : topic.reader.read(reading);
    } finally {
      reader?.onEnd();
      end();
    }
  }

  readonly status = async ({ body }: IncomingRequest): Promise<Uint8Array> => {
    const key = this.#options.realms.keyOf(decodeTopicGive(body).topic);
    const keeps = this.#kept.has(key);
    const topic = await this.#topics.existing(key);
    if (topic === undefined) return asJson<TopicStatus>({ keeps, bytes: 0, waiting: 0, position: "" });
    const { log, waiting, troubles } = topic;
    if (!keeps) await this.#settle([topic]);
    const position = positionToText(log.seen);
    const groups = keeps ? await this.groupsOf(key) : [];
    const own = keeps ? 0 : waiting.count;
    return asJson<TopicStatus>({ keeps, bytes: log.bytes, waiting: own, position, troubles, groups });
  };

  /** Waits until keepers have confirmed what this node has sent, but not for long. */
  async #settle(topics: readonly KeptTopic[]): Promise<void> {
    const untilMs = REAL_CLOCK.nowMs() + SETTLE_MS;
    const own = topics.filter(({ limits, waiting }) => limits === undefined && waiting.count > 0);
    await Promise.all(own.map(({ replicator }) => replicator.wait({ kind: "handed-over", untilMs })));
  }

  readonly answerActivity = async ({ body }: IncomingRequest): Promise<Uint8Array> => {
    const key = this.#options.realms.keyOf(decodeTopicGive(body).topic);
    const { topic, end } = await this.#served(key);
    try {
      return asJson(topic.activity?.figures);
    } finally {
      end();
    }
  };

  readonly answerFigures = async () => asJson(await this.figures());

  /** Of the node's own mesh. */
  async figures(): Promise<readonly TopicFigures[]> {
    const isShown = (key: string) => meshOf(key) === this.#options.mesh && !isGroupsTopic(key);
    const keys = (await this.#logs.stored()).filter(isShown);
    // A log that cannot be opened has warned the operator.
    const found = await Promise.all(keys.map((key) => this.#topics.open(key).catch(() => undefined)));
    const topics = found.filter((topic) => topic !== undefined);
    await this.#settle(topics);
    const all: TopicFigures[] = [];
    for (const topic of topics) {
      const { key } = topic;
      // Other nodes may have given the events again.
      const lacking = [...(this.#damaged.get(key)?.values() ?? [])].filter((lost) => !topic.log.seen.contains(lost));
      const clients = this.clientsOf(key);
      const groups = topic.limits === undefined ? [] : await this.groupsOf(key);
      const own = { damagedFiles: lacking.length, maxOwnBytes: this.#ownBytes };
      all.push(await figuresOf(topic, { ...own, clients, groups, mqtt: this.mqttOf(key) }));
    }
    return mostImportant(all);
  }

  sizes(): Record<string, number> {
    const { opened } = this.#topics;
    return {
      topicLogs: opened.length,
      topicReadings: this.#readings.size,
      topicTenants: this.#tenants.size,
      topicNamesElsewhere: this.#linked.size,
      topicHeldBytes: this.#held.size,
      topicReaders: opened.reduce((sum, { activity }) => sum + (activity?.size ?? 0), 0),
      topicHandOvers: opened.reduce((sum, { replicator }) => sum + replicator.size, 0),
      topicSearches: opened.filter(({ isRemote, replicator }) => isRemote && replicator.keepers.length === 0).length,
    };
  }

  /** Waits until each topic that has another keeper has one with all that this node has, but no longer than this. Resolves with the time that it took. */
  async handOver(timeoutMs: number): Promise<number> {
    const startedAtMs = performance.now();
    // A node that has just started may still open what it has to give.
    await Promise.all(this.#giving);
    if (this.#topics.opened.length === 0) return 0;
    const handOver = async ({ key, replicator, hasCopies, limits, waiting }: KeptTopic) => {
      if (await replicator.close(timeoutMs)) return;
      if (limits === undefined && !hasCopies) return this.#options.onUnsent(key, waiting.count);
      // A keeper that closes at the same time takes nothing, and leaves soon.
      const untilMs = REAL_CLOCK.nowMs() + LEAVING_MS;
      if ((await replicator.wait({ kind: "handed-over", untilMs })).isMet) return;
      const { held } = replicator.options.log;
      if (replicator.keepers.some(({ id }) => replicator.toldBy(id)?.contains(held) === true)) return;
      const [keeper] = replicator.keepers;
      const why = replicator.states.find(({ error }) => error !== undefined)?.error ?? "it has not confirmed them";
      if (keeper !== undefined) this.#options.onNotPassedOn(key, keeper.name ?? keeper.id, why);
    };
    await Promise.all(this.#topics.opened.map(handOver));
    return Math.min(performance.now() - startedAtMs, timeoutMs);
  }

  /** Ends the loops that would go on for ever. Others may belong to a running handler, which still needs the rest. */
  endLive(): void {
    for (const [reading, { live }] of this.#readings) if (live) reading.abort(closing());
  }

  async close(): Promise<void> {
    for (const reading of this.#readings.keys()) reading.abort(closing());
    this.#stop.abort();
    clearInterval(this.#noting);
    this.#keepers.stop();
    await this.#topics.close();
  }
}

const closing = () => new MeshError("MESH_E_CLOSED", "the node is closing");
const asJson = <T>(value: T): Uint8Array => Buffer.from(JSON.stringify(value));
