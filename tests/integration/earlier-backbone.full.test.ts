/**
 * Tests that a backbone works when nodes of version 0.2 are members of the connected meshes and of the backbone itself.
 */
import { join } from "node:path";
import { Authority } from "@meshwork/node";
import { afterEach, expect, test } from "vitest";
import { linkBackbone } from "../kit/backbone-link.mjs";
import { hasCommit, hostOfCommit } from "../kit/earlier-version.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { listEachOther } from "../kit/listing.mjs";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";

/** Version 0.2, which is the only version that has closed meshes but no links. */
const EARLIER = "748fcc80";

const hosts = new Hosts();
afterEach(() => hosts.stop());

interface Mesh {
  readonly path: string;
  readonly gateway: HostedNode;
  readonly old: HostedNode;
}

/** Starts a closed mesh whose gateway runs the current version, and whose broker runs the earlier version. */
async function meshWithOldNode(name: string, program: string, options: Record<string, unknown> = {}): Promise<Mesh> {
  const { path } = Authority.create(join(temporaryDirectory(), `${name}.authority`), name, "closed");
  const gateway = await hosts.node({ mesh: name, type: "gateway", authority: path, ...options });
  const mesh = { path, gateway, old: await newBroker(gateway, program) };
  await listEachOther([mesh.gateway, mesh.old]);
  return mesh;
}

async function newBroker(gateway: HostedNode, program?: string): Promise<HostedNode> {
  const ticket = await gateway.call("invite", { options: { type: "broker" } });
  return (await hosts.spawn({}, undefined, program)).start({ ticket, type: "broker" });
}

test("old nodes stay in their meshes, and calls through the backbone reach the new ones", async ({ skip }) => {
  if (!hasCommit(EARLIER)) skip(`commit ${EARLIER} is missing`);
  const program = await hostOfCommit(EARLIER);
  const backbone = await meshWithOldNode("backbone", program);
  const homes: Mesh[] = [];
  for (const name of ["berlin", "lima"]) {
    const ticket = await backbone.gateway.call("invite", { options: { type: name } });
    const home = await meshWithOldNode(name, program, { backbone: ticket });
    const [own, other] = [home, backbone].map(({ path }) => Authority.open(path)) as [Authority, Authority];
    await home.gateway.publish(linkBackbone(own, other, backbone.gateway.seed, ["broker"]));
    homes.push(home);
  }
  const [berlin, lima] = homes as [Mesh, Mesh];
  const broker = await newBroker(lima.gateway);
  await listEachOther([lima.gateway, lima.old, broker]);
  const target = { mesh: "lima", type: "broker" };
  const ask = () => berlin.gateway.call("reach", { target, options: { timeoutMs: 5_000 } });
  for (let i = 0; i < 10; i++) expect((await eventually("a broker answers", ask)).from).toBe(broker.id);
  await eventually("the old node of the backbone lists the speakers", async () => {
    const names = (await backbone.old.directory()).map(({ name }: { name: string }) => name);
    return homes.every(({ gateway }) => names.some((name) => name.startsWith(`backbone.${gateway.mesh}.`)));
  });
  await listEachOther([lima.gateway, lima.old, broker]);
});
