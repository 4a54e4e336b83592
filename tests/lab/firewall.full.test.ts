/** Tests the firewall of a lab host, with plain UDP sockets on both sides. */
import { Cluster, detectAbilities, Lab, type LabHost } from "meshwork/chaos";
import { expect, test } from "vitest";
import { UdpHost } from "./support/udp-host.js";

const abilities = detectAbilities();

test("a blocked host forgets earlier flows and accepts only answers to packets that it sends from then on", async ({
  skip,
}) => {
  if (!abilities.firewall.ok) skip(abilities.firewall.detail);
  const lab = await Lab.up({ hosts: 2, abilities });
  const cluster = await Cluster.up({ lab, meshes: [], types: {} });
  try {
    const [home, away] = lab.hosts as [LabHost, LabHost];
    const inside = await (await UdpHost.on(lab, home)).open();
    const friend = await (await UdpHost.on(lab, away)).open();
    const call = async (text: string) => {
      await inside.send(text, away.address, friend.port);
      await friend.receives(text);
    };
    const knock = (text: string) => friend.send(text, home.address, inside.port);
    for (const round of ["first", "second"]) {
      await knock(`${round} before`);
      await inside.receives(`${round} before`);
      await call(`${round} call before`);
      await cluster.injector?.blockInboundUdp(home.name, inside.port);
      await knock(`${round} shut`);
      await call(`${round} call`);
      await knock(`${round} answer`);
      await inside.receives(`${round} answer`);
      // The result is the number of packets that the firewall has dropped: one from the lab's central bridge (`hub`)
      // and one from the peer.
      expect(await cluster.injector?.unblockInboundUdp(home.name)).toBe(2);
    }
    expect(inside.texts).toEqual(["first before", "first answer", "second before", "second answer"]);
  } finally {
    await cluster.down();
    expect(await lab.down()).toEqual([]);
  }
});
