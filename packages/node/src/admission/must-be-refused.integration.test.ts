/**
 * Tests that a closed mesh refuses nodes without a valid pass or ticket. The nodes are real and run on an in-process
 * network.
 */
import { randomBytes } from "node:crypto";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { decodeRedeemAnswer, encodeRedeem, formatTicket, parseTicket, TICKET_SECRET_BYTES } from "@meshwork/protocol";
import { idOf } from "@meshwork/protocol/testing";
import { ALPN_ADMISSION, ALPN_GOSSIP, ALPN_MESHWORK, askAsGuest, CloseCode, systemClock } from "@meshwork/transport";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import type { MeshNode } from "../api/types.js";
import { Authority } from "./authority.js";
import { ClosedMesh, connect, listEachOther, lists, OPEN_TOPIC, randomId, TOPIC } from "./testing/closed-mesh.js";

const mesh = new ClosedMesh();
let issuer: MeshNode;
let member: MeshNode;
beforeAll(async () => {
  issuer = await mesh.issuer();
  member = await mesh.join(issuer.admission.invite({ type: "broker" }));
  await listEachOther([issuer, member]);
});
afterAll(() => mesh.close());

/** Starts a node that the mesh refuses, and returns the code that its operator sees. */
async function refused(options: Parameters<ClosedMesh["join"]>[1] = {}): Promise<string> {
  let report: (code: string) => void = () => {};
  const code = new Promise<string>((resolve) => (report = resolve));
  const node = await mesh.nodes.start("stranger", { ...options, onRefused: (error) => report(error.code) });
  node.directory.onChange(() => node.directory.size > 1 && report("it joined"));
  const why = await code;
  expect([node.directory.size, node.neighbors(), lists(issuer, node.id), lists(member, node.id)]).toEqual([
    1,
    [],
    false,
    false,
  ]);
  await node.close();
  return why;
}

test("a node without a pass", async () => {
  expect(await refused()).toBe("MESH_E_NOT_ADMITTED");
});

test("a node of the previous version, which sends no credentials", async () => {
  await expect(connect(mesh.peer(), issuer)).rejects.toMatchObject({ code: "MESH_E_NOT_ADMITTED" });
});

test.each<[string, () => Parameters<ClosedMesh["peer"]>[0]]>([
  ["of another node", () => ({ pass: mesh.pass(member.id) })],
  ["for another type", () => withPass((id) => mesh.pass(id, "member", ["gateway"]))],
  ["for an observer, in the hand of a member", () => withPass((id) => mesh.pass(id, "observer"))],
  ["of the same authority for another mesh", () => withPass((id) => mesh.passFor("m2", id))],
])("a node with a pass %s", async (_, options) => {
  await expect(connect(mesh.peer(options()), issuer)).rejects.toMatchObject({ code: "MESH_E_NOT_ADMITTED" });
});

test("a node of another authority, in a mesh with the same name", async () => {
  const authority = otherAuthority("m").path;
  expect(await refused({ authority })).toBe("MESH_E_OTHER_AUTHORITY");
  expect(issuer.admission.charterOf()?.root).toBe(mesh.authority.root);
});

test("a member's stored pass under another identity", async () => {
  const stolen = join(mesh.nodes.directory, "stolen");
  cpSync(join(mesh.nodes.directory, "1"), stolen, { recursive: true });
  for (const file of ["identity.json", "identity.json.copy", "lock"]) rmSync(join(stolen, file), { force: true });
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  expect(await refused({ dataDir: stolen, type: "broker" })).toBe("MESH_E_NOT_ADMITTED");
  expect(warned.mock.calls.join()).toContain("this node has a new name");
  warned.mockRestore();
});

test("nodes of a removed issuer; a new ticket brings them back", async () => {
  const second = await mesh.issuer();
  await expect.poll(() => issuer.admission.charterOf()?.issuers.length).toBe(2);
  const dataDir = join(mesh.nodes.directory, "guest");
  const guest = await mesh.join(second.admission.invite(), { dataDir });
  await expect.poll(() => lists(issuer, guest.id) && lists(member, guest.id)).toBe(true);
  await guest.close();
  // Wait until both nodes have dropped the guest, or its old entry would look like a new admission.
  await expect.poll(() => lists(issuer, guest.id) || lists(member, guest.id)).toBe(false);
  mesh.change(issuer, { issuers: mesh.authority.charter.issuers.filter(({ id }) => id !== second.id) });
  await expect.poll(() => member.admission.charterOf()?.serial).toBe(mesh.authority.charter.serial);
  expect(await refused({ dataDir })).toBe("MESH_E_NOT_ADMITTED");
  const back = await mesh.join(issuer.admission.invite(), { dataDir });
  await expect.poll(() => lists(issuer, back.id)).toBe(true);
  await Promise.all([back.close(), second.close()]);
});

test("a revoked node, at once and ten years later, also if an older charter is replayed", async () => {
  const dataDir = join(mesh.nodes.directory, "revoked");
  const removed = await mesh.join(issuer.admission.invite(), { dataDir, onRefused: () => {} });
  await expect.poll(() => lists(issuer, removed.id) && lists(member, removed.id)).toBe(true);
  const before = mesh.authority.charter.bytes;
  mesh.revoke(issuer, removed.id);
  await expect.poll(() => lists(issuer, removed.id) || lists(member, removed.id)).toBe(false);
  await removed.close();
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 10 * 365 * 86_400_000 });
  try {
    for (const node of [issuer, member]) {
      node.admission.publish(before);
      expect(node.admission.charterOf()?.serial).toBe(mesh.authority.charter.serial);
    }
    expect(await refused({ dataDir })).toBe("MESH_E_PASS_REVOKED");
  } finally {
    vi.useRealTimers();
  }
});

