import { afterEach, expect, test, vi } from "vitest";
import { VirtualHubs } from "../testing/virtual-hubs.js";
import { groupOf } from "./shared-groups.js";

const hubs = new VirtualHubs();
afterEach(() => hubs.close());

const DAY_SECONDS = 86_400;

test("the group of a shared subscription stays for as long as its longest session", async () => {
  const hub = await hubs.start({ limits: { sessionDays: 365 } });
  const filter = "$share/billing/meters/#";
  for (const days of [1, 90, 2]) {
    const properties = { sessionExpiryInterval: days * DAY_SECONDS };
    await (await hub.connect({ clientId: `away-for-${days}`, properties })).subscribe(filter);
  }
  const { groups } = hub.node.events;
  const forget = vi.spyOn(groups, "forget").mockResolvedValue(undefined as never);
  const lookAfter = (days: number) => {
    vi.spyOn(groups, "idle").mockResolvedValue([{ name: groupOf(filter), idleMs: days * DAY_SECONDS * 1_000 }]);
    return hub.broker.unusedGroups.look();
  };
  await lookAfter(89);
  expect(forget).not.toHaveBeenCalled();
  await lookAfter(91);
  expect(forget).toHaveBeenCalledOnce();
});
