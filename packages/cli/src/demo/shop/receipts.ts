/**
 * Prints the demo shop's receipts, which demonstrates groups. Gateways ask for receipts, and the compute nodes share
 * the printing.
 *
 * Now and then the printer jams, so a job fails and the console raises an alert. The user can retry the job. Otherwise
 * the gateway retries it a little later, and the alert ends.
 */

import { attempt } from "@meshwork/base";
import { settleFailed } from "@meshwork/events";
import type { GroupWork, MeshNode, WorkEvent } from "@meshwork/node";
import type { Behaviour } from "../behaviour.js";
import type { Operation } from "../traffic.js";
import { isFirstOfType, isKept } from "./roles.js";

export const RECEIPTS_TOPIC = "receipts";
export const PRINTERS_GROUP = "printers";

/**
 * The time until the first simulated printer jam. It is long, so that a new cluster shows no alert while the user
 * explores it.
 */
const FIRST_JAM_MS = 10 * 60_000;
const JAM_EVERY_MS = 30 * 60_000;
/**
 * The delay before the gateway retries a failed job. It is longer than the console's polling interval of one minute, so
 * the console always shows the failed job before the retry.
 */
const RETRY_AFTER_MS = 2 * 60_000;
/**
 * How long a simulated printer jam lasts. The job's first attempt and its automatic retry both fail within this time,
 * and a later retry succeeds.
 */
const JAM_MS = 10_000;

export function askForReceipts(node: MeshNode, nowMs = () => performance.now()): Operation {
  let count = 0;
  let jamAtMs = nowMs() + FIRST_JAM_MS;
  // Schedule one retry at the start, because an earlier run may have left a failed job.
  let retryAtMs = nowMs() + RETRY_AFTER_MS;
  return async () => {
    const hasPrinters = node.directory.entries({ mesh: node.mesh, type: "compute" }).length > 0;
    if (!hasPrinters || !isKept(node, RECEIPTS_TOPIC)) return false;
    if (nowMs() >= retryAtMs) {
      await settleFailed(node, "retry", { topic: RECEIPTS_TOPIC, group: PRINTERS_GROUP, copies: 1 });
      retryAtMs = Number.POSITIVE_INFINITY;
    }
    const jams = nowMs() >= jamAtMs && isFirstOfType(node);
    if (jams) {
      jamAtMs = nowMs() + JAM_EVERY_MS;
      retryAtMs = nowMs() + RETRY_AFTER_MS;
    }
    await node.append(RECEIPTS_TOPIC, { number: ++count, ...(jams && { jams }) });
    return true;
  };
}

/**
 * Makes the node a worker of the printers' group as soon as its demo traffic begins. The node stays in the group when
 * the traffic stops, so that no job is left waiting.
 */
export function printReceipts(node: MeshNode, wallMs = Date.now): Behaviour {
  let work: GroupWork | undefined;
  const print = (event: WorkEvent) => {
    // The event may not be JSON, because anybody can append to the topic.
    const jams = attempt(() => event.json<{ readonly jams?: unknown }>().jams) === true;
    if (jams && wallMs() - event.time < JAM_MS) throw new Error("the demo's printer has jammed; a retry will succeed");
  };
  const join: Operation = async () => {
    if (work !== undefined || !isKept(node, RECEIPTS_TOPIC)) return false;
    work = await node.work(RECEIPTS_TOPIC, { group: PRINTERS_GROUP, retries: 1 }, print);
    return true;
  };
  return { handlers: [() => void work?.close()], operations: [join] };
}