test("a charter of an authority that the node does not follow, even with a higher serial", () => {
  const other = otherAuthority("m");
  for (let i = 0; i < 20; i++) other.change({ admission: "open" });
  issuer.admission.publish(other.charter.bytes);
  expect([issuer.admission.modeOf(), issuer.admission.charterOf()?.root]).toEqual(["closed", mesh.authority.root]);
});

test("a ticket that was used by another node, has expired, or is for another type", async () => {
  const ticket = issuer.admission.invite({ type: "broker" });
  const dataDir = join(mesh.nodes.directory, "first");
  const first = await mesh.join(ticket, { dataDir });
  const why = (message: string) => ({ code: "MESH_E_TICKET", message: expect.stringContaining(message) });
  await expect(mesh.join(ticket)).rejects.toMatchObject(why(`it was already used, by ${first.name}`));
  await first.close();
  // The node that redeemed the ticket can redeem it again after losing its stored pass.
  for (const file of ["membership.json", "membership.json.copy"]) rmSync(join(dataDir, file));
  await (await mesh.join(ticket, { dataDir })).close();
  // The issuer refuses a node of the wrong type, even if the type was removed from the ticket string.
  const gateways = formatTicket({ ...parseTicket(issuer.admission.invite({ type: "gateway" })), type: undefined });
  await expect(mesh.join(gateways)).rejects.toMatchObject(why("it is for a node of type gateway"));
  const short = issuer.admission.invite({ forMs: 1 });
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 3 * 3_600_000 });
  await expect(mesh.join(short).finally(() => vi.useRealTimers())).rejects.toMatchObject(why("it expired 3 h ago"));
});

test("an invented ticket: the answer is the same for every mesh and node, and names nothing", async () => {
  const answerTo = async (meshName: string, id: string) => {
    const request = encodeRedeem({ mesh: meshName, type: "broker", secret: randomBytes(TICKET_SECRET_BYTES) });
    const guest = mesh.nodes.network.bind({ id, alpns: [] });
    const answer = await askAsGuest(
      guest,
      systemClock,
      { id: issuer.id, addresses: issuer.addresses },
      request,
      60_000,
    );
    await guest.close(0, "");
    return decodeRedeemAnswer(answer);
  };
  mesh.revoke(issuer, idOf(7));
  const answers = [
    await answerTo("m", idOf(6)),
    await answerTo("other", idOf(6)),
    // The authority has revoked this node.
    await answerTo("m", idOf(7)),
  ];
  expect(answers).toEqual(Array(3).fill({ kind: "refused", why: expect.not.stringMatching(/issuer\.|m\./) }));
  expect(new Set(answers.map((answer) => JSON.stringify(answer))).size).toBe(1);
});

test("an impostor at the issuer's address gets no request, so the ticket stays secret", async () => {
  const ticket = issuer.admission.invite();
  const impostor = mesh.nodes.network.bind({ id: randomId(), alpns: [ALPN_ADMISSION] });
  let came = 0;
  void impostor.accept().then((link) => link !== null && came++);
  const parsed = parseTicket(ticket);
  const seeds = parsed.seeds.map(({ id }) => ({ id, address: impostor.boundAddresses()[0] as string }));
  await expect(mesh.join(formatTicket({ ...parsed, seeds }))).rejects.toMatchObject({ code: "MESH_E_UNREACHABLE" });
  expect(came).toBe(0);
  const node = await mesh.join(ticket);
  await node.close();
});

test("a peer that speaks only iroh-gossip", async () => {
  const endpoint = mesh.nodes.network.bind({ id: randomId(), alpns: [ALPN_GOSSIP] });
  const dial = endpoint.connect(issuer.id, issuer.addresses, ALPN_GOSSIP, { timeoutMs: 60_000 });
  await expect(dial).rejects.toMatchObject({ code: "refused-alpn" });
});

test("a peer of an open mesh, for the closed one", async () => {
  const observer = await mesh.issuer({ observe: ["open"] });
  const peer = mesh.peer({ mesh: "open", topics: [OPEN_TOPIC, TOPIC] });
  await connect(peer, observer);
  await expect(connect(mesh.peer({ mesh: "open", topics: [TOPIC] }), observer)).rejects.toThrow();
  await observer.close();
});

test("a silent stranger: two of its connections may wait, and members still get in", async () => {
  const endpoint = mesh.nodes.network.bind({ id: randomId(), alpns: [] });
  const dial = () => endpoint.connect(issuer.id, issuer.addresses, ALPN_MESHWORK, { timeoutMs: 60_000 });
  const links = await Promise.all(Array.from({ length: 20 }, dial));
  const ended = await Promise.all(links.slice(2).map((link) => link.closed));
  expect(new Set(ended.map(({ code }) => code))).toEqual(new Set([CloseCode.overCapacity]));
  expect(issuer.stats().sizes.pendingHellos).toBe(2);
  await connect(mesh.peer(withPass((id) => mesh.pass(id))), issuer);
  await endpoint.close(0, "");
});

function withPass(passOf: (id: string) => Uint8Array): { id: string; pass: Uint8Array } {
  const id = randomId();
  return { id, pass: passOf(id) };
}

/** Creates an unrelated authority for a mesh called `name`. */
function otherAuthority(name: string): Authority {
  return Authority.create(join(mesh.nodes.directory, `${randomId()}.authority`), name, "closed");
}
