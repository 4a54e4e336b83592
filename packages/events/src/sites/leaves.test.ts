import { expect, test, vi } from "vitest";
import { listEachOther } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";

test("the roster shows a leaf with its home, and that home asks for the hourly watermark", () =>
  VirtualMesh.test(async (mesh) => {
    // Let a second pass, because virtual time starts exactly on the hour. Once an hour, the keeper asks the writer for
    // a watermark that is later than the start of that hour. An answer given exactly on the hour would not be later, so
    // the keeper would send a second request.
    await mesh.sleep(1_000);
    const [north, south] = [mesh.start("north", { keep: ["*"] }), mesh.start("south", { keep: ["*"] })];
    await listEachOther(mesh, north, south);
    const truck = mesh.start("truck", { leaf: {} });
    mesh.machine("truck").leaf!.choice.prefer(south.id);
    const siteAt = async ({ events }: VirtualNode) =>
      (await events.sites.list()).sites.find(({ id }) => id === truck.id);
    await truck.append("trips", "first", { copies: 1 });
    await north.events.sites.expectType("truck", { writes: ["trips"] });
    expect(await siteAt(north)).toMatchObject({ state: "present", isLeaf: true, home: south.entry.name });

    await mesh.sleep(3_000_000);
    const requests = [north, south].map(({ network }) => vi.spyOn(network, "request"));
    await mesh.sleep(900_000);
    expect(requests.map(({ mock }) => mock.calls.filter(([to]) => to === truck.id).length)).toEqual([0, 1]);

    await truck.close();
    await mesh.until(() => [north, south].every(({ members }) => members.hasDeparted(truck.id)));
    for (const node of [south, north]) await node.close();
    const site = await siteAt(mesh.start("north"));
    expect(site).toMatchObject({ state: "stopped", isLeaf: true });
    expect(site).not.toHaveProperty("home");
  }));
