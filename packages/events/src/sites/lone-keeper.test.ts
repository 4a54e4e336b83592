/** Tests a keeper of the roster that starts while all other members are off, so that nobody sends it the members. */
import { expect, test, vi } from "vitest";
import { listEachOther } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";

function startAlone(mesh: VirtualMesh) {
  const office = mesh.start("office", { keep: ["*"] });
  vi.spyOn(office.host.members, "knows").mockReturnValue(false);
  const ask = () => office.events.sites.completeness("sales", { until: office.host.clock.wallMs() - 1_000 });
  return { office, ask };
}

test.each([
  { site: "a site without events", answer: { isComplete: true } },
  { site: "a keeper against the rule", keep: ["*"], keepers: ["office"], answer: { isComplete: true } },
  { site: "a second keeper", keep: ["*"], answer: { isComplete: false, missingKeepers: [{}] } },
  { site: "a writer", writes: true, answer: { isComplete: false, missing: [{ reason: "silent" }] } },
])("the keeper answers from its roster if $site stays off", ({ keep = [], keepers, writes, answer }) =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = mesh.provesTypes = true;
    const [first, kiosk] = [mesh.start("office", { keep: ["*"] }), mesh.start("kiosk", { keep })];
    if (keepers !== undefined) mesh.signRules([{ topic: "*", keepers }], "office");
    await listEachOther(mesh, first, kiosk);
    await (writes ? kiosk : first).append("sales", "tea");
    await mesh.sleep(5_000);
    kiosk.crash();
    await first.close();
    const { office, ask } = startAlone(mesh);
    await expect(ask()).rejects.toThrow("has just started");
    await mesh.sleep(31_000);
    expect(await ask()).toMatchObject(answer);
    expect((await office.events.sites.list()).sites.find(({ id }) => id === kiosk.id)?.state).toBe("away");
  }),
);

test("a keeper that has never reached its mesh calls no topic complete", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, ask } = startAlone(mesh);
    await office.append("sales", "tea");
    await mesh.sleep(120_000);
    await expect(ask()).rejects.toMatchObject({ code: "MESH_E_NO_ROSTER" });
  }));
