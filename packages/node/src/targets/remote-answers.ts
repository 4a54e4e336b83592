/**
 * When this node searches another mesh for nodes, this class caches the answer for a minute.
 *
 * `RemoteMeshes` owns the cache. An answer is removed when it has expired, when calls to all nodes in it have failed,
 * or when the cache is full.
 */
import { setNewest } from "@meshwork/base";
import type { Seed } from "@meshwork/protocol";

export interface RemoteNode {
  readonly id: string;
  /** The remote node's name. Its first part is the name under which this node knows the remote mesh. */
  readonly name: string;
  readonly mesh: string;
  readonly type: string;
  /**
   * The id of the member that runs the remote node's relay. It is set if that relay serves only nodes that are
   * connected to this member.
   */
  readonly relayNode?: string | undefined;
  /** If the remote node is a speaker in a backbone, this field holds a seed of the mesh that the speaker represents. */
  readonly home?: Seed | undefined;
}

const KEPT_MS = 60_000;
const MAX_ANSWERS = 256;

interface Answer {
  readonly nodes: readonly RemoteNode[];
  readonly untilMs: number;
}

export class RemoteAnswers {
  /** Maps each search query to its cached answer. The oldest entry comes first. */
  readonly #answers = new Map<string, Answer>();

  get size(): number {
    return this.#answers.size;
  }

  /** Returns the cached nodes for a query, or an empty list if there is no entry or it has expired. */
  get(question: string): readonly RemoteNode[] {
    const answer = this.#answers.get(question);
    if (answer === undefined || answer.untilMs > performance.now()) return answer?.nodes ?? [];
    this.#answers.delete(question);
    return [];
  }

  set(question: string, nodes: readonly RemoteNode[]): void {
    if (nodes.length === 0) this.#answers.delete(question);
    else setNewest(this.#answers, question, { nodes, untilMs: performance.now() + KEPT_MS }, MAX_ANSWERS);
  }

  byId(id: string): RemoteNode | undefined {
    for (const question of [...this.#answers.keys()]) {
      const found = this.get(question).find((node) => node.id === id);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /**
   * Removes a node from all cached results of searches in other meshes. Call this when a call to the node has failed or
   * was refused.
   */
  forget(id: string): void {
    for (const [question, { nodes, untilMs }] of this.#answers) {
      const left = nodes.filter((node) => node.id !== id);
      if (left.length === 0) this.#answers.delete(question);
      else if (left.length < nodes.length) this.#answers.set(question, { nodes: left, untilMs });
    }
  }
}
