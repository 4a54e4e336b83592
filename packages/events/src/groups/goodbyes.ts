/**
 * Lets a leader learn of goodbyes that it has missed, because its keeper was down or cut off. The leader asks other
 * members about its absent workers. A node knows which of its own workers have left, and which nodes have said goodbye.
 *
 * `Groups` owns this object, which remembers the last `MAX_LEFT` workers that have left this node.
 */
import { MeshError, setNewest } from "@meshwork/base";
import { decodeAbsentWorkers, encodeAbsentWorkers, TOPIC_OPERATIONS } from "@meshwork/protocol";
import type { WorkerRef } from "../state/record-format.js";
import { meshOf } from "../topic-keys.js";
import type { SharedCall } from "../topics/peer-share.js";
import type { Topics } from "../topics/topics.js";
import { fateOf } from "./election.js";

const MAX_LEFT = 1_000;
/** Gossip brings a goodbye to all members that run, so a few of them are enough. Each round asks other ones. */
const WITNESSES = 3;
const ANSWER_MS = 2_000;

export class Goodbyes {
  readonly #topics: Topics;
  readonly #left = new Map<string, true>();
  #turn = 0;

  constructor(topics: Topics) {
    this.#topics = topics;
  }

  /** Records that a worker of this node has left its group, and runs no job. */
  add(name: string): void {
    setNewest(this.#left, name, true, MAX_LEFT);
  }

  #hasEnded(worker: WorkerRef): boolean {
    const { self, members } = this.#topics.host;
    return (worker.node === self.id && this.#left.has(worker.name)) || fateOf(members, worker) === "ended";
  }

  async serve({ body, from }: SharedCall): Promise<Uint8Array> {
    if (from.guest !== undefined) throw new MeshError("MESH_E_REFUSED", "groups are for members of the mesh");
    return encodeAbsentWorkers(decodeAbsentWorkers(body).filter((worker) => this.#hasEnded(worker)));
  }

  /**
   * Calls `onEnded` for each of these workers that has certainly ended. About the workers of another node, it asks only
   * members that have the right to join the group, because a wrong answer would let a job run twice.
   */
  ask(key: string, right: "readers" | "writers", workers: readonly WorkerRef[], onEnded: (name: string) => void): void {
    const { host, rights, realms } = this.#topics;
    const { self, members, network } = host;
    const askAt = async (id: string, asked: readonly WorkerRef[]) => {
      const answer = await network.request(id, TOPIC_OPERATIONS.goodbyes, encodeAbsentWorkers(asked), ANSWER_MS);
      const ended = new Set(decodeAbsentWorkers(answer).map(({ name }) => name));
      for (const { name } of asked) if (ended.has(name)) onEnded(name);
    };
    const questions = new Map<string, WorkerRef[]>();
    const add = (id: string, worker: WorkerRef) => questions.set(id, [...(questions.get(id) ?? []), worker]);
    const unlisted: WorkerRef[] = [];
    for (const worker of workers)
      if (this.#hasEnded(worker)) onEnded(worker.name);
      else if (members.byId(worker.node) === undefined) unlisted.push(worker);
      else if (worker.node !== self.id) add(worker.node, worker);
    const witnesses = (unlisted.length === 0 ? [] : members.entries(meshOf(key))).filter((entry) => {
      const { id, name } = entry;
      if (id === self.id || members.homeOf?.(id) !== undefined) return false;
      return rights.refusalOf(key, { id, name, type: realms.provenTypeOf(entry) }, right) === undefined;
    });
    for (let left = Math.min(WITNESSES, witnesses.length); left > 0; left--) {
      const { id } = witnesses[this.#turn++ % witnesses.length]!;
      for (const worker of unlisted) add(id, worker);
    }
    // A member may be unreachable, or of an earlier version. The leader asks again later.
    for (const [id, asked] of questions) askAt(id, asked).catch(() => {});
  }
}
