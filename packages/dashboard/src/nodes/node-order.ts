/** Sort orders of nodes, and their form in the page's URL: `-cpu` sorts by CPU, highest first. */
import type { LinkView, NodeView } from "@meshwork/console/api-types";
import { displayName } from "../format/texts.js";
import { steadyCpuCores } from "../model/consumers.js";
import type { Received } from "../state/live-state.js";
import { type Sorting, type SortValues, sorted } from "../tables/sorting.js";

const NODE_COLUMNS = ["name", "type", "mesh", "state", "pass", "up", "links", "cpu", "ram", "tx", "rx", "age"];

/** The sort order that the column headings indicate until the user chooses one. */
export const NAME_ORDER: Sorting = { by: "mesh", descending: false };

export function parseOrder(text: string): Sorting | null {
  const descending = text.startsWith("-");
  const by = text.slice(descending ? 1 : 0);
  return NODE_COLUMNS.includes(by) ? { by, descending } : null;
}

export function orderText({ by, descending }: Sorting): string {
  return `${descending ? "-" : ""}${by}`;
}

/** Sorts the rows of nodes. Pass `rows` in the default order, because rows with equal values keep their order. */
export function orderRows(
  rows: readonly Received<NodeView>[],
  order: Sorting | null,
  links: ReadonlyMap<string, readonly LinkView[]>,
  nowMs: number,
): readonly Received<NodeView>[] {
  if (order === null) return rows;
  return sorted(rows, order, ({ value: node, receivedAtMs }): SortValues => {
    const ageMs = node.statsAgeMs === null ? null : node.statsAgeMs + nowMs - receivedAtMs;
    return {
      name: displayName(node),
      type: node.type,
      mesh: node.mesh,
      state: node.state,
      pass: node.pass?.issuedAtMs ?? null,
      up: node.live && node.uptimeMs !== null ? node.uptimeMs + (ageMs ?? nowMs - receivedAtMs) : null,
      links: node.statsAgeMs === null || node.id === null ? null : (links.get(node.id)?.length ?? 0),
      cpu: steadyCpuCores(node),
      ram: node.ramUsedBytes,
      tx: node.framesSentPerMinute,
      rx: node.framesReceivedPerMinute,
      age: ageMs,
    };
  });
}
