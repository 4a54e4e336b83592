/**
 * Tests calls between meshes whose nodes run different versions of meshwork. To call another mesh, a node of an earlier
 * version observes that mesh. A current node instead asks a contact in that mesh which nodes match the call's target.
 * That must also work if the contact runs an earlier version, and so returns its members unfiltered.
 */
import { afterEach, expect, test } from "vitest";
import { hasCommit, hostOfCommit, RELEASED_COMMITS } from "../kit/earlier-version.mjs";
import { findListingError, listEachOther } from "../kit/listing.mjs";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";

const hosts = new Hosts();
afterEach(() => hosts.stop());

const call = (node: HostedNode, target: unknown): Promise<string> =>
  node.call("request", { target, body: "tea", options: { timeoutMs: 60_000 } });

test.for(RELEASED_COMMITS)(
  "nodes of commit %s and new ones call each other across meshes",
  async (commit, { skip }) => {
    if (!hasCommit(commit)) skip(`commit ${commit} is missing`);
    const old = await hostOfCommit(commit);
    const start = async (isOld: boolean, options: Record<string, unknown>) =>
      (await hosts.spawn({}, undefined, isOld ? old : undefined)).start(options);
    const pairOf = async (mesh: string) => {
      const first = await start(true, { mesh, type: "old" });
      return [first, await start(false, { mesh, type: "new", seeds: [first.seed] })] as const;
    };
    const [oldShop, newShop] = await pairOf("shop");
    await listEachOther([oldShop, newShop]);

    // Call the mesh `shop` twice: first through a contact that runs an earlier version of meshwork, and then through a
    // contact that runs the current version.
    for (const contact of [oldShop, newShop]) {
      const desk = await start(false, { mesh: "office", type: "desk", contacts: { shop: [contact.seed] } });
      for (const target of [{ mesh: "shop", type: "old" }, { mesh: "shop", type: "new" }, oldShop.name, newShop.id])
        expect(await call(desk, target)).toBe("tea");
      await desk.close();
    }
    expect(await findListingError([oldShop, newShop])).toBeUndefined();

    const observer = await start(true, { mesh: "office", type: "desk", observe: ["shop"], seeds: [newShop.seed] });
    await listEachOther([oldShop, newShop, observer]);
    for (const target of [{ mesh: "shop", type: "old" }, newShop.name])
      expect(await call(observer, target)).toBe("tea");
  },
);
