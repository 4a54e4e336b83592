/**
 * Writes notices to the node's diagnostic log. That log gets each failure with its stack, whereas the list of problems
 * only has the latest failure of a subject.
 */
import type { MeshError } from "@meshwork/base";
import type { Notice } from "@meshwork/events";
import { textOf } from "@meshwork/events/values";
import { log } from "../logging/log.js";
import { stackOf } from "../logging/stack-of.js";
import { warnOfUnknown } from "../values/unknown-names.js";

export function logNotice(node: string, notice: Notice): void {
  switch (notice.kind) {
    case "unknown-options":
      return void warnOfUnknown(notice.call, notice.names, notice.known);
    case "listener-threw":
      return void log("error", node, () => `a listener of a table failed: ${stackOf(notice.error)}`);
    case "replication-failed": {
      const { topic, keeper, error } = notice;
      const line = () => `copying events of ${topic} with ${keeper} failed and begins again: ${textOf(error)}`;
      return void log("info", node, line);
    }
    case "leader-failed": {
      const { topic, group, error } = notice;
      return void log("info", node, () => `the group ${topic}, ${group} begins again at this keeper: ${textOf(error)}`);
    }
    case "no-leader": {
      const { topic, group, error } = notice;
      if ((error as MeshError).code === "MESH_E_NO_CANDIDATE") return;
      const who = group === undefined ? "derive" : `the group ${group}`;
      return void log("info", node, () => `${who} of ${topic} has lost its keeper: ${textOf(error)}`);
    }
    case "job-failed": {
      const { topic, group, id, attempt, error } = notice;
      const what = `the handler of the group ${group} of ${topic}`;
      return void log("error", node, () => `${what} failed for ${id}, attempt ${attempt}: ${stackOf(error)}`);
    }
    case "retry-not-run": {
      const { topic, group, id, hasExpired } = notice;
      const reason = hasExpired ? "it has expired" : "its content is deleted";
      return void log(
        "error",
        node,
        () => `the group ${group} of ${topic} cannot retry the event ${id}, because ${reason}`,
      );
    }
    case "derive-stalled": {
      const { topic, source, eventId, error } = notice;
      const what =
        eventId === undefined ? "does not grow now" : `waits for the result of event ${eventId} of ${source}`;
      return void log("error", node, () => `${topic} ${what}: ${stackOf(error)}`);
    }
  }
}
