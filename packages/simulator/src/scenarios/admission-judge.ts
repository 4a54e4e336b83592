/**
 * Checks the invariants of closed meshes while a simulation runs. It inspects every node four times a second, and
 * checks each decision to admit or refuse a peer.
 *
 * 1. No directory of a closed mesh lists an id without a valid pass.
 * 2. If both a node's charter and its peer's charter admit the peer, the node refuses that peer at most once. That one
 * refusal can happen before the two nodes have exchanged their charters.
 * 3. A node drops a revoked id from its directory within 5 s of being connected to a node that knows of the revocation.
 * 4. A node never returns to an older charter.
 * 5. Nodes with different authorities never connect, and never list each other.
 *
 * Whether a pass is valid depends on the charter of the node that is being checked. The scenario owns the
 * `AdmissionJudge`.
 */
import type { Standing } from "@meshwork/protocol";
import { lookEveryMs } from "../core/times.js";
import { type OverlayGraph, overlayOf, partsOf } from "../measure/overlay.js";
import type { Cluster } from "../node/cluster.js";
import type { SimNode } from "../node/sim-node.js";
import { isNamed, isNewer, type SimAuthority } from "./admission-authority.js";

const GONE_WITHIN_MS = 5_000;
const MAX_REFUSALS = 1;

export class AdmissionJudge {
  readonly violations: string[] = [];
  /**
   * The longest time that any node took to drop a revoked id from its directory. The time counts from when the node was
   * connected to a peer that knew of the revocation.
   */
  longestListedMs = 0;
  refusals = 0;
  readonly #cluster: Cluster;
  readonly #authorities: readonly SimAuthority[];
  /** How many times in a row each node has refused a peer that it should have admitted. */
  readonly #wronged = new Map<string, number>();
  /**
   * Has one entry for each pair of a node and a revoked member that is still in that node's directory. The value is the
   * time since which the node has been connected to a peer that knows of the revocation.
   */
  #listedSinceMs = new Map<string, number>();
  /** Hosts whose directory changed since the last check. */
  readonly #changed = new Set<number>();
  /** The latest charter serial number of each host. The entry survives restarts of the host. */
  readonly #serials = new Map<number, number>();

