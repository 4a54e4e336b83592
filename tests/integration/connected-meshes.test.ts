/**
 * Tests that two open meshes can call each other through contacts. Neither may take part in the other's gossip, even if
 * both have the same name.
 */
import { join } from "node:path";
import { Authority } from "@meshwork/node";
import { afterEach, beforeEach, expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { findListingError, listEachOther } from "../kit/listing.mjs";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";

let hosts: Hosts;
beforeEach(() => {
  hosts = new Hosts();
});
afterEach(() => hosts.stop());

/**
 * Call options with a timeout that suits a slow machine. The call is retried on another node if its target was just
 * killed.
 */
const PATIENT = { timeoutMs: 60_000, retry: "idempotent" };

async function startMesh(mesh: string, types: readonly string[], options = {}): Promise<HostedNode[]> {
  const first = await hosts.node({ mesh, type: types[0]!, ...options });
  const others = types.slice(1).map((type) => hosts.node({ mesh, type, seeds: [first.seed], ...options }));
  const nodes = [first, ...(await Promise.all(others))];
  await listEachOther(nodes);
  return nodes;
}

const call = (node: HostedNode, target: unknown, body = "tea"): Promise<string> =>
  node.call("request", { target, body, options: PATIENT });

test.each(["shop", "office"])(
  "a node calls an open mesh named %s from one named office, and neither lists the other",
  async (name) => {
    const shop = await startMesh(name, ["registry", "broker", "broker"]);
    const office = await startMesh("office", ["desk", "desk"], { contacts: { market: [shop[0]!.seed] } });
    const [desk] = office as [HostedNode];
    const broker = shop[1]!;
    const digits = broker.id.slice(0, 6);
    for (const target of [{ mesh: "market", type: "broker" }, `market.broker.${digits}`, broker.id])
      expect(await call(desk, target)).toBe("tea");
    for (const nodes of [shop, office]) expect(await findListingError(nodes)).toBeUndefined();
    await expect(call(desk, { mesh: "market", type: "nobody" })).rejects.toMatchObject({ code: "MESH_E_NO_CANDIDATE" });
    await expect(call(desk, { mesh: "markt", type: "broker" })).rejects.toMatchObject({ code: "MESH_E_UNKNOWN_MESH" });

    // Kill the contact. Calls must still work, because the caller has learned of other members of that mesh by now.
    await shop[0]!.host.kill();
    expect(await call(desk, { mesh: "market" })).toBe("tea");
    await broker.host.kill();
    expect(await call(desk, { mesh: "market", type: "broker" })).toBe("tea");
  },
);

test("a closed mesh calls an open one, but not the other way round", async () => {
  const authority = join(temporaryDirectory(), "bank.authority");
  Authority.create(authority, "bank", "closed");
  const shop = await hosts.node({ mesh: "shop", type: "broker" });
  const bank = await hosts.node({ mesh: "bank", type: "desk", authority, contacts: { shop: [shop.seed] } });
  expect(await call(bank, { mesh: "shop", type: "broker" })).toBe("tea");
  const guest = await hosts.node({ mesh: "shop", type: "guest", contacts: { bank: [bank.seed] } });
  await expect(call(guest, { mesh: "bank", type: "desk" })).rejects.toMatchObject({ code: "MESH_E_NOT_ADMITTED" });
});
