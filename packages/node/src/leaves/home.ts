/**
 * Answers visits. A visit is the request with which a leaf asks for a list of keepers and for a home. Any member that
 * gets a visit replies with the list. If the member is a keeper, it also becomes the leaf's home. The leaf stays
 * registered at its home until their connection ends.
 *
 * `MemberLeaves` owns this object and ends it with `stop`. The number of leaves is limited by `maxLeafConnections`, and
 * their memory by the pool `overhead`.
 */
import { createHash } from "node:crypto";
import { peerUser, type Share } from "@meshwork/base";
import {
  encodeRecord,
  keepersFor,
  LEAF_OPERATIONS,
  LEAF_VISIT,
  LEAF_WELCOME,
  type LeafPresence,
  type LeafReport,
  type LeafVisit,
  type NodeRecord,
  stableRecord,
} from "@meshwork/protocol";
import type { TransportEvent } from "@meshwork/transport";
import type { Handler } from "../api/types.js";
import type { Departure, KnownLeaves } from "./known-leaves.js";
import { ask, type LeafParts } from "./leaf-parts.js";
import { provenLeaf } from "./proofs.js";

/** How often a home checks whether its leaves must be notified of a change. */
const CHECK_MS = 1_000;
/**
 * Each second, a home checks at most this many leaves. It checks whether a leaf has the current list of keepers,
 * charter and rules. Each outdated leaf is told to request an update, so the limit spreads these requests over time.
 */
const LEAVES_PER_CHECK = 200;
/** The approximate memory that a home needs for one leaf, including its connection but not its streams. */
const VISIT_BYTES = 32 * 1024;

interface Visit extends LeafVisit {
  readonly share: Share;
  /**
   * One version string for the list of keepers, the charter and the rules. The leaf has received this version, or has
   * been told to fetch it.
   */
  version: string;
  readonly release: () => void;
  readonly depart: (departure: Departure) => void;
  receivedPackets: number;
  heardMs: number;
}

