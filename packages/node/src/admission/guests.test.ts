/**
 * Tests guests from a linked mesh: which guests are admitted, what handlers learn about them, and what happens when a
 * link is removed. The guests are plain transports instead of real nodes, so that they can send anything, as a foreign
 * mesh could.
 */
import { join } from "node:path";
import { MeshError } from "@meshwork/base";
import { REFUSAL_CODE } from "@meshwork/protocol";
import type { Transport } from "@meshwork/transport";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import type { IncomingRequest, MeshNode } from "../api/types.js";
import { RequestClient } from "../messages/request-client.js";
import { Authority } from "./authority.js";
import { ClosedMesh, connect, enter, listEachOther, type PeerOptions, randomId } from "./testing/closed-mesh.js";
import { LinkedMesh } from "./testing/linked-mesh.js";

const mesh = new ClosedMesh();
const lima = new LinkedMesh(mesh);
let issuer: MeshNode;
let broker: MeshNode;
let callers: IncomingRequest["from"][];
beforeAll(async () => {
  issuer = await mesh.issuer();
  broker = await mesh.join(issuer.admission.invite({ type: "broker" }));
  for (const node of [issuer, broker])
    node.handle("produce", ({ from }) => {
      callers.push(from);
      if (from.type === "admin") return "the secret of the admins";
    });
  await listEachOther([issuer, broker]);
});
beforeEach(async () => {
  callers = [];
  await link(["broker"]);
  for (const node of [issuer, broker]) await enter(lima.guest(), node);
});
afterAll(() => mesh.close());

/** Publishes a link to the mesh lima at the node `issuer`, and waits until the node `broker` has received the link. */
async function link(...given: [readonly string[] | undefined, Parameters<LinkedMesh["link"]>[2]?]): Promise<void> {
  lima.link(issuer, ...given);
  await expect.poll(() => broker.admission.linksOf()).toEqual(issuer.admission.linksOf());
}

/** Sends a request as the peer. Returns its outcome, or the code with which the connection was refused. */
async function call(peer: Transport, node = broker, operation = "produce"): Promise<string> {
  try {
    await connect(peer, node);
    const body = new Uint8Array(0);
    const call = { peerId: node.id, operation, body, timeoutMs: 60_000, signal: undefined };
    const reply = await new RequestClient(peer).exchange({ ...call, traceparent: undefined, tracestate: undefined });
    return reply.outcome === "ok" ? Buffer.from(reply.body).toString() || "ok" : (reply.errorCode ?? reply.outcome);
  } catch (error) {
    return (error as MeshError).code;
  }
}

test("a guest may call the offered types, and no others", async () => {
  const guest = lima.guest();
  expect([await call(guest, broker), await call(guest, issuer)]).toEqual(["ok", "MESH_E_NOT_ADMITTED"]);
  expect(callers).toHaveLength(1);
});

test("of a type, a link can offer one handler, and everything else stays closed", async () => {
  const stop = broker.handle("cancel", () => "cancelled");
  await link(["broker:produce"]);
  const guest = lima.guest();
  expect(await call(guest)).toBe("ok");
  for (const operation of ["cancel", "mesh.topic.read", "mesh.topic.give"])
    expect([operation, await call(guest, broker, operation)]).toEqual([operation, "MESH_E_NOT_ADMITTED"]);
  await link(["broker:produce", "broker"]);
  expect(await call(guest, broker, "cancel")).toBe("cancelled");
  stop();
});

