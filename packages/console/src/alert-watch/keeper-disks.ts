/**
 * Asks each keeper about its disk once a minute. A full disk therefore raises an alert even if telemetry is off and no
 * dashboard is open.
 *
 * `FactsCollector` owns this object, which holds one entry for each live keeper. Each call of `askDue` starts at most
 * `MAX_ASKED_AT_ONCE` queries.
 */
import type { MeshNode, NodeStats } from "@meshwork/node";
import { areStats } from "../schemas/member-answers.js";

const EVERY_MS = 60_000;
const TIMEOUT_MS = 10_000;
const MAX_ASKED_AT_ONCE = 16;

interface Check {
  dueAtMs: number;
  answer?: { readonly disk: NodeStats["disk"]; readonly atMs: number };
}

export class KeeperDisks {
  readonly #node: MeshNode;
  #checks = new Map<string, Check>();

  constructor(node: MeshNode) {
    this.#node = node;
  }

  /**
   * Asks each keeper for its disk space, if that keeper's next check is due. Forgets the answers of all nodes that are
   * not in `keepers`.
   */
  askDue(keepers: readonly string[], nowMs: number): void {
    this.#checks = new Map(keepers.map((id) => [id, this.#checks.get(id) ?? { dueAtMs: nowMs }]));
    const due = [...this.#checks].filter(([, { dueAtMs }]) => dueAtMs <= nowMs);
    due.sort(([, one], [, other]) => one.dueAtMs - other.dueAtMs);
    for (const [id, check] of due.slice(0, MAX_ASKED_AT_ONCE)) void this.#ask(id, check, nowMs);
  }

  answerOf(id: string): Check["answer"] {
    return this.#checks.get(id)?.answer;
  }

  async #ask(id: string, check: Check, nowMs: number): Promise<void> {
    check.dueAtMs = nowMs + EVERY_MS;
    try {
      for await (const stats of this.#node.watchStats(id, { signal: AbortSignal.timeout(TIMEOUT_MS) })) {
        if (areStats(stats)) check.answer = { disk: stats.disk, atMs: nowMs };
        return;
      }
    } catch {
      // Ignore the failure, because `TopicChecks` already reports keepers that do not answer.
    }
  }
}