export class Home {
  /** Called when a leaf connects to this home or leaves it. */
  onReport: (report: LeafReport) => void = () => {};
  /** Called every `CHECK_MS`, when the home checks its leaves. */
  onCheck: () => void = () => {};
  readonly #parts: LeafParts;
  readonly #known: KnownLeaves;
  readonly #visits = new Map<string, Visit>();
  /**
   * Caches the record of each keeper of the mesh, and a hash for that record. The cache is cleared when a keeper joins,
   * changes its record or departs.
   */
  #keepers: ReadonlyMap<NodeRecord, Buffer> | undefined;
  #unchecked: string[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(parts: LeafParts, known: KnownLeaves) {
    this.#parts = parts;
    this.#known = known;
  }

  get size(): number {
    return this.#visits.size;
  }

  has(id: string): boolean {
    return this.#visits.has(id);
  }

  reports(): LeafReport[] {
    return [...this.#visits].map(([id, { presence }]) => ({ id, presence }));
  }

  readonly answer: Handler = ({ from: { id }, body }) => {
    const { directories, identity, transport, admissions, options } = this.#parts;
    const visit = LEAF_VISIT.decode(body);
    const { keepers, version, ...welcome } = this.#welcomeFor(id, visit);
    const takesLeaves = directories.byId(identity.id)?.record.takesLeaves === true && !this.#isStopped;
    const isHome = visit.presence !== undefined && takesLeaves && transport.isConnected(id);
    if (isHome) this.#begin(id, visit, visit.presence, version);
    const admission = admissions.of(options.mesh);
    return {
      body: LEAF_WELCOME.encode({
        ...welcome,
        isHome,
        keepers: welcome.keepersDigest === visit.keepersDigest ? [] : keepers,
        charter: (admission?.serial ?? 0) > visit.charterSerial ? admission?.charter?.bytes : undefined,
      }),
    };
  };

  /** Call this when a keeper has joined, changed its record, or departed. */
  keepersChanged(): void {
    this.#keepers = undefined;
  }

  #welcomeFor(id: string, visit: LeafVisit) {
    const { directories, identity, admissions, options } = this.#parts;
    this.#keepers ??= new Map(
      directories
        .entries({ mesh: options.mesh })
        .flatMap(({ record }) => (record.keeps?.length ? stableRecord(record) : []))
        .sort((one, other) => (one.id < other.id ? -1 : 1))
        .map((record) => [record, hashOf(encodeRecord(record))]),
    );
    const all = this.#keepers;
    const keepers = keepersFor(id, identity.id, [...all.keys()], visit);
    const keepersDigest = hashOf(Buffer.concat(keepers.map((record) => all.get(record)!))).readUIntBE(0, 6);
    const { serial: rulesSerial, digest: rulesDigest } = admissions.rulesVersionOf(options.mesh) ?? {};
    const isPartial = keepers.length < all.size;
    const version = `${keepersDigest} ${isPartial} ${admissions.of(options.mesh)?.serial} ${rulesDigest}`;
    return { keepers, keepersDigest, isPartial, rulesSerial, rulesDigest, version };
  }

  #begin(id: string, visit: LeafVisit, presence: LeafPresence, version: string): void {
    const { transport, identity } = this.#parts;
    const entry = provenLeaf(this.#parts, id, identity.id, presence);
    const before = this.#visits.get(id);
    const share = before?.share ?? transport.shares.open(peerUser(id));
    if (before === undefined) share.hold("overhead", VISIT_BYTES);
    const isNews = before === undefined || Buffer.compare(before.presence!.record, presence.record) !== 0;
    this.#visits.set(id, {
      ...{ ...visit, share, version, receivedPackets: 0, heardMs: performance.now() },
      release: before?.release ?? transport.hold(id, "leaf"),
      depart: isNews ? this.#known.add(entry, identity.id) : before.depart,
    });
    this.#timer ??= setInterval(() => this.#check(), CHECK_MS).unref();
    if (isNews) this.onReport({ id, presence });
  }

  onTransportEvent(event: TransportEvent): void {
    // When a leaf opens a new connection, this home treats the leaf's previous connection as ended. That is needed
    // because a restarted leaf connects again before its previous connection has timed out.
    if (event.kind === "peer-connected") this.#end(event.peer.id, false);
    else if (event.kind === "peer-lost") this.#end(event.peerId, event.reason === "shutdown");
  }

  #end(id: string, hasStopped: boolean): void {
    const visit = this.#visits.get(id);
    if (visit === undefined) return;
    const departure = { hasStopped, silentMs: hasStopped ? 0 : performance.now() - visit.heardMs };
    this.#visits.delete(id);
    visit.release();
    visit.share.close();
    visit.depart(departure);
    this.onReport({ id, ...departure });
    if (this.#visits.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #check(): void {
    const { transport } = this.#parts;
    this.onCheck();
    if (this.#unchecked.length === 0) this.#unchecked = [...this.#visits.keys()];
    for (const id of this.#unchecked.splice(0, LEAVES_PER_CHECK)) {
      const [visit, counters] = [this.#visits.get(id), transport.countersOf(id)];
      if (visit === undefined || counters === undefined) continue;
      if (counters.receivedPackets !== visit.receivedPackets) visit.heardMs = performance.now();
      visit.receivedPackets = counters.receivedPackets;
      const { version } = this.#welcomeFor(id, visit);
      if (version === visit.version) continue;
      visit.version = version;
      // Tell the leaf to fetch the new list of keepers, charter and rules. This can fail if the leaf is busy or its
      // uplink is down. Clearing `visit.version` marks the leaf as outdated, so that the next periodic check tells it
      // again.
      ask(this.#parts, id, LEAF_OPERATIONS.news).catch(() => {
        visit.version = "";
      });
    }
  }

  stop(): void {
    this.#isStopped = true;
    for (const id of [...this.#visits.keys()]) this.#end(id, false);
  }
}

const hashOf = (bytes: Uint8Array): Buffer => createHash("sha256").update(bytes).digest();
