/** Tests that nodes on different hosts of one network find each other by mDNS, without seeds. */
import { join } from "node:path";
import { Authority } from "@meshwork/node";
import { detectAbilities, Lab, type LabHost } from "meshwork/chaos";
import { afterEach, expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { ip } from "../kit/namespaces.mjs";
import { Hosts } from "../kit/node-hosts.mjs";

const abilities = detectAbilities();
const hosts = new Hosts();
let lab: Lab | undefined;
afterEach(async () => {
  await hosts.stop();
  expect((await lab?.down()) ?? []).toEqual([]);
});

test("members of a closed mesh find each other, also on a host whose default route leads elsewhere", async ({
  skip,
}) => {
  if (!abilities.namespaces.ok) skip(abilities.namespaces.detail);
  lab = await Lab.up({ hosts: 3, abilities });
  const [first, second, third] = lab.hosts as [LabHost, LabHost, LabHost];
  ip("-n", second.namespace, "link", "add", "other", "type", "veth", "peer", "name", "nobody");
  ip("-n", second.namespace, "link", "set", "nobody", "up");
  ip("-n", second.namespace, "addr", "add", "10.99.0.1/24", "dev", "other");
  ip("-n", second.namespace, "link", "set", "other", "up");
  ip("-n", second.namespace, "route", "replace", "default", "dev", "other");

  const start = async ({ namespace }: LabHost, mesh: string, bind = "0.0.0.0") => {
    const { path } = authorities.get(mesh) as Authority;
    const host = await hosts.spawn({}, namespace);
    return host.start({ mesh, authority: path, bind: `${bind}:0`, discovery: ["mdns"] });
  };
  const authorities = new Map(
    ["mesh1", "mesh2"].map((mesh) => [mesh, Authority.create(join(temporaryDirectory(), mesh), mesh, "closed")]),
  );
  const stranger = await start(third, "mesh2");
  const one = await start(first, "mesh1", first.address);
  const two = await start(second, "mesh1");
  await Promise.all([one.untilListed(two), two.untilListed(one)]);
  expect(await one.request(two.name, "hello")).toBe("hello");
  expect((await stranger.stats()).sizes.mdnsNodes).toBe(2);
  expect(await stranger.directory()).toHaveLength(1);
});
