/**
 * Passes appended events to the replica, which is this node's copy of their topic. The events stay in order while the
 * replica opens, or while the node frees space on a nearly full disk.
 *
 * `Topics` owns this class, which holds one counter for each topic with waiting appends.
 */
import type { Appended, PackedEvents } from "@meshwork/log";
import type { Appending } from "@meshwork/replicator";
import type { MeshClock } from "../../time/mesh-clock.js";
import { followSteps } from "../../time/waiting-events.js";
import type { LinkedTopics } from "../access/linked-topics.js";
import type { DiskReserve } from "./disk-reserve.js";
import type { Replica } from "./replica.js";
import type { Replicas } from "./replicas.js";
import type { UnopenedTopics } from "./unopened-topics.js";

export class Appends {
  readonly #replicas: Replicas;
  readonly #linked: LinkedTopics;
  readonly #reserve: DiskReserve;
  readonly #unopened: UnopenedTopics;
  readonly #time: MeshClock;
  /** Counts, for each topic, the appends that wait for the topic's log to open or for disk space. */
  readonly #waiting = new Map<string, number>();
  /** The latest attempt to free disk space (`DiskReserve.makeRoom`) that an append has had to wait for. */
  #room: Promise<void> | undefined;

  constructor(
    replicas: Replicas,
    linked: LinkedTopics,
    reserve: DiskReserve,
    unopened: UnopenedTopics,
    time: MeshClock,
  ) {
    this.#time = time;
    this.#unopened = unopened;
    this.#reserve = reserve;
    this.#replicas = replicas;
    this.#linked = linked;
  }

  add(key: string, events: Uint8Array | PackedEvents, how: Appending, done: Appended): void {
    // If earlier appends to this topic are still waiting, queue this append behind them to keep the order.
    const replica = this.#waiting.has(key) ? undefined : this.#replicas.ready(key);
    const isMakingRoom = replica?.space.isTight && this.#reserve.makeRoom(replica.space) !== undefined;
    const waitsForRoom = isMakingRoom && replica.space.isNearFloor;
    if (replica !== undefined && !waitsForRoom) return void replica.replicator.appender.add(events, how, done);
    this.#count(key, 1);
    const endWaiting = followSteps(this.#time, events);
    this.#open(key).then(
      ({ replicator }) => {
        this.#count(key, -1);
        endWaiting();
        replicator.appender.add(events, how, done);
      },
      (error) => {
        this.#count(key, -1);
        if (error.code === "MESH_E_DATA_DIR") this.#unopened.failed(key, error);
        done(error, "", 0);
      },
    );
  }

  #count(key: string, change: number): void {
    const count = (this.#waiting.get(key) ?? 0) + change;
    if (count > 0) this.#waiting.set(key, count);
    else this.#waiting.delete(key);
  }

  async #open(key: string): Promise<Replica> {
    const checking = this.#linked.checkWritable(key);
    if (checking !== undefined) await checking;
    const replica = await this.#replicas.open(key);
    // Always await `#room`, so that this append cannot overtake earlier appends that are still waiting for disk space.
    if (replica.space.isNearFloor) this.#room = this.#reserve.makeRoom(replica.space) ?? this.#room;
    await this.#room;
    return replica;
  }
}
