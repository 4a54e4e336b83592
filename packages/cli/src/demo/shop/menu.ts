/**
 * Maintains the demo shop's menu, which demonstrates tables. One gateway of each mesh fills the menu, and then changes
 * one price a minute.
 */
import type { MeshNode, TopicTable } from "@meshwork/node";
import { ITEMS } from "../orders.js";
import type { Operation } from "../traffic.js";
import { isFirstOfType, isKept } from "./roles.js";

export const MENU_TOPIC = "menu";
const CHANGE_MS = 60_000;

export function changeMenu(node: MeshNode): Operation {
  /** The table needs no cleanup, because it closes when the node closes. */
  let menu: TopicTable | undefined;
  let changes = 0;
  let dueAtMs = 0;
  return async () => {
    if (performance.now() < dueAtMs || !isFirstOfType(node) || !isKept(node, MENU_TOPIC)) return false;
    menu ??= await node.table(MENU_TOPIC);
    do {
      await menu.set(ITEMS[changes % ITEMS.length]!, { price: 2 + (changes % 5) });
    } while (++changes < ITEMS.length);
    dueAtMs = performance.now() + CHANGE_MS;
    return true;
  };
}
