/** The filter for nodes. It is in the page's URL (`?q=broker&mesh=mesh1`), so that a link shows the same nodes. */
import type { NodeView } from "@meshwork/console/api-types";
import { ringOf } from "./member-state.js";

/** An empty field matches every node. */
export interface NodeFilter {
  /** Words that must all occur in the label, name, type, id or location. */
  readonly q: string;
  readonly mesh: string;
  readonly type: string;
  /**
   * The state that a node must have, such as `alive` or `dead`. `Ring` in member-state.ts lists the states. The
   * additional value `live` matches every live node.
   */
  readonly state: string;
}

export function matchesFilter(filter: NodeFilter, node: NodeView, labels?: ReadonlyMap<string, string>): boolean {
  if (filter.mesh !== "" && node.mesh !== filter.mesh) return false;
  if (filter.type !== "" && node.type !== filter.type) return false;
  if (filter.state !== "" && !(filter.state === "live" ? node.live : ringOf(node) === filter.state)) return false;
  const words = filter.q.toLowerCase().split(/\s+/);
  const label = labels?.get(node.name ?? "") ?? "";
  const text = `${label} ${node.name ?? ""} ${node.type} ${node.id ?? ""} ${node.location ?? ""}`.toLowerCase();
  return words.every((word) => text.includes(word));
}
