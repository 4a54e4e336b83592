/**
 * Decides which events a keeper accepts from other nodes. The disk must have space, a tenant must stay within its rate
 * limit, and each event needs a valid signature from a writer with a pass.
 */

import { MeshError, peerUser, type Share } from "@meshwork/base";
import { areSigned, type Batch } from "@meshwork/log";
import type { Receiver } from "@meshwork/replicator";
import type { EventsHost, KeeperRef } from "../../host.js";
import { realmOf, tenantOf } from "../../topic-keys.js";
import type { KeptSet } from "../kept-set.js";
import type { SharedCall } from "../peer-share.js";
import type { DiskReserve } from "../storage/disk-reserve.js";
import type { TenantShare } from "../storage/disk-space.js";
import type { Replicas } from "../storage/replicas.js";
import type { TopicRealms } from "./realms.js";
import type { TopicRights } from "./rights.js";
import type { Tenants } from "./tenants.js";
import type { WriterPasses } from "./writer-passes.js";

export interface ReceiversOptions {
  readonly host: EventsHost;
  readonly kept: KeptSet;
  readonly realms: TopicRealms;
  readonly rights: TopicRights;
  readonly passes: WriterPasses;
  readonly tenants: Tenants;
  readonly reserve: DiskReserve;
  readonly share: TenantShare;
  readonly replicas: Replicas;
}

export class Receivers {
  readonly #options: ReceiversOptions;

  constructor(options: ReceiversOptions) {
    this.#options = options;
  }

  /** Returns the receiver for events that this node pulls from another keeper. */
  forKeeper(key: string, keeper: KeeperRef): Receiver {
    const share = this.#options.host.shares.open(peerUser(keeper.id));
    return async (batches, store) => {
      await this.#spaceCheckOf(key)();
      const admitted = await this.#options.passes.storable(key, keeper, batches);
      if (admitted.length > 0) await this.#prepare(key, share, true);
      await store(admitted);
    };
  }

  /**
   * Returns the function that checks and stores the events that a peer pushes. A peer normally pushes only its own
   * events. A former keeper of the topic also pushes the events of other writers.
   */
  forWriter(key: string, { from, signal, share }: SharedCall): Receiver {
    const { host, realms, rights, passes, tenants, kept, replicas } = this.#options;
    const sender = { id: from.id, name: from.name ?? from.id };
    const topic = realms.signedNameOf(key);
    // Verify the signatures and the peer's pass only for the first batches of each incarnation of the peer. For later
    // batches, the authenticated connection is proof enough that they come from the peer. Verifying every signature
    // would be a third of a keeper's work.
    let provenIncarnation: string | undefined;
    const isProven = ({ id, incarnation }: Batch) => id === from.id && incarnation === provenIncarnation;
    const prove = async (batches: readonly Batch[]): Promise<readonly Batch[]> => {
      const own = batches.filter(({ id }) => id === from.id);
      // Check that the peer may still write to the topic. A peer that has lost this right may not add new events,
      // although its earlier events stay readable.
      if (own.length > 0) rights.check(key, from, "writers");
      const unproven = own.filter(({ incarnation }) => incarnation !== provenIncarnation);
      if (!areSigned(topic, unproven, host.self.verify))
        throw new MeshError("MESH_E_REFUSED", "events with a wrong signature");
      const others = batches.filter(({ id }) => id !== from.id);
      const use = rights.allowsKeeper(key, from.type) ? "store" : "relay";
      const admitted = await passes.permitted(key, sender, [...own, ...passes.signed(key, sender, others)], use);
      provenIncarnation = admitted.findLast(({ id }) => id === from.id)?.incarnation ?? provenIncarnation;
      return admitted;
    };
    const proveAndStore: Receiver = async (batches, store) => {
      const admitted = batches.every(isProven) ? batches : await prove(batches);
      if (admitted.length > 0) await this.#prepare(key, share);
      await store(admitted);
    };
    // Fast path: if the batches need no checks and the log is open, store them directly. That is nearly always the
    // case, and each extra promise would cost a microsecond or two.
    const receive: Receiver = (batches, store) =>
      batches.every(isProven) && replicas.ready(key) !== undefined ? store(batches) : proveAndStore(batches, store);
    const tenantLimits = tenantOf(key) === undefined ? undefined : kept.limitsOf(key);
    const receiveAtRate: Receiver = (batches, store) => {
      if (tenantLimits === undefined) return receive(batches, store);
      const events = batches.reduce((sum, { first, last }) => sum + last - first + 1, 0);
      return tenants.run(key, events, tenantLimits, () => receive(batches, store), signal);
    };
    const checkSpace = this.#spaceCheckOf(key);
    return (batches, store) => checkSpace()?.then(() => receiveAtRate(batches, store)) ?? receiveAtRate(batches, store);
  }

  /** Gives the topic a folder before its first event. Rejects if the node or the tenant has too many topics. */
  async #prepare(key: string, share: Share, isCopy = false): Promise<void> {
    const { replicas, tenants, kept } = this.#options;
    if (replicas.ready(key) !== undefined) return;
    await tenants.add(key, kept.limitsOf(key) ?? {});
    await (isCopy ? replicas.openCopy(key, share) : replicas.open(key, share));
  }

  /**
   * Returns a function that checks the free space on the topic's disk. If this node already knows that there is enough
   * space, that function returns undefined. Otherwise it returns a promise, which rejects if there is too little.
   */
  #spaceCheckOf(key: string): () => Promise<void> | undefined {
    const { reserve, share, kept } = this.#options;
    const hasShare = tenantOf(key) !== undefined && kept.limitsOf(key)?.bytes === undefined;
    if (hasShare) return () => Promise.resolve(reserve.check(key)).then(() => share.check(realmOf(key)));
    return () => reserve.check(key);
  }
}
