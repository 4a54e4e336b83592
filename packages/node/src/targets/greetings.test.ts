/**
 * Tests that two linked meshes find each other although one has no address of the other. The class `Greetings` makes
 * this work: it dials a linked mesh, which thereby learns the dialling node's address. The first test uses real nodes,
 * and the other tests run `Greetings` with a fake node.
 */
import { decodeCaller, encodeCaller, type Link, parseSeed, type Seed } from "@meshwork/protocol";
import { idOf } from "@meshwork/protocol/testing";
import type { Transport } from "@meshwork/transport";
import { afterEach, expect, test, vi } from "vitest";
import { Authority } from "../admission/authority.js";
import type { LinkedMeshes } from "../admission/linked-meshes.js";
import { LinksFile } from "../admission/links-file.js";
import { ClosedMesh, listEachOther } from "../admission/testing/closed-mesh.js";
import { LinkedMesh } from "../admission/testing/linked-mesh.js";
import { Greetings } from "./greetings.js";
import type { RemoteMeshes } from "./remote-meshes.js";

const MINUTE_MS = 60_000;

test("all members reach a mesh whose line had no address, once one of its nodes has called one of them", async () => {
  const mesh = new ClosedMesh();
  try {
    const lima = new LinkedMesh(mesh);
    const issuer = await mesh.issuer();
    const writer = await mesh.join(issuer.admission.invite({ type: "broker" }));
    const gateway = await mesh.nodes.start("gateway", { mesh: "lima", authority: lima.authority.path, seeds: [] });
    const ticket = gateway.admission.invite({ type: "archive" });
    const archive = await mesh.nodes.start("archive", { mesh: "lima", ticket, seeds: [], keep: { "@m/*": {} } });
    archive.handle("who", ({ from }) => `${from.name} called`);
    await Promise.all([listEachOther([issuer, writer]), listEachOther([gateway, archive])]);

    // The issuer's mesh links to the mesh `lima` with an empty offer, and therefore refuses all of lima's nodes.
    lima.link(issuer, []);
    await expect.poll(() => writer.admission.linksOf()).toEqual(issuer.admission.linksOf());
    const unreachable = { code: "MESH_E_UNREACHABLE", detail: expect.stringContaining("none of its nodes has called") };
    await expect(writer.request({ mesh: "lima" }, "who")).rejects.toMatchObject(unreachable);
    const appended = writer.append("toys", "car", { mesh: "lima", copies: 1, timeoutMs: MINUTE_MS });

    const { root } = mesh.authority;
    const link: Link = { mesh: "m", name: "m", root, seeds: [parseSeed(issuer.seed)], offers: ["archive"] };
    gateway.admission.publish(new LinksFile(Authority.open(lima.authority.path)).change([link]).bytes);
    await appended;
    const reply = await writer.request({ mesh: "lima", type: "archive" }, "who", "", { timeoutMs: MINUTE_MS });
    expect(reply.text()).toBe(`${writer.name} called`);
    expect(archive.directory.entries().map(({ mesh: name }) => name)).toEqual(["lima", "lima"]);
  } finally {
    await mesh.close();
  }
});

const seedOf = (number: number): Seed => ({ id: idOf(number), address: `10.0.0.${number}:4000` });
const linkTo = (name: string, offers: readonly string[], ...contacts: number[]): Link => ({
  name,
  mesh: name,
  root: idOf(99),
  seeds: contacts.map(seedOf),
  offers,
});

/**
 * Creates a fake node of the type `archive` with a real `Greetings` object, which dials the node's linked meshes. The
 * test controls the node's clock and links.
 */
