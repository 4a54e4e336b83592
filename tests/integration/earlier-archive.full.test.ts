/** Tests that version 0.4, which has no archives, can open the files that `mesh archive restore` writes. */
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { hasCommit, hostOfCommit } from "../kit/earlier-version.mjs";
import { mesh } from "../kit/mesh-command.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { archivedShop } from "./archived-shop.js";

const COMMIT = "45e3e005";

const hosts = new Hosts();
afterEach(() => hosts.stop());

test(`nodes of commit ${COMMIT} serve and verify a restored topic of a closed mesh`, async ({ skip }) => {
  if (!hasCommit(COMMIT)) skip(`commit ${COMMIT} is missing`);
  const { home, bucket, authority, sales } = await archivedShop();
  const dataDir = join(home, "restored");
  const restored = await mesh(
    ["archive", "restore", "sales", dataDir, "--mesh", "shop", "--archive", bucket],
    {},
    home,
  );
  expect(restored).toMatchObject({ code: 0 });
  const host = await hosts.spawn({}, undefined, await hostOfCommit(COMMIT));
  const office = await host.start({ mesh: "shop", type: "office", authority, dataDir, keep: ["sales"] });
  const desk = await host.startAndJoin({ mesh: "shop", type: "desk", authority, seeds: [office.seed] });
  await desk.call("appendText", { topic: "sales", text: "milk", options: { copies: 1 } });
  expect((await desk.call("readTexts", { topic: "sales" })).sort()).toEqual([...sales, "milk"].sort());
});
