/**
 * Dials the seeds at boot, with up to ten attempts each. A dial succeeds if the seed's first message (its hello) lists
 * one of this node's meshes. If the last attempt fails, the seed is handed to the membership protocol, which dials it
 * occasionally to heal a split mesh.
 *
 * The node owns the dialer. The dialer stops dialling a seed after a success, after the last attempt, or when `stop` is
 * called.
 */
import { backOffMs, MeshError } from "@meshwork/base";
import { formatSeed, type Seed } from "@meshwork/protocol";
import type { PeerInfo } from "@meshwork/transport";
import type { Swarm } from "../config/meshes.js";
import type { NodeReports } from "../telemetry/node-reports.js";
import { SharedTimer } from "../timers/shared-timer.js";
import type { GossipDriver } from "./gossip-driver.js";
import type { MembershipDriver } from "./membership-driver.js";
import type { SeedAddresses } from "./seed-addresses.js";

export const SEED_MAX_ATTEMPTS = 10;
const MAX_DELAY_MS = 30_000;
const MAX_DIALLING = 64;

/**
 * Returns the delay before the next attempt: 1, 2, 4, 8, 16 and then 30 s. The jitter of ±20 % prevents all nodes of a
 * restarted mesh from dialling at the same moment.
 */
export function seedDelayMs(attempt: number, random: number): number {
  return backOffMs(1_000, MAX_DELAY_MS, attempt - 1) * (0.8 + 0.4 * random);
}

export interface SeedDialerOptions {
  /** The node's own id. It is never dialled. */
  readonly self: string;
  readonly addresses: SeedAddresses;
  readonly swarms: readonly Swarm[];
  /**
   * Whether the node with this id was revoked. A revoked seed is skipped without a warning, because users may leave it
   * in their settings for ever.
   */
  readonly isRevoked: (id: string) => boolean;
  readonly reports: NodeReports;
  readonly membership: MembershipDriver;
  readonly gossip: GossipDriver;
}

export class SeedDialer {
  readonly #options: SeedDialerOptions;
  readonly #retries = new SharedTimer(true);
  /** Ids of the seeds that are being dialled or will be retried. */
  readonly #dialling = new Set<string>();
  #stopped = false;

  constructor(options: SeedDialerOptions) {
    this.#options = options;
  }

  get pending(): number {
    return this.#dialling.size;
  }

  /** Dials the seeds. If a seed is already being dialled, its new address is recorded, but no second dial starts. */
  start(seeds: readonly Seed[]): void {
    const others = seeds.filter(({ id }) => id !== this.#options.self);
    for (const seed of others) this.#options.addresses.add(seed);
    for (const seed of others) {
      if (this.#dialling.has(seed.id) || this.#dialling.size >= MAX_DIALLING) continue;
      this.#dialling.add(seed.id);
      void this.#attempt(seed, 1);
    }
  }

  stop(): void {
    this.#stopped = true;
    this.#retries.close();
  }

  #isForgotten(id: string): boolean {
    return this.#options.isRevoked(id) && this.#dialling.delete(id);
  }

  async #attempt(seed: Seed, attempt: number): Promise<void> {
    if (this.#stopped || this.#isForgotten(seed.id)) return;
    const { addresses, swarms, reports, membership } = this.#options;
    try {
      const peer = await addresses.connect(seed.id);
      if (this.#stopped) return;
      this.#dialling.delete(seed.id);
      const shared = sharedTopics(swarms, peer);
      if (shared.length > 0) this.#found(seed, peer, shared);
      else {
        // The seed belongs to a different mesh, so report that and do not retry.
        const ours = swarms.map((topic) => topic.mesh).join(", ");
        const detail = `seed ${formatSeed(seed)} belongs to mesh "${peer.hello?.mesh}", but this node takes part in "${ours}"`;
        reports.seedMismatch(seed, new MeshError("MESH_E_MESH_MISMATCH", detail));
      }
    } catch (error) {
      if (this.#stopped || this.#isForgotten(seed.id)) return;
      const reason = error instanceof Error ? error.message : String(error);
      if (attempt >= SEED_MAX_ATTEMPTS) {
        this.#dialling.delete(seed.id);
        reports.seedGivenUp(seed, attempt, reason);
        // This class gives up on the seed. Hand it to the membership protocol, which will dial it from time to time. Do
        // so for each of this node's meshes, because the seed's mesh is unknown until the seed answers.
        for (const topic of swarms) membership.remember(topic, seed);
        return;
      }
      const delayMs = seedDelayMs(attempt, Math.random());
      reports.seedRetry(seed, attempt, delayMs, reason);
      this.#retries.start(delayMs, () => void this.#attempt(seed, attempt + 1));
    }
  }

  /** Called when a seed has answered. Joins the gossip of each mesh in which both this node and the seed take part. */
  #found(seed: Seed, peer: PeerInfo, shared: readonly Swarm[]): void {
    const { reports, membership, gossip } = this.#options;
    reports.seedFound(peer);
    for (const topic of shared) {
      // Remember the seed for later reconnects only if it is a member of the mesh. If the seed only observes the mesh,
      // it is used just for this join.
      if (peer.hello === undefined || peer.hello.mesh === topic.mesh) membership.remember(topic, seed);
      gossip.handle(topic, { kind: "join", peers: [peer.id] });
    }
  }
}

/**
 * Returns the meshes that this node shares with a peer. A peer normally lists its meshes in its hello message. A peer
 * that uses the protocol `/iroh-gossip/1` sends no hello, and is assumed to be a member of this node's own mesh.
 */
function sharedTopics(swarms: readonly Swarm[], peer: PeerInfo): Swarm[] {
  const hello = peer.hello;
  if (hello === undefined) return swarms.filter((topic) => topic.role === "member");
  return swarms.filter((topic) => hello.topics.includes(topic.topic));
}