  constructor(cluster: Cluster, authorities: readonly SimAuthority[]) {
    this.#cluster = cluster;
    this.#authorities = authorities;
    cluster.watch.judged = (node, peer, standing) => this.#judged(node, peer, standing);
    cluster.watch.change = (observer) => this.#changed.add(observer);
    cluster.world.every(lookEveryMs(GONE_WITHIN_MS), () => this.#look());
  }

  authorityOf(node: SimNode): SimAuthority | undefined {
    return this.#authorities.find(({ root }) => root === node.gate?.admission.root);
  }

  /** Whether the charter in force at this node admits the id. */
  admits(node: SimNode, id: string): boolean {
    const authority = this.authorityOf(node);
    const charter = node.gate?.admission.charter;
    if (authority === undefined) return true;
    if (this.#isOfAnother(authority, id)) return false;
    // Without a charter, a node trusts the passes that the authority itself signed.
    if (charter === undefined) return authority.holdsValidPass(id, NO_CHARTER);
    if (isNamed(charter.revoked, id)) return false;
    return charter.admission !== "closed" || authority.holdsValidPass(id, charter);
  }

  #isOfAnother(authority: SimAuthority, id: string): boolean {
    return this.#authorities.some((other) => other !== authority && other.shownBy.has(id));
  }

  #judged(index: number, peer: number, { admitted }: Standing): void {
    const node = this.#cluster.nodes[index];
    const other = this.#cluster.nodes[peer];
    if (node === undefined || other === undefined) return;
    const key = `${index}/${peer}`;
    if (admitted) {
      this.#wronged.delete(key);
      if (!this.admits(node, other.id)) this.#report(2, `${index} admitted ${peer}, which its charter does not`);
      return;
    }
    this.refusals++;
    if (this.admits(node, other.id)) this.#report(2, `${index} refused ${peer}, which its charter admits`);
    const isOwn = this.authorityOf(other) === this.authorityOf(node);
    if (!isOwn || !this.admits(other, other.id) || !isBehind(node, other)) return;
    const refusals = (this.#wronged.get(key) ?? 0) + 1;
    this.#wronged.set(key, refusals);
    if (refusals > MAX_REFUSALS) this.#report(2, `${index} refused ${peer} ${refusals} times by an older charter`);
  }

  #look(): void {
    for (const node of this.#cluster.running()) {
      const { index, gate } = node;
      const serial = gate?.admission.serial ?? 0;
      const before = this.#serials.get(index) ?? 0;
      if (serial < before) this.#report(4, `the charter of ${index} went back from ${before} to ${serial}`);
      if (serial !== before || this.#changed.has(index)) this.#checkNode(node);
      this.#serials.set(index, serial);
    }
    this.#changed.clear();
    this.#checkRevoked();
  }

  #checkNode(node: SimNode): void {
    const { index, membership } = node;
    const authority = this.authorityOf(node);
    if (authority === undefined) return;
    for (const { id } of membership!.directory.entries()) {
      if (id === node.id) continue;
      const peer = this.#cluster.indexOf(id);
      if (this.#isOfAnother(authority, id)) this.#report(5, `${index} lists ${peer} of another authority`);
      else if (!this.admits(node, id)) this.#report(1, `${index} lists ${peer} without a valid pass`);
    }
    if (!authority.shownBy.has(node.id)) return;
    for (const other of this.#cluster.running()) {
      if (this.#isOfAnother(authority, other.id) && this.#cluster.network.connected(index, other.index))
        this.#report(5, `${index} is connected to ${other.index} of another authority`);
    }
  }

  /**
   * Checks invariant 3: once a node is connected to a peer that knows of a revocation, the node soon stops listing the
   * revoked id. Only nodes with an outdated charter need this check. A node whose own charter revokes the id is covered
   * by invariant 1, which forbids listing an id without a valid pass.
   */
  #checkRevoked(): void {
    const before = this.#listedSinceMs;
    this.#listedSinceMs = new Map();
    for (const authority of this.#authorities) {
      const members = this.#cluster.running().filter((node) => this.authorityOf(node) === authority);
      const serials = new Set(members.map(({ gate }) => gate?.admission.charter?.signature.join()));
      if (serials.size < 2) continue;
      for (const part of partsOf(this.#reachableLinks())) {
        this.#checkPart(
          members.filter(({ index }) => part.includes(index)),
          before,
        );
      }
    }
  }

  /**
   * Returns the graph of gossip neighbours without the edges that cross a network partition. Those edges must be
   * filtered out, because nodes keep listing unreachable neighbours until they notice the partition.
   */
  #reachableLinks(): OverlayGraph {
    const { members, views } = overlayOf(this.#cluster);
    const { paths } = this.#cluster.network;
    const reachable = (index: number) => views.get(index)!.filter((peer) => !paths.blocked(index, peer));
    return { members, views: new Map(members.map((index) => [index, reachable(index)])) };
  }

  #checkPart(members: readonly SimNode[], before: ReadonlyMap<string, number>): void {
    const { nowMs } = this.#cluster.world;
    const charters = members.flatMap(({ gate }) => gate?.admission.charter ?? []);
    if (charters.length === 0) return;
    const { revoked } = charters.reduce((one, other) => (isNewer(other, one) ? other : one));
    for (const { index, id: self, membership } of members) {
      if (isNamed(revoked, self)) continue;
      for (const { id } of membership!.directory.entries()) {
        if (!isNamed(revoked, id)) continue;
        const what = `${index} lists ${this.#cluster.indexOf(id)}`;
        const sinceMs = before.get(what) ?? nowMs;
        this.#listedSinceMs.set(what, sinceMs);
        this.longestListedMs = Math.max(this.longestListedMs, nowMs - sinceMs);
        if (nowMs - sinceMs > GONE_WITHIN_MS) this.#report(3, `${what}, which was revoked`);
      }
    }
  }

  /** Reports each problem once. */
  #report(invariant: number, what: string): void {
    if (this.violations.some((known) => known.endsWith(what))) return;
    const atS = (this.#cluster.world.nowMs / 1_000).toFixed(1);
    this.violations.push(`${atS} s: invariant ${invariant}: ${what}`);
  }
}

const NO_CHARTER = { issuers: [], revoked: [] } as never;

function isBehind(node: SimNode, other: SimNode): boolean {
  const [own, theirs] = [node.gate?.admission.charter, other.gate?.admission.charter];
  return theirs !== undefined && (own === undefined || isNewer(theirs, own));
}
