/**
 * Measures how many bytes leaves write to their SD cards when they append a reading every 10 s. Each leaf has its own
 * card, and all leaves run at once.
 */
import { join } from "node:path";
import { startNode } from "meshwork";
import { emptyMachine, freeUdpAddress } from "../../tests/kit/shop.mjs";
import { sleep } from "../../tests/kit/wait.mjs";
import { mountCard } from "./card.mjs";

const READING = Buffer.alloc(200, "x");
const PAUSE_MS = 10_000;
const EACH_MINUTE = { syncEveryMs: 60_000, sendEveryMs: 60_000 };
/**
 * By default, ext4 commits its journal 5 s after each write, even without a sync. The mount options below delay that
 * commit.
 */
/** @type {Record<string, { mount?: string, syncEveryMs?: number, sendEveryMs?: number }>} */
const SETTINGS = {
  eachAppend: {},
  eachMinute: EACH_MINUTE,
  eachAppendLateCommit: { mount: "commit=60" },
  eachMinuteLateCommit: { ...EACH_MINUTE, mount: "commit=60" },
  eachMinuteLazyTime: { ...EACH_MINUTE, mount: "lazytime" },
};

/** Resolves with the number of bytes written per reading, for each entry of `SETTINGS`. */
export async function leafWrites(readings) {
  const office = emptyMachine();
  await office.run("init", "fleet", "--bind", await freeUdpAddress());
  const keeper = await office.start("node");
  const [cards, nodes] = [[], []];
  try {
    for (const { mount, ...settings } of Object.values(SETTINGS)) {
      const card = mountCard(mount);
      if (card === undefined) throw new Error("no further loop device is free");
      cards.push(card);
      const ticket = await office.run("invite", "--type", "truck");
      const node = await startNode({ ticket, leaf: true, dataDir: join(card.directory, "leaf"), ...settings });
      nodes.push(node);
      await node.append("readings", READING, { copies: 1 });
    }
    await sleep(PAUSE_MS);
    const before = cards.map((card) => card.writtenBytes());
    for (let n = 0; n < readings; n++)
      await Promise.all([sleep(PAUSE_MS), ...nodes.map((node) => node.append("readings", READING))]);
    const bytesEach = cards.map((card, at) => Math.round((card.writtenBytes() - before[at]) / readings));
    return Object.fromEntries(Object.keys(SETTINGS).map((name, at) => [name, bytesEach[at]]));
  } finally {
    await Promise.all(nodes.map((node) => node.close()));
    await keeper.stop();
    for (const card of cards) card.unmount();
  }
}
