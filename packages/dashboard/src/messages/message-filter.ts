/** The filter for messages, stored in the page's URL (`?text=produce&outcome=failed&between=meshes`). */
import type { MessageView } from "@meshwork/console/api-types";

export interface MessageFilter {
  /** Words that must all occur in the node names, the operation, the outcome or the trace id. */
  readonly text: string;
  /** `ok` or `failed` shows only messages with that outcome. An empty string shows all messages. */
  readonly outcome: string;
  /** `meshes` shows only messages between different meshes. An empty string shows all messages. */
  readonly between: string;
}

export function matchesMessageFilter({ text, outcome, between }: MessageFilter, message: MessageView): boolean {
  if (between === "meshes" && !isCrossing(message)) return false;
  if (outcome === "ok" && message.outcome !== "ok") return false;
  if (outcome === "failed" && (message.outcome === null || message.outcome === "ok")) return false;
  const words = text.toLowerCase().split(/\s+/);
  const told = [message.from, message.to, message.operation, message.outcome, message.traceId].join(" ").toLowerCase();
  return words.every((word) => told.includes(word));
}

export function isCrossing({ fromMesh, toMesh }: MessageView): boolean {
  return fromMesh !== null && toMesh !== null && fromMesh !== toMesh;
}