function archive(...links: Link[]) {
  vi.useFakeTimers();
  const state = { serial: 1, links, withoutAddress: ["lima"], connected: false };
  const greeted: string[] = [];
  const told: Uint8Array[] = [];
  const called: string[] = [];
  /**
   * Calling `finish` ends the node's current attempt to dial (greet) a linked mesh. The attempt ends with a refusal.
   */
  let finish = () => {};
  let onChange = () => {};
  const linkedMeshes = {
    get openLinks() {
      return { document: { serial: state.serial }, links: state.links };
    },
    onChange: (listener: () => void) => {
      onChange = listener;
    },
  };
  const remote = {
    called: (mesh: string, { id }: Seed) => {
      if (state.withoutAddress.includes(mesh)) called.push(id);
      return state.withoutAddress.includes(mesh);
    },
    greet: ({ id }: Seed) => {
      greeted.push(id);
      return new Promise((_, reject) => {
        finish = () => reject(new Error("it refuses this node"));
      });
    },
  };
  vi.spyOn(Math, "random").mockReturnValue(0.5);
  const greetings = new Greetings(
    "archive",
    linkedMeshes as unknown as LinkedMeshes,
    { isConnected: () => state.connected } as unknown as Transport,
    remote as unknown as RemoteMeshes,
    (content) => told.push(content),
  );
  const callFrom = (number: number, mesh = "lima") => {
    const { id, address } = seedOf(number);
    greetings.called({ kind: "guest-called", peerId: id, linked: { mesh, type: "desk" }, address, atMs: 0 });
  };
  const end = async () => {
    finish();
    await vi.advanceTimersByTimeAsync(0);
  };
  return { greetings, changed: () => onChange(), state, greeted, told, called, callFrom, end };
}

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test("a node greets the contacts of meshes that may call it, one after the other, once a minute until it closes", async () => {
  const backbone = { ...linkTo("hub", ["archive"], 5), pass: new Uint8Array(1) };
  const { greetings, changed, greeted, end } = archive(
    linkTo("lima", ["archive"], 1, 2),
    linkTo("rome", ["desk"], 3),
    linkTo("oslo", ["archive"]),
    backbone,
  );
  changed();
  await vi.advanceTimersByTimeAsync(MINUTE_MS);
  expect(greeted).toEqual([idOf(1)]);
  await end();
  await end();
  expect(greeted).toEqual([1, 2].map(idOf));
  // A change that leaves this mesh's links as they are, such as another mesh's new charter, does not make the node dial
  // (greet) the linked meshes again.
  changed();
  await vi.advanceTimersByTimeAsync(MINUTE_MS - 1);
  expect(greeted.length).toBe(2);
  await vi.advanceTimersByTimeAsync(1);
  expect(greeted.length).toBe(3);
  greetings.stop();
  await end();
  expect([greeted.length, vi.getTimerCount()]).toEqual([3, 0]);
});

test("new links are greeted at once, also if they come during a greeting", async () => {
  const { changed, state, greeted, end } = archive(linkTo("lima", ["archive"], 1));
  changed();
  await vi.advanceTimersByTimeAsync(1_000);
  Object.assign(state, { serial: 2, links: [linkTo("oslo", ["archive"], 2)] });
  changed();
  await end();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(greeted).toEqual([1, 2].map(idOf));
  Object.assign(state, { serial: 3, links: [] });
  await end();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(vi.getTimerCount()).toBe(0);
});

test("the others hear at once of the first caller, and then once a minute of the last one while it is there", async () => {
  const { changed, state, told, callFrom } = archive(linkTo("lima", []));
  const names = () => told.splice(0).map((content) => decodeCaller(content).seed);
  changed();
  await vi.advanceTimersByTimeAsync(1_000);
  for (const number of [1, 2, 3]) callFrom(number);
  callFrom(4, "rome");
  expect(names()).toEqual([seedOf(1)]);
  await vi.advanceTimersByTimeAsync(3 * MINUTE_MS);
  expect(names()).toEqual([3, 3, 3].map(seedOf));
  state.connected = true;
  await vi.advanceTimersByTimeAsync(3 * MINUTE_MS);
  expect(names()).toEqual([3, 3, 3].map(seedOf));
  state.connected = false;
  await vi.advanceTimersByTimeAsync(3 * MINUTE_MS);
  expect(names()).toEqual([]);
  callFrom(1);
  state.withoutAddress = [];
  await vi.advanceTimersByTimeAsync(MINUTE_MS);
  expect(names()).toEqual([seedOf(1)]);
});

test("the others hear at once that a linked site has got another address", async () => {
  const { told, greetings } = archive(linkTo("lima", []));
  const callFrom = (number: number, address: string) =>
    greetings.called({
      kind: "guest-called",
      peerId: idOf(number),
      linked: { mesh: "lima", type: "desk" },
      address,
      atMs: 0,
    });
  const addresses = () => told.splice(0).map((content) => decodeCaller(content).seed.address);
  callFrom(1, "10.0.0.1:1");
  callFrom(1, "10.0.0.1:1");
  callFrom(1, "10.0.0.9:1");
  expect(addresses()).toEqual(["10.0.0.1:1", "10.0.0.9:1"]);
  // A second node of the linked mesh calls. This node does not broadcast that caller's address to the other members,
  // because it broadcast the first caller's address less than 10 s ago.
  callFrom(2, "10.0.0.8:1");
  expect(addresses()).toEqual([]);
  await vi.advanceTimersByTimeAsync(10_000);
  callFrom(3, "10.0.0.7:1");
  expect(addresses()).toEqual(["10.0.0.7:1"]);
});

test("what another member tells is remembered and not passed on, and damaged news are ignored", () => {
  const { greetings, told, called } = archive(linkTo("lima", []));
  const content = encodeCaller({ mesh: "lima", seed: seedOf(1), nonce: 1 });
  greetings.told(content);
  greetings.told(content.subarray(0, 20));
  expect([called, told]).toEqual([[idOf(1)], []]);
});
