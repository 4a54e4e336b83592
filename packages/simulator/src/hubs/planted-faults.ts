/**
 * Deliberate bugs that prove that the judges of hubs notice something. Each bug is named after the rule that it breaks.
 * Its function replaces a method, and returns a function that restores the original.
 */
import type { Restore } from "@meshwork/events/testing";

export const HUB_FAULTS: Record<string, () => Restore> = {};

export type HubFault = keyof typeof HUB_FAULTS;
