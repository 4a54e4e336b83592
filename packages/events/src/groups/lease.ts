/**
 * A lease is a mesh-wide lock on a topic, which one node holds at a time. `derive` uses it so that only one node
 * computes the results.
 */
import { createHash } from "node:crypto";
import { MeshError } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import { hasRoomForGroup } from "@meshwork/protocol";
import type { Topic } from "../topics/topic.js";
import type { Groups } from "./groups.js";
import { LEASE_JOB } from "./lease-source.js";

/** When a node gives a lease back, it tries for this long to notify the keeper that granted the lease. */
const GIVE_BACK_MS = 1_000;
const NAME_DIGITS = 12;
/**
 * A node waits this long for a lease after reaching the keeper that grants leases. Then it assumes that another node
 * holds the lease.
 */
const BUSY_MS = 500;

/**
 * Whether the topic's name is short enough for a lease (a mesh-wide lock on the topic). A lease is implemented as a
 * group, and the names of a topic and its group have a limited total length.
 */
export const hasRoomForLease = ({ name }: Topic): boolean => hasRoomForGroup(name, "0".repeat(NAME_DIGITS));

export interface LeaseOptions {
  readonly groups: Groups;
  readonly clock: Clock;
  readonly topic: Topic;
  /** An arbitrary string that distinguishes the leases of one topic. */
  readonly purpose: string;
  /** The name under which keepers know the lease. By default, it is a digest of `purpose`. */
  readonly name?: string;
  /** The node gives the lease back, or stops waiting for it, when this signal aborts. */
  readonly signal: AbortSignal;
  /**
   * Called shortly after this node's request for the lease has reached a keeper. If this node does not have the lease
   * by then, it can assume that another node holds it. The call can also come when this node already has the lease.
   */
  readonly onBusy: () => void;
}

/** Resolves when this node holds the lease, with a signal that aborts when the node has lost it. */
export function acquireLease(options: LeaseOptions): Promise<AbortSignal> {
  const { groups, clock, topic, purpose, name, signal, onBusy } = options;
  const held = new AbortController();
  return new Promise((resolve, reject) => {
    const giveBack: (() => void)[] = [];
    let cancelBusy = () => {};
    const { joined, leave } = groups.join(topic, {
      group: name ?? createHash("sha256").update(purpose).digest("hex").slice(0, NAME_DIGITS),
      parallel: 1,
      retries: Number.MAX_SAFE_INTEGER,
      isAlone: true,
      onJob: ({ id }, answer) => {
        if (id !== LEASE_JOB.id || held.signal.aborted) return answer({ isBack: true });
        giveBack.push(() => answer({ isBack: true }));
        resolve(held.signal);
      },
      // `onBusy` reports that another node holds the lease. Start its timer only when the leader has answered. The
      // promise `joined` is not suitable for this, because it also resolves if no leader answers.
      onJoined: () => {
        cancelBusy();
        if (!held.signal.aborted) cancelBusy = clock.after(BUSY_MS, onBusy);
      },
      // Give up the lease when this node loses contact with the keeper that granted it. Another node may hold the lease
      // by now, for example if this machine was suspended.
      onLost: () => {
        if (giveBack.length > 0) end(new MeshError("MESH_E_PEER_LOST", "the keeper is gone"));
      },
    });
    joined.catch(reject);
    const end = (reason: unknown) => {
      signal.removeEventListener("abort", stop);
      cancelBusy();
      held.abort(reason);
      for (const back of giveBack.splice(0)) back();
      reject(reason);
      void leave(GIVE_BACK_MS);
    };
    const stop = () => end(signal.reason);
    signal.addEventListener("abort", stop);
    if (signal.aborted) stop();
  });
}
