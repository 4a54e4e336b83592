import { Problems } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { expect, test } from "vitest";
import type { Calls } from "../messages/calls.js";
import type { MeshMember } from "./mesh-member.js";
import type { NodeComponents } from "./node-components.js";
import { NodeNetwork } from "./node-network.js";

test("a node of a closed mesh uses no relays that members of an open mesh name", async () => {
  const used: (readonly string[])[] = [];
  const network = {
    setRelays: async (urls: readonly string[]) => void used.push(urls),
    homeRelay: () => undefined,
    publishedUrl: (url: string) => url,
    setExternalAddresses: async () => {},
  };
  const recordIn = (mesh: string) => ({ mesh, record: { relayUrl: `https://relay.${mesh}.example/` } });
  const settings = { relay: undefined, relays: undefined, relayCertificates: [], discovery: [], allowOpen: false };
  const parts = {
    name: "shop.gateway.1",
    problems: new Problems(PROCESS_CLOCK, ({ text }) => expect.fail(text)),
    options: { mesh: "shop", advertise: [], network: settings },
    swarms: [{ mesh: "shop", topic: "11" }],
    transport: { id: "ab", network, peers: () => [], peer: () => undefined, boundAddresses: () => [] },
    admissions: { modeOf: (mesh: string) => (mesh === "cafe" ? "open" : "closed") },
    discovery: { start: () => {}, stop: async () => {}, sizes: () => ({}) },
  };
  const directories = { entries: () => [recordIn("cafe"), recordIn("shop")], of: () => undefined };
  const member = { directories, joinSeeds: [], neighbors: () => [] };
  const nodeNetwork = new NodeNetwork(
    parts as unknown as NodeComponents,
    member as unknown as MeshMember,
    {} as Calls,
    {
      member: () => {},
      pathChanged: () => {},
      changed: () => {},
      moved: () => {},
    },
  );
  await nodeNetwork.start();
  expect(used).toEqual([["https://relay.shop.example/"]]);
  await nodeNetwork.stop();
});
