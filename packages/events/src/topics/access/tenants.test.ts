import { expect, test, vi } from "vitest";
import type { EventsHost } from "../../host.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import { TopicFolders } from "../storage/topic-folders.js";
import { Tenants } from "./tenants.js";

const OWNER = "a".repeat(64);

/** `owner` is the key of the linked mesh's authority. It is undefined if the link has ended. */
function tenantsOf(host: EventsHost, owner: string | undefined): Tenants {
  const realms = { ownerOf: () => owner, signedNameOf: (key: string) => key };
  return new Tenants({ host, realms, folders: new TopicFolders(host, realms) });
}

test("another mesh that later gets the name of a tenant does not get the old events", () =>
  VirtualMesh.test(async (mesh) => {
    const { host } = mesh.start("office");
    tenantsOf(host, OWNER).check("shop/@acme/orders");
    tenantsOf(host, OWNER).check("shop/@acme/sales");
    for (const other of ["b".repeat(64), undefined])
      expect(() => tenantsOf(host, other).check("shop/@acme/orders")).toThrow(
        expect.objectContaining({ code: "MESH_E_REFUSED" }),
      );
  }));

test("each tenant gets its turn, and waits if it exceeds its rate", () =>
  VirtualMesh.test(async (mesh) => {
    const tenants = tenantsOf(mesh.start("office").host, OWNER);
    const { signal } = new AbortController();
    const ends: (() => void)[] = [];
    const work = () => new Promise<void>((resolve) => ends.push(resolve));
    const flood = Array.from({ length: 100 }, () => tenants.run("shop/@acme/x", 1, {}, work, signal));
    await mesh.until(() => ends.length > 0);
    const started = ends.length;
    expect(started).toBeLessThan(10);
    // The other tenant is served, although none of the flooding tenant's writes has finished.
    await tenants.run("shop/@rome/x", 1, {}, async () => {}, signal);
    expect(ends).toHaveLength(started);
    while (ends.length > 0) {
      ends.shift()!();
      await mesh.sleep(0);
    }
    await Promise.all(flood);
    const startedAtMs = mesh.clock.nowMs();
    for (let run = 0; run < 4; run++)
      await tenants.run("shop/@rome/x", 100, { eventsPerSecond: 200 }, async () => {}, signal);
    expect(mesh.clock.nowMs() - startedAtMs).toBeGreaterThan(900);
  }));

test("events whose stream ends, or that cannot be stored, do not delay other events of their tenant", () =>
  VirtualMesh.test(async (mesh) => {
    const tenants = tenantsOf(mesh.start("office").host, OWNER);
    const limits = { eventsPerSecond: 100 };
    const { signal } = new AbortController();
    const lost = new AbortController();
    const stored = vi.fn(async () => {});
    const flood = [1, 2, 3].map(() => tenants.run("shop/@acme/x", 1_000_000, limits, stored, lost.signal));
    const next = tenants.run("shop/@acme/x", 50, limits, stored, signal);
    lost.abort();
    expect((await Promise.allSettled(flood)).map(({ status }) => status)).toEqual(["rejected", "rejected", "rejected"]);
    const noSpace = new Error("the disk is full");
    const full = () => Promise.reject(noSpace);
    const outcomes = new Set<unknown>();
    await next;
    for (let run = 0; run < 5_000; run++)
      outcomes.add(await tenants.run("shop/@acme/x", 50, limits, full, signal).catch((error) => error));
    expect([...outcomes]).toEqual([noSpace]);
    expect(stored).toHaveBeenCalledTimes(1);
    // If the events of aborted or failed writes counted against the tenant's rate limit, the writes above would have
    // taken at least 40 minutes.
    expect(mesh.clock.nowMs()).toBeLessThan(1_000);
  }));
