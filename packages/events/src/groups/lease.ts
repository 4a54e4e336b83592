/**
 * A lease is a mesh-wide lock on a topic, which one node holds at a time. `derive` uses it so that only one node
 * computes the results.
 */
import { createHash } from "node:crypto";
import type { Clock } from "@meshwork/log";
import { hasRoomForGroup, MeshError } from "@meshwork/protocol";
import type { Topic } from "../topics/topic.js";
import type { Groups } from "./groups.js";
import { LEASE_JOB } from "./lease-source.js";

/** A node tries for this long to tell the leader that it gives the lease back. */
const GIVE_BACK_MS = 1_000;
const NAME_DIGITS = 12;
/**
 * If this node has not received the lease this long after reaching the leader, it assumes that another node holds the
 * lease.
 */
const BUSY_MS = 500;

/** Whether the topic's name is short enough for a lease. */
export const hasRoomForLease = ({ name }: Topic): boolean => hasRoomForGroup(name, "0".repeat(NAME_DIGITS));

export interface LeaseOptions {
  readonly groups: Groups;
  readonly clock: Clock;
  readonly topic: Topic;
  /** An arbitrary string that distinguishes the leases of one topic. */
  readonly purpose: string;
  /** The node gives the lease back, or stops waiting for it, when this signal aborts. */
  readonly signal: AbortSignal;
  /** Called when another node holds the lease. It may also be called after this node has got the lease. */
  readonly onBusy: () => void;
}

/** Resolves when this node holds the lease, with a signal that aborts when the node has lost it. */
export function acquireLease({ groups, clock, topic, purpose, signal, onBusy }: LeaseOptions): Promise<AbortSignal> {
  const held = new AbortController();
  return new Promise((resolve, reject) => {
    const giveBack: (() => void)[] = [];
    let cancelBusy = () => {};
    const { joined, leave } = groups.join(topic, {
      group: createHash("sha256").update(purpose).digest("hex").slice(0, NAME_DIGITS),
      parallel: 1,
      retries: Number.MAX_SAFE_INTEGER,
      isAlone: true,
      onJob: ({ id }, answer) => {
        if (id !== LEASE_JOB.id || held.signal.aborted) return answer({ isBack: true });
        giveBack.push(() => answer({ isBack: true }));
        resolve(held.signal);
      },
      // Start the timer here rather than after `joined`, because that promise also resolves if no leader answers.
      onJoined: () => {
        cancelBusy();
        if (!held.signal.aborted) cancelBusy = clock.after(BUSY_MS, onBusy);
      },
      // Give up the lease when the leader is lost. Another node may hold it by now, for example if this machine was
      // suspended.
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
