/**
 * Keeps a virtual leaf connected to a home. The home and the keepers are chosen by the same code as in a real leaf.
 * This class polls the other nodes twice a second. The polling stands in for a real leaf's connection, queries to
 * members and reports to the roster.
 *
 * `VirtualMesh` creates one instance for each process of a leaf.
 */
import type { VirtualClock } from "@meshwork/log/testing";
import { type DirectoryEntry, HomeChoice, keepersFor, keepsTopic, SITES_TOPIC } from "@meshwork/protocol";
import type { VirtualNode } from "./virtual-node.js";

const CHECK_MS = 500;
/** Both ends give up a connection after this time without an answer. */
export const LEAF_SILENCE_MS = 15_000;

export interface VirtualLeafOptions {
  readonly clock: VirtualClock;
  readonly random: () => number;
  /**
   * Returns all full members. If a member has restarted, only its latest process is listed. The leaf can use every full
   * member as a seed.
   */
  readonly members: () => readonly VirtualNode[];
  /** Whether the node `to` is running, is reachable from `from`, and accepts connections from `from`. */
  readonly answers: (from: VirtualNode, to: VirtualNode) => boolean;
  /** Called when the leaf contacts a member, so that the leaf gets that member's rules. */
  readonly onVisit: (member: VirtualNode) => void;
}

export class VirtualLeaf {
  home: VirtualNode | undefined;
  /** Called when the leaf has found or lost its home. */
  onHome = () => {};
  readonly choice: HomeChoice;
  readonly #options: VirtualLeafOptions;
  readonly #heardAtMs = new Map<VirtualNode, number>();
  #listed: readonly DirectoryEntry[] = [];

  constructor(options: VirtualLeafOptions) {
    this.#options = options;
    this.choice = new HomeChoice({ homeTags: [], random: options.random });
  }

  async run(node: VirtualNode): Promise<void> {
    const { clock, members, answers } = this.#options;
    void node.ended.then(() => this.#depart(node));
    for (;;) {
      for (const member of members()) {
        this.choice.addSeed(member.id);
        if (answers(node, member)) this.#heardAtMs.set(member, clock.nowMs());
      }
      this.#dropSilent(node);
      if (this.home !== undefined && answers(node, this.home)) this.#takeList(node, this.home);
      this.#publish(node);
      const next = this.choice.next(clock.nowMs());
      if (typeof next === "string") await this.#visit(node, next).catch(() => this.choice.failed(next, clock.nowMs()));
      else await node.life.sleep(CHECK_MS);
    }
  }

  #dropSilent(node: VirtualNode): void {
    const { clock, members } = this.#options;
    for (const [member, atMs] of this.#heardAtMs) {
      if (!member.hasLeft && clock.nowMs() - atMs < LEAF_SILENCE_MS) continue;
      this.#heardAtMs.delete(member);
      node.network.peerLost(member.id, members().find((each) => each.id === member.id && each !== member)?.network);
      if (member !== this.home) continue;
      this.choice.lostHome(clock.nowMs());
      this.home = undefined;
      this.onHome();
    }
  }

  async #visit(node: VirtualNode, id: string): Promise<void> {
    const { clock, members } = this.#options;
    const wantsHome = this.choice.isListed(id);
    await node.network.connect(id);
    const member = members().find((each) => each.id === id)!;
    this.#takeList(node, member);
    if (!wantsHome || !this.choice.isListed(id)) return this.choice.asked(clock.nowMs());
    this.choice.settled(id, clock.nowMs());
    this.#heardAtMs.set(member, clock.nowMs());
    this.home = member;
    this.onHome();
  }

  #takeList(node: VirtualNode, member: VirtualNode): void {
    this.#listed = member.members.entries().filter(({ record }) => record.keeps !== undefined);
    const records = this.#listed.map(({ record }) => record);
    this.choice.keepersAre(keepersFor(node.id, member.id, records, this.choice.wishes));
    this.#options.onVisit(member);
  }

  /**
   * Updates the directories: the leaf learns its keepers, and its home and the roster's keepers learn about the leaf.
   */
  #publish(node: VirtualNode): void {
    const { clock, members, answers } = this.#options;
    const { home } = this;
    const nowMs = clock.nowMs();
    const keepers = this.choice.keepers(nowMs).flatMap(({ id }) => this.#listed.filter((entry) => entry.id === id));
    node.members.replace([...keepers, node.entry], home !== undefined, nowMs);
    for (const member of members().filter(({ life }) => life.isAlive && !life.isFrozen)) {
      const isTold = member === home || keepsTopic(member.entry.record.keeps, SITES_TOPIC);
      if (home !== undefined && isTold && answers(member, home)) member.members.learnLeaf(node.entry, home.id, nowMs);
      else member.members.remove(node.id, "dead", nowMs);
    }
  }

  #depart(node: VirtualNode): void {
    const { clock, members } = this.#options;
    for (const member of members())
      member.life.after(node.hasLeft ? 0 : LEAF_SILENCE_MS, () => {
        if (member.members.byId(node.id) !== node.entry) return;
        member.network.peerLost(node.id);
        member.members.remove(node.id, node.hasLeft ? "left" : "dead", clock.nowMs());
      });
  }
}