test("a guest hears only the code of an error, but what a handler tells its callers on purpose", async () => {
  const failures = {
    save: Object.assign(new Error("ENOENT: /home/ada/shop.db"), { code: "ENOENT" }),
    pay: new MeshError("MESH_E_REFUSED", "no credit"),
  };
  for (const [operation, error] of Object.entries(failures))
    broker.handle(operation, () => {
      throw error;
    });
  broker.handle("count", () => ({ body: Symbol("secret") }) as never);
  const guest = lima.guest();
  await connect(guest, broker);
  const replyTo = async (operation: string) => {
    const question = { peerId: broker.id, operation, body: new Uint8Array(0), timeoutMs: 60_000, signal: undefined };
    return new RequestClient(guest).exchange({ ...question, traceparent: undefined, tracestate: undefined });
  };
  const message = "only nodes of its own mesh learn why";
  expect(await replyTo("save")).toMatchObject({ outcome: "handler_failed", errorCode: "ENOENT", message });
  expect(await replyTo("count")).toMatchObject({ outcome: "handler_failed", message });
  expect(await replyTo("pay")).toMatchObject({ outcome: "refused", message: "no credit" });
});

test.each<[string, () => PeerOptions]>([
  ["without a pass", () => ({ pass: undefined })],
  ["with the pass of another node", () => ({ pass: lima.authority.issuePass(randomId(), "member", ["desk"]) })],
  ["with a pass for another type", () => ({ type: "admin", ...withPass("member", ["desk"]) })],
  ["with a pass for observers", () => withPass("observer", ["desk"])],
  ["of a mesh without a link", () => strangers()],
])("refuses a node %s", async (_, options) => {
  expect(await call(lima.guest(options()))).toBe("MESH_E_NOT_ADMITTED");
});

function withPass(role: "member" | "observer", types: readonly string[]): PeerOptions {
  const id = randomId();
  return { id, pass: lima.authority.issuePass(id, role, types) };
}

/**
 * Returns the options of an impostor. Its mesh is also called lima, but its pass is signed by a different authority
 * than that of the linked mesh lima.
 */
function strangers(): PeerOptions {
  const authority = Authority.create(join(mesh.nodes.directory, "other.authority"), "lima", "closed");
  const id = randomId();
  return { id, pass: authority.issuePass(id, "member", ["desk"]), charter: authority.charter.bytes };
}

test("a guest of type admin is none for a handler that checks the type", async () => {
  expect(await call(lima.guest({ type: "admin" }))).toBe("ok");
  expect(callers[0]).not.toHaveProperty("type");
  expect(callers[0]?.guest).toEqual({ mesh: "lima", type: "admin" });
});

test("a guest has the name of its link, whatever it calls itself", async () => {
  await link(["broker"], { name: "peru" });
  const id = randomId();
  expect(await call(lima.guest({ id, name: `m.desk.${id.slice(0, 6)}` }))).toBe("ok");
  expect(callers).toEqual([
    { id, name: `peru.desk.${id.slice(0, 6)}`, mesh: "peru", guest: { mesh: "peru", type: "desk" } },
  ]);
});

test("a removed guest is out at once, and does not come back with the old charter", async () => {
  const guest = lima.guest();
  expect(await call(guest)).toBe("ok");
  const before = lima.authority.charter.bytes;
  const { bytes } = lima.authority.revoke(guest.id);
  // A second guest from lima presents the new charter to `issuer`, which broadcasts it. `broker` then disconnects the
  // revoked guest.
  expect(await call(lima.guest({ charter: bytes }), issuer)).toBe("MESH_E_NOT_ADMITTED");
  await expect.poll(() => guest.isConnected(broker.id)).toBe(false);
  for (const node of [issuer, broker]) node.admission.publish(before);
  const again = lima.guest({ id: guest.id, charter: before });
  expect([await call(again, broker), await call(again, issuer)]).toEqual([
    REFUSAL_CODE["no-pass"],
    REFUSAL_CODE["no-pass"],
  ]);
});

test("a guest loses its connection when the link ends, or offers the node no longer", async () => {
  for (const offers of [undefined, [], ["issuer"]]) {
    await link(["broker"]);
    const guest = lima.guest();
    expect(await call(guest)).toBe("ok");
    await link(offers);
    await expect.poll(() => guest.isConnected(broker.id)).toBe(false);
    expect(await call(guest)).toBe("MESH_E_NOT_ADMITTED");
  }
});
