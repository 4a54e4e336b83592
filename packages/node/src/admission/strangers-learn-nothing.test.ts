/**
 * Tests that a node tells each peer only about the meshes that this peer may use. The node belongs to the open mesh
 * `open`, and observes the closed mesh `m`.
 */
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import type { MeshNode, NodeStats } from "../api/types.js";
import { ClosedMesh, listEachOther } from "./testing/closed-mesh.js";

/** A generous timeout, which only keeps a failing test from hanging. */
const LIMIT = { timeout: 60_000 };
const mesh = new ClosedMesh();
let issuer: MeshNode;
let display: MeshNode;
let guest: MeshNode;
let colleague: MeshNode;

beforeAll(async () => {
  issuer = await mesh.issuer();
  const inOpenMesh = { mesh: "open", seeds: [] };
  display = await mesh.join(issuer.admission.invite({ observer: true }), { ...inOpenMesh, type: "display" });
  const seeds = [display.seed];
  guest = await mesh.nodes.start("guest", { mesh: "open", seeds });
  colleague = await mesh.join(issuer.admission.invite({ observer: true }), { mesh: "open", type: "colleague", seeds });
  await listEachOther([display, guest, colleague]);
  await vi.waitUntil(() => display.directory.entries({ mesh: "m" }).length === 1, LIMIT);

  // Give the node `display` a subscription and a byte stream in the closed mesh, which it must hide from outsiders.
  display.subscribe("prices", () => {}, { mesh: "m" });
  issuer.handleStream("echo", (stream) => void stream.resume());
  await display.openStream(issuer.id, "echo");
  await vi.waitUntil(() => display.neighbors("m").includes(issuer.id), LIMIT);
});
afterAll(() => mesh.close());

async function figuresFor(asker: MeshNode): Promise<NodeStats> {
  for await (const stats of asker.watchStats(display.id, { intervalMs: 250 })) return stats;
  throw new Error("no figures came");
}

test("a guest without a pass for the closed mesh reads nothing about it", async () => {
  const entries = await guest.directoryOf(display.id);
  expect(new Set(entries.map((entry) => entry.mesh))).toEqual(new Set(["open"]));
  const figures = await figuresFor(guest);
  expect(Object.keys(figures.activeViews)).toEqual(["open"]);
  expect([figures.topics, figures.streams, figures.relayedLinks]).toEqual([{}, {}, {}]);
  expect(JSON.stringify([entries, figures])).not.toContain(issuer.id);
});

test("a peer that may use both meshes, and the node itself, read everything", async () => {
  for (const asker of [colleague, display]) {
    const entries = await asker.directoryOf(display.id);
    expect(entries.some(({ id }) => id === issuer.id)).toBe(true);
  }
  const figures = await figuresFor(colleague);
  expect(figures.activeViews).toMatchObject({ m: expect.arrayContaining([issuer.id]) });
  expect(Object.keys(figures.topics ?? {})).toEqual(["m/prices"]);
  expect(Object.values(figures.streams ?? {})).toMatchObject([{ peer: issuer.id }]);
});
