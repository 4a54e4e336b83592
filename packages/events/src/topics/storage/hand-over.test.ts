/** Tests that a node that stops keeping a topic passes its events on to another keeper. */
import { expect, test } from "vitest";
import { eventually, listEachOther, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";

const keep = ["sales"];

test.each([
  ["closes", false],
  ["starts again without keeping the topic", true],
])("a keeper that %s passes its copies on", (_, isLate) =>
  VirtualMesh.test(async (mesh) => {
    const [first, till] = [mesh.start("office", { keep }), mesh.start("till")];
    await till.append("sales", "a", { copies: 1 });
    await till.close();
    if (isLate) await first.close();
    const second = mesh.start("branch", { keep });
    if (isLate) mesh.start("office", { keep: [] });
    else {
      await mesh.until(() => first.members.byId(second.id));
      await first.close();
    }
    await eventually(mesh, async () => expect(await textsOf(second, "sales")).toEqual(["a"]));
  }),
);

test("a keeper that closes reports another keeper that cannot take the events that it lacks", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
    await till.append("sales", "a", { copies: 1 });
    const { drive } = mesh.machine("other");
    drive.space = { ...drive.space, freeBytes: 0 };
    const other = mesh.start("other", { keep });
    await listEachOther(mesh, office, other);
    await office.close();
    const notice = { kind: "copies-not-passed-on", topic: "shop/sales", keeper: other.name };
    expect(office.notices).toContainEqual(expect.objectContaining(notice));
  }));

test.each([0, 1_500])("keepers that stop %i ms apart do not report each other, although neither confirms", (gapMs) =>
  VirtualMesh.test(async (mesh) => {
    const keepers = ["office", "branch"].map((name) => mesh.start(name, { keep }));
    await listEachOther(mesh, ...keepers);
    for (const { network } of keepers) network.open = () => new Promise(() => {});
    for (const keeper of keepers) await keeper.append("sales", keeper.name);
    await Promise.all(keepers.map((keeper, at) => mesh.sleep(at * gapMs).then(() => keeper.close())));
    expect(keepers.flatMap(({ notices }) => notices.filter(({ kind }) => kind === "copies-not-passed-on"))).toEqual([]);
  }),
);
