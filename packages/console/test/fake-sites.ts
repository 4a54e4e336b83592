/** Sites for the roster of a fake node. */
import type { Site } from "@meshwork/node";
import { entryOf } from "./fake-node.js";

export const LAST_CONTACT_MS = Date.UTC(2026, 0, 2, 14, 10);

export function siteOf(seed: number, extra: Partial<Site> = {}): Site {
  const { id, name, type } = entryOf("mesh1", "till", seed);
  const times = { firstContactMs: 0, lastContactMs: LAST_CONTACT_MS, expectMs: 3_600_000 };
  return { id, name, type, state: "present", ...times, writes: [], isOverdue: false, isSilent: false, ...extra };
}
