/** Tests that a running open mesh with nodes of an earlier version can be given an authority and then be closed. */
import { join } from "node:path";
import { Authority } from "@meshwork/node";
import { afterAll, expect, test } from "vitest";
import { hasCommit, hostOfCommit, RELEASED_COMMIT } from "../kit/earlier-version.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { listEachOther } from "../kit/listing.mjs";
import { GONE, type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";
import { untilConnected } from "./hosted-mesh.js";

const hosts = new Hosts();
afterAll(() => hosts.stop());

test.skipIf(!hasCommit(RELEASED_COMMIT))("an open mesh is closed without downtime", async () => {
  const program = await hostOfCommit(RELEASED_COMMIT);
  const startOld = async (seeds: readonly string[]) =>
    (await hosts.spawn({}, undefined, program)).start({ mesh: "mesh1", seeds });
  const first = await startOld([]);
  const old = [first, ...(await Promise.all([1, 2, 3].map(() => startOld([first.seed]))))];
  await listEachOther(old);

  const authority = join(temporaryDirectory(), "mesh1.authority");
  Authority.create(authority, "mesh1", "ask");
  const issuer = await hosts.node({ mesh: "mesh1", authority, seeds: [first.seed] });
  await eventually("the issuer has joined", async () => (await issuer.neighbors()).length > 0);
  const ticket = await issuer.invite({ uses: 100 });
  const fresh = [issuer, await hosts.node({ ticket }), await hosts.node({ ticket })];
  // One of the old nodes is updated, and keeps its identity.
  const updated = old.pop() as HostedNode;
  await updated.close();
  await updated.host.kill();
  const again = await hosts.node({ mesh: "mesh1", ticket, dataDir: updated.dataDir });
  expect(again.id).toBe(updated.id);
  fresh.push(again);
  await listEachOther([...old, ...fresh]);
  for (const node of fresh) expect(await node.admission()).toEqual({ mode: "ask", serial: 2 });
  // A node of the old version must be able to send requests to a node that has been upgraded.
  expect(await first.request(again.name, "hello")).toBe("hello");

  const links = () => Promise.all(fresh.map(async (node) => (await node.neighbors()).filter(isFresh).sort()));
  const isFresh = (id: string) => fresh.some((node) => node.id === id);
  await untilConnected(fresh);
  const before = await links();
  const { atMs } = await issuer.publish(Authority.open(authority).change({ admission: "closed" }));
  await listEachOther(fresh);
  for (const [index, after] of (await links()).entries()) expect(after).toEqual(expect.arrayContaining(before[index]!));
  for (const node of fresh) {
    expect((await node.admission()).mode).toBe("closed");
    const lost = node.changes.filter((change) => change.atMs >= atMs && GONE.includes(change.kind));
    expect(lost.map(({ id }) => id).sort()).toEqual(old.map(({ id }) => id).sort());
  }
  await eventually("the old nodes are on their own", async () =>
    (await Promise.all(old.map((node) => node.directory()))).every((entries) => !entries.some(({ id }) => isFresh(id))),
  );
  await expect(first.request(issuer.id, "hello")).rejects.toThrow();
  await listEachOther(fresh);
});
