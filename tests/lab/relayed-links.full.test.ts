/** Tests that the nodes' statistics show the relayed connections of a node whose network blocks outgoing UDP. */
import { detectAbilities } from "meshwork/chaos";
import { expect, test } from "vitest";
import { eventually } from "../kit/wait.mjs";
import { blockUdp, LabMesh, reach } from "../networks/lab-mesh.mjs";

const ability = detectAbilities()["nat-port-restricted"];

test.skipIf(!ability.ok)(
  "both ends of a relayed link name the relay by its public URL, and the relay counts",
  async () => {
    const mesh = await LabMesh.up({ hosts: 2, nats: [{ kind: "port-restricted", hosts: [1] }] });
    try {
      const [open, hidden] = mesh.lab.hosts as [(typeof mesh.lab.hosts)[0], (typeof mesh.lab.hosts)[0]];
      const gateway = await mesh.gateway(open);
      blockUdp(hidden.router);
      const node = await mesh.join(hidden, gateway);
      await gateway.untilListed(node);
      const relay = gateway.seed.split("+")[1];
      for (const [from, to] of [
        [gateway, node],
        [node, gateway],
      ] as const) {
        expect((await reach(from, to)).path).toEqual({ kind: "relay", address: relay });
        await eventually("the link is reported", async () => (await from.stats()).relayedLinks[to.id] === relay);
      }
      expect((await gateway.stats()).relay).toMatchObject({ clients: 2, refusedClients: 0 });
    } finally {
      await mesh.down();
    }
  },
);
