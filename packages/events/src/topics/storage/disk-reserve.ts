/**
 * Monitors the free disk space of a node's topics. When a disk is low on space, the node deletes old events, as far as
 * each topic's settings allow. If that is not enough, it refuses events from other nodes. Those nodes keep the events
 * and retry later.
 *
 * `Topics` owns this object. The object runs one round of deletions at a time. It holds one listener for each remote
 * reader, so that live readers can be sent to another keeper when this node refuses events.
 */
import { allSettled, type MeshError } from "@meshwork/base";
import type { EventsHost } from "../../host.js";
import { CHECK_MS, checkReserve, diskOf, reserveError } from "./disk-space.js";
import type { Replica } from "./replica.js";
import type { Replicas } from "./replicas.js";
import type { TopicSpace } from "./topic-space.js";

/**
 * Each call of `watch` measures the free disk space for this many topics, which take turns. In addition, it measures
 * the space for all topics that have readers or lack space.
 */
const WATCHED_TOPICS = 32;

export class DiskReserve {
  readonly #host: EventsHost;
  readonly #replicas: Replicas;
  readonly #listeners = new Set<{ readonly replica: Replica; readonly listener: () => void }>();
  #round: Promise<void> | undefined;
  /** If an attempt to free disk space has freed nothing, the next attempt waits until this time. */
  #nextRoundAtMs = Number.NEGATIVE_INFINITY;
  /**
   * The earliest time for the next attempt to free space on a nearly full disk. `#nextRoundAtMs` is the corresponding
   * time for a disk that is merely low on space. The two times are separate because topics may delete more once the
   * disk is nearly full, so an attempt can succeed where the last attempt freed nothing.
   */
  #nextTightRoundAtMs = Number.NEGATIVE_INFINITY;
  #watched = 0;
  #isShort = false;
  /** Whether the node has refused events since `watch` last found room. */
  #refuses = false;

  constructor(host: EventsHost, replicas: Replicas) {
    this.#host = host;
    this.#replicas = replicas;
  }

  /** Whether the last call of `watch` found a kept topic that refuses events for lack of disk space. */
  get isShort(): boolean {
    return this.#isShort;
  }

  /**
   * Checks the free space on the topic's disk. Returns undefined at once if a recent measurement has shown enough
   * space. Otherwise returns a promise, which rejects with MESH_E_OVERLOADED if there is too little space.
   */
  check(key: string): Promise<void> | undefined {
    const space = this.#replicas.ready(key)?.space;
    if (space?.isFresh && !space.isShort) return undefined;
    return this.#check(key).catch((error: MeshError) => {
      if (error.code === "MESH_E_OVERLOADED") this.#report(error);
      throw error;
    });
  }

  #report(error: MeshError): void {
    this.#host.report({ kind: "disk-full", error }, () => this.#refuses);
    this.#refuses = true;
  }

  async #check(key: string): Promise<void> {
    const folder = diskOf(this.#host, key);
    const { space } = this.#replicas.ready(key) ?? (await this.#replicas.existing(key)) ?? {};
    if (space === undefined) return checkReserve(folder);
    if (!space.isFresh) await space.measure();
    if (space.isTight || !space.takesCopies) await this.makeRoom(space);
    if (!space.takesCopies) throw reserveError(folder.path, space.last!);
  }

  /**
   * Deletes old events on disks that are low on space, as far as each topic's settings allow. All topics take part,
   * because one topic can occupy the space that another topic needs. Never rejects. Returns undefined if a recent
   * attempt has freed nothing.
   */
  makeRoom({ isTight }: TopicSpace): Promise<void> | undefined {
    const dueAtMs = isTight ? this.#nextTightRoundAtMs : this.#nextRoundAtMs;
    if (this.#host.clock.nowMs() >= dueAtMs) this.#round ??= this.#runRound(isTight);
    return this.#round;
  }

  async #runRound(isTight: boolean): Promise<void> {
    const { opened } = this.#replicas;
    const outcomes = await allSettled(opened.map((replica) => replica.makeRoom()));
    if (outcomes.some((outcome) => outcome.status === "fulfilled" && outcome.value))
      await allSettled(opened.filter(({ space }) => space.isShort).map(({ space }) => space.measure()));
    else {
      this.#nextRoundAtMs = this.#host.clock.nowMs() + CHECK_MS;
      if (isTight) this.#nextTightRoundAtMs = this.#nextRoundAtMs;
    }
    this.#round = undefined;
  }

  /**
   * Measures the free disk space. A keeper calls this regularly. A keeper that lacks space accepts no new events, and
   * so could not hand them out to a group's workers. This method then announces that other keepers should lead the
   * groups.
   */
  async watch(): Promise<void> {
    const kept = this.#replicas.opened.filter(({ limits }) => limits !== undefined);
    const first = this.#watched < kept.length ? this.#watched : 0;
    this.#watched = first + WATCHED_TOPICS;
    const due = new Set([
      ...kept.slice(first, this.#watched),
      ...kept.filter(({ space }) => space.isShort),
      ...[...this.#listeners].map(({ replica }) => replica),
    ]);
    await allSettled([...due].map(({ space }) => space.measure()));
    const short = kept.find(({ space }) => space.isShort);
    if (short !== undefined) await this.makeRoom(short.space);
    for (const { replica, listener } of [...this.#listeners]) if (!replica.space.takesCopies) listener();
    const refusal = await this.#refusalAmong(kept);
    if (refusal === undefined) this.#refuses = false;
    else this.#report(refusal);
    if ((refusal !== undefined) === this.#isShort) return;
    this.#isShort = refusal !== undefined;
    this.#host.members.setServesGroups(!this.#isShort);
  }

  async #refusalAmong(kept: readonly Replica[]): Promise<MeshError | undefined> {
    // A node that keeps topics by a pattern such as `*` may have no topic yet. In that case, check the free space of
    // the folder in which topics will be created.
    if (kept.length === 0)
      return checkReserve(diskOf(this.#host, "")).then(
        () => undefined,
        (error: MeshError) => error,
      );
    const short = kept.find(({ space }) => !space.takesCopies);
    return short && reserveError(diskOf(this.#host, short.key).path, short.space.last!);
  }

  /**
   * Calls the listener whenever the topic is found to refuse events for lack of disk space. Returns a function that
   * removes the listener.
   */
  onShort(replica: Replica, listener: () => void): () => void {
    const entry = { replica, listener };
    if (this.#isShort && !replica.space.takesCopies) listener();
    this.#listeners.add(entry);
    return () => this.#listeners.delete(entry);
  }
}
