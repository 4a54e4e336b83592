/** Tests a leaf in a mesh whose only keeper runs version 0.4, which supports neither leaves nor compression. */
import { join } from "node:path";
import { Authority } from "@meshwork/node";
import { afterEach, expect, test } from "vitest";
import { hasCommit, hostOfCommit } from "../kit/earlier-version.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { listEachOther } from "../kit/listing.mjs";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";

const EARLIER = "45e3e005";
const topic = "readings";

const hosts = new Hosts();
afterEach(() => hosts.stop());

const append = (node: HostedNode, text: string) =>
  node.call("appendText", { topic, text, options: { copies: 1, timeoutMs: 60_000 } });

test("a leaf uses a keeper of an earlier version, and goes on when that keeper is upgraded", async ({ skip }) => {
  if (!hasCommit(EARLIER)) skip(`commit ${EARLIER} is missing`);
  const authority = Authority.create(join(temporaryDirectory(), "fleet.authority"), "fleet", "closed");
  const office = { mesh: "fleet", type: "office", authority: authority.path, keep: [topic] };
  const old = await (await hosts.spawn({}, undefined, await hostOfCommit(EARLIER))).start(office);
  const invited = async (type: string, options: object) =>
    hosts.node({ ticket: await old.call("invite", { options: { type } }), type, ...options });
  const truck = await invited("truck", { leaf: true });
  await append(truck, "first");
  const desk = await invited("desk", { compress: "on" });
  await listEachOther([old, desk]);
  for (const node of [old, truck, desk]) expect(await node.call("readTexts", { topic })).toEqual(["first"]);

  await old.host.kill();
  const upgraded = await hosts.node({ ...office, dataDir: old.dataDir });
  await append(truck, "second");
  expect(await upgraded.call("readTexts", { topic })).toEqual(["first", "second"]);
  expect(await upgraded.call("request", { target: truck.id, body: "tea" })).toBe("tea");
}, 240_000);

test("a leaf without topics moves from a seed of an earlier version to a keeper that takes leaves", async ({
  skip,
}) => {
  if (!hasCommit(EARLIER)) skip(`commit ${EARLIER} is missing`);
  const authority = Authority.create(join(temporaryDirectory(), "fleet.authority"), "fleet", "closed");
  const host = await hosts.spawn({}, undefined, await hostOfCommit(EARLIER));
  const old = await host.start({ mesh: "fleet", type: "desk", authority: authority.path });
  const invite = (type: string) => old.call("invite", { options: { type } });
  // The only seed in this ticket is the node `old`, because no other member exists yet.
  const ticket = await invite("truck");
  const first = await hosts.node({ ticket, type: "truck", leaf: true });
  await first.host.kill();
  const office = await hosts.node({ ticket: await invite("office"), type: "office", keep: ["*"] });
  await listEachOther([old, office]);
  const truck = await hosts.node({ mesh: "fleet", type: "truck", leaf: true, dataDir: first.dataDir });
  await expect.poll(async () => (await truck.call("stats")).leaf.home, { timeout: 30_000 }).toBe(office.name);
}, 240_000);
