/**
 * Reports jobs that an HTTP client has finished after its stream of jobs ended. The results go to the keeper that leads
 * the group, even if this node has restarted since it delivered the job. For each group, only one message to the keeper
 * is in flight at a time. The next message carries the results that arrived meanwhile.
 *
 * `ClientGroups` owns this object. Each queued result belongs to a waiting HTTP request, so the limits on requests also
 * bound the queue.
 */

import { MeshError, type Share } from "@meshwork/base";
import { type Events, recordKey } from "@meshwork/events";
import { groupsTopicOf, WORK_LIMITS } from "@meshwork/protocol";
import { ClientError } from "../errors.js";

const ASK_MS = 5_000;
const LEAVE_MS = 1_000;

export interface GroupName {
  readonly topic: string;
  readonly mesh: string | undefined;
  readonly group: string;
  /**
   * Whether this client has joined the group at this node. If so, the group exists, even if no keeper has stored
   * anything about the group yet.
   */
  readonly isKnown: boolean;
  /** The client's long-lived share, which outlasts the HTTP request. */
  readonly share: Share;
}

interface Line {
  last: Promise<unknown>;
  next: { readonly ids: string[]; readonly told: Promise<void> } | undefined;
}

export class LateResults {
  readonly #events: Events;
  readonly #lines = new Map<string, Line>();

  constructor(events: Events) {
    this.#events = events;
  }

  get size(): number {
    return this.#lines.size;
  }

  /**
   * Tells the group's leader that the event `id` is done, and resolves when the leader has received that result.
   * Results with the same `name` share one queue. Rejects with MESH_E_INVALID_INPUT if the group does not exist, and
   * with MESH_E_TIMEOUT if no keeper answers.
   */
  done(name: string, group: GroupName, id: string): Promise<void> {
    const line = this.#lines.get(name) ?? { last: Promise.resolve(), next: undefined };
    this.#lines.set(name, line);
    if (line.next === undefined || line.next.ids.length >= WORK_LIMITS.finished) {
      const ids: string[] = [];
      const told = line.last.then(() => {
        if (line.next?.ids === ids) line.next = undefined;
        return this.#tell(group, ids);
      });
      line.next = { ids, told };
      const last = told
        .catch(() => {})
        .then(() => {
          if (line.last === last) this.#lines.delete(name);
        });
      line.last = last;
    }
    line.next.ids.push(id);
    return line.next.told;
  }

  async #tell(name: GroupName, finished: readonly string[]): Promise<void> {
    const { topic, mesh, group } = name;
    if (!name.isKnown && !(await this.#isStored(name)))
      throw new ClientError(
        "MESH_E_INVALID_INPUT",
        `the topic ${topic} has no group ${group}; GET /topics/${topic}?group=${group} begins one`,
      );
    const joining = { group, parallel: 0, retries: 0, finished, user: name.share.user, onJob: () => {} };
    const { joined, leave } = this.#events.groups.join(this.#events.topic(topic, mesh), joining);
    const hasHeard = await joined.finally(() => void leave(LEAVE_MS));
    if (!hasHeard) throw new MeshError("MESH_E_TIMEOUT", `no keeper of ${topic} answers; repeat the request`);
  }

  /**
   * Whether the group exists, which means that its progress has been stored. Without this check, reporting a result
   * under a misspelt group name would create a new group.
   */
  async #isStored({ topic, mesh, group, share }: GroupName): Promise<boolean> {
    const records = this.#events.topic(groupsTopicOf(topic), mesh);
    for await (const events of records.read({ key: recordKey("group", group), timeoutMs: ASK_MS, share }))
      if (events.some(({ labels }) => !labels?.isOfProgram)) return true;
    return false;
  }
}
