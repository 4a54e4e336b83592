/** Tests that three closed meshes without links between them can call each other through a backbone. */
import { join } from "node:path";
import { encodeVoucher, type Link, parseSeed } from "@meshwork/protocol";
import { createMemoryTransport, OPEN_GATE, type Transport } from "@meshwork/transport";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { Authority } from "../admission/authority.js";
import { LinksFile } from "../admission/links-file.js";
import { connect, randomId } from "../admission/testing/closed-mesh.js";
import type { MeshNode, Target } from "../api/types.js";
import { homeTags } from "../directory/speaker-home.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const nodes = new MemoryNodes();
const call = { timeoutMs: 20_000 };
const WAIT = { timeout: 30_000 };
const outcome = (work: Promise<string>): Promise<string> => work.catch((error) => error.code);
const answerOf = (node: MeshNode, target: Target) =>
  outcome(node.request(target, "who", "", call).then((reply) => reply.text()));
const guests: Transport[] = [];
afterAll(async () => {
  await Promise.all(guests.map((guest) => guest.close()));
  await nodes.close();
});

interface Mesh {
  readonly gateway: MeshNode;
  readonly broker: MeshNode;
  /** A node that is not a speaker, and is not offered to other meshes. */
  readonly desk: MeshNode;
}

const authorityOf = (name: string) => Authority.open(join(nodes.directory, `${name}.authority`));
let backbone: MeshNode;
const meshes: Mesh[] = [];
let [berlin, lima, oslo] = meshes;

beforeAll(async () => {
  Authority.create(join(nodes.directory, "backbone.authority"), "backbone", "closed");
  const authority = authorityOf("backbone").path;
  backbone = await nodes.start("registry", { mesh: "backbone", authority, seeds: [] });
  for (const name of ["berlin", "lima", "oslo"]) meshes.push(await startMesh(name));
  [berlin, lima, oslo] = meshes;
  const speakers = () => backbone.directory.entries().filter(({ type }) => type !== "registry");
  await vi.waitFor(() => expect(speakers()).toHaveLength(6), WAIT);
  // Wait until calls between the meshes work. A node that has just started admits guests only once it has compared its
  // list of linked meshes with another member's list.
  for (const [from, mesh] of [
    [berlin!.gateway, "lima"],
    [lima!.gateway, "oslo"],
    [oslo!.desk, "berlin"],
  ] as const)
    await vi.waitFor(async () => expect(await answerOf(from, { mesh, type: "broker" })).toContain("broker"), WAIT);
}, 120_000);

async function startMesh(name: string): Promise<Mesh> {
  const { path } = Authority.create(join(nodes.directory, `${name}.authority`), name, "closed");
  const more = () => ({ mesh: name, seeds: [], backbone: backbone.admission.invite({ type: name }) });
  const gateway = await nodes.start("gateway", { ...more(), authority: path });
  const ticket = (type: string) => ({ type, ticket: gateway.admission.invite({ type }), seeds: [], mesh: name });
  const broker = await nodes.start("broker", { ...more(), ...ticket("broker") });
  const desk = await nodes.start("desk", ticket("desk"));
  const all = [gateway, broker, desk];
  for (const node of all) node.handle("who", ({ from }) => JSON.stringify([node.name, from]));
  link(name, gateway);
  for (const node of all) await vi.waitFor(() => expect(node.admission.linksOf()?.serial).toBe(1), WAIT);
  return { gateway, broker, desk };
}

function link(name: string, through: MeshNode, changes: Partial<Link> = {}): void {
  const own = authorityOf(name);
  const { mesh, root } = authorityOf("backbone");
  const pass = authorityOf("backbone").vouchFor(name, own.root);
  const linked = { mesh, root, name: mesh, seeds: [parseSeed(backbone.seed)], offers: ["broker"], pass, ...changes };
  through.admission.publish(new LinksFile(own).change([linked]).bytes);
}

test("any node calls the offered nodes of a mesh that it has never heard of", async () => {
  for (const [from, mesh, to] of [
    [berlin!.desk, "lima", lima!.broker],
    [lima!.desk, "oslo", oslo!.broker],
    [oslo!.gateway, "berlin", berlin!.broker],
  ] as const) {
    const [name, caller] = (await from.request({ mesh, type: "broker" }, "who", "", call)).json() as [string, object];
    expect(name).toBe(to.name);
    const guest = { mesh: from.mesh, type: from.type, via: "backbone" };
    expect(caller).toEqual({ id: from.id, name: from.name, mesh: from.mesh, guest });
  }
  expect(await answerOf(berlin!.desk, { mesh: "lima", type: "desk" })).toBe("MESH_E_NOT_ADMITTED");
  expect(await answerOf(berlin!.desk, { mesh: "limo", type: "broker" })).toBe("MESH_E_UNKNOWN_MESH");
  expect(berlin!.desk.meshes()).toContainEqual(expect.objectContaining({ mesh: "lima", as: "backbone" }));
});

test("a false speaker leads nobody to a false mesh", async () => {
  const answered = vi.fn(() => "false");
  const home = await nodes.start("broker", { mesh: "quito", seeds: [] });
  home.handle("who", answered);
  const ticket = backbone.admission.invite({ type: "quito" });
  const speaker = await nodes.start("quito", { mesh: "backbone", ticket, seeds: [], tags: homeTags(home.seed) });
  await vi.waitFor(() => expect(backbone.directory.resolve(speaker.id)).toBeDefined(), WAIT);
  const target = { mesh: "quito", type: "broker" };
  await vi.waitFor(async () => expect(await answerOf(berlin!.desk, target)).toBe("MESH_E_OTHER_AUTHORITY"), WAIT);
  expect(answered).not.toHaveBeenCalled();
});

test("speakers that name nodes of another mesh do not hide the true ones", async () => {
  for (const home of [berlin!.gateway, berlin!.broker]) {
    const ticket = backbone.admission.invite({ type: "lima" });
    const speaker = await nodes.start("lima", { mesh: "backbone", ticket, seeds: [], tags: homeTags(home.seed) });
    await vi.waitFor(() => expect(backbone.directory.resolve(speaker.id)).toBeDefined(), WAIT);
  }
  for (const caller of [oslo!.desk, berlin!.desk, berlin!.gateway])
    expect(await answerOf(caller, { mesh: "lima", type: "broker" })).toContain(lima!.broker.name);
});

test("a mesh without a pass of the backbone for its key is refused", async () => {
  const { path, root } = Authority.create(join(nodes.directory, "cusco.authority"), "cusco", "closed");
  const node = await nodes.start("desk", { mesh: "cusco", authority: path, seeds: [] });
  const ask = () => answerOf(node, { mesh: "lima", type: "broker" });
  link("cusco", node, { pass: authorityOf("backbone").vouchFor("cusco", oslo!.desk.id) });
  expect(await ask()).toBe("MESH_E_NOT_ADMITTED");
  link("cusco", node, { pass: authorityOf("backbone").vouchFor("oslo", root) });
  expect(await ask()).toBe("MESH_E_NOT_ADMITTED");
  link("cusco", node);
  await vi.waitFor(async () => expect(await ask()).toContain("lima.broker"), WAIT);
});

test("a speaker may call nobody as a node of the backbone", async () => {
  const ticket = backbone.admission.invite({ type: "berlin" });
  const contacts = { lima: [lima!.broker.seed] };
  const speaker = await nodes.start("berlin", { mesh: "backbone", ticket, seeds: [], contacts });
  expect(await answerOf(speaker, { mesh: "lima", type: "broker" })).toBe("MESH_E_NOT_ADMITTED");
});

test("a node that its mesh removes loses its way into the others", async () => {
  const { desk, gateway } = berlin!;
  const ask = () => answerOf(desk, lima!.broker.id);
  expect(await ask()).toContain("lima.broker");
  gateway.admission.publish(authorityOf("berlin").revoke(desk.id).bytes);
  await vi.waitFor(async () => expect(await ask()).toBe("MESH_E_NOT_ADMITTED"), WAIT);
});

test("a node that starts later knows whom the other meshes have removed", async () => {
  const [removed, other] = [guestOf("berlin"), guestOf("oslo")];
  const enter = (guest: Transport, node: MeshNode) => outcome(connect(guest, node).then(() => "admitted"));
  expect(await enter(removed, lima!.broker)).toBe("admitted");
  // The mesh berlin revokes a node. A node that joins the mesh lima later must learn this from lima's members. The
  // revocation is published only in lima, because berlin's speakers could otherwise send it to the new node directly.
  lima!.gateway.admission.publish(authorityOf("berlin").revoke(removed.id).bytes);
  await vi.waitFor(async () => expect(await enter(removed, lima!.broker)).toBe("MESH_E_NOT_ADMITTED"), WAIT);
  const ticket = lima!.gateway.admission.invite({ type: "broker" });
  const late = await nodes.start("broker", { mesh: "lima", ticket, seeds: [] });
  await vi.waitFor(async () => expect(await enter(other, late)).toBe("admitted"), WAIT);
  expect(await enter(removed, late)).toBe("MESH_E_NOT_ADMITTED");
});

/**
 * Creates a fake member of `mesh` that calls other meshes. It always presents the charter that `mesh` has now, and
 * never learns of later charters.
 */
function guestOf(mesh: string): Transport {
  const authority = authorityOf(mesh);
  const { root, charter } = authority;
  const id = randomId();
  const credentials = [
    { mesh: "backbone", charterSerial: Number.MAX_SAFE_INTEGER },
    { mesh, pass: authority.issuePass(id, "member", ["desk"]), charterSerial: charter.serial },
  ];
  const voucher = encodeVoucher({ root, pass: authorityOf("backbone").vouchFor(mesh, root) });
  const about = { protocolVersion: 1, bootNonce: "00".repeat(8), topics: [], role: "member" } as const;
  const guest = createMemoryTransport(nodes.network, {
    id,
    hello: { ...about, mesh, name: `${mesh}.desk.${id.slice(0, 6)}`, credentials },
    gate: { ...OPEN_GATE, charters: () => [voucher, charter.bytes] },
  });
  guests.push(guest);
  return guest;
}

test("a mesh that the backbone removes is out, and a killed speaker is replaced by the other one", async () => {
  const ask = (node: MeshNode) => answerOf(node, { mesh: "oslo", type: "broker" });
  nodes.network.kill(oslo!.gateway.id);
  expect(await ask(lima!.desk)).toContain("oslo.broker");
  backbone.admission.publish(authorityOf("backbone").revoke(authorityOf("lima").root).bytes);
  await vi.waitFor(async () => expect(await ask(lima!.desk)).toBe("MESH_E_NOT_ADMITTED"), WAIT);
  await vi.waitFor(async () => expect(await ask(berlin!.broker)).toContain("oslo.broker"), WAIT);
});
