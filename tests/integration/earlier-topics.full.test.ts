/** Tests that keepers of an earlier version and of the current version replicate a topic to each other. */
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { COMMITS_WITH_TOPICS, hasCommit, hostOfCommit } from "../kit/earlier-version.mjs";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";

const topic = "sales";

const hosts = new Hosts();
afterEach(() => hosts.stop());

const append = (node: HostedNode, text: string, copies: number) =>
  node.call("appendText", { topic, text, options: { copies } });
const textsOf = async (node: HostedNode) => ((await node.call("readTexts", { topic })) as string[]).sort();
/** How many events are on the disk of a keeper. */
const storedAt = async (node: HostedNode) => {
  const figures: { topic: string; events: number }[] = await node.call("topicFigures");
  return figures.find((each) => each.topic === topic)?.events ?? 0;
};

test.for(COMMITS_WITH_TOPICS)(
  "nodes of commit %s and new ones keep, read and complete each other's events",
  async (commit, { skip }) => {
    if (!hasCommit(commit)) skip(`commit ${commit} is missing`);
    const programs = { old: await hostOfCommit(commit), new: undefined };
    const seeds: string[] = [];
    const start = async (version: keyof typeof programs, options: Record<string, unknown>) => {
      const host = await hosts.spawn({}, undefined, programs[version]);
      const node = await host.startAndJoin({ mesh: "shop", seeds, ...options });
      seeds.push(node.seed);
      return node;
    };
    const keep = [topic];
    const keepers = {
      old: await start("old", { type: "archive", keep }),
      new: await start("new", { type: "archive", keep }),
    };
    const writers = [await start("old", { type: "till" }), await start("new", { type: "till" })];
    const texts: string[] = [];
    const appendAll = async (name: string, copies: number) => {
      for (const [index, writer] of writers.entries()) {
        texts.push(`${name} ${index}`);
        await append(writer, `${name} ${index}`, copies);
      }
      texts.sort();
    };

    await appendAll("both keepers", 2);
    for (const node of [...writers, keepers.old, keepers.new]) expect(await textsOf(node)).toEqual(texts);

    // Each keeper restarts without its disk, and gets all events from the other keeper.
    for (const version of ["old", "new"] as const) {
      const { dataDir } = keepers[version];
      await keepers[version].host.kill();
      for (const folder of ["topics", "ends"]) await rm(join(dataDir, folder), { recursive: true, force: true });
      await appendAll(`without the ${version} one`, 1);
      keepers[version] = await start(version, { type: "archive", keep, dataDir });
      await expect.poll(() => storedAt(keepers[version])).toBe(texts.length);
    }

    // Each keeper passes on the events that the other keeper lacks.
    for (const [version, other] of [
      ["old", "new"],
      ["new", "old"],
    ] as const) {
      const { dataDir } = keepers[other];
      await keepers[other].host.kill();
      await appendAll(`only at the ${version} one`, 1);
      for (const writer of writers) await writer.host.kill();
      keepers[other] = await start(other, { type: "archive", keep, dataDir });
      await keepers[version].close();
      expect(await storedAt(keepers[other])).toBe(texts.length);
      keepers[version] = await start(version, { type: "archive", keep, dataDir: keepers[version].dataDir });
      writers.splice(0, 2, await start("old", { type: "till" }), await start("new", { type: "till" }));
    }
    for (const node of [...writers, keepers.old, keepers.new]) expect(await textsOf(node)).toEqual(texts);
  },
);

test.for(COMMITS_WITH_TOPICS)(
  "the roster lists a writer of commit %s, which answers whether it is complete",
  async (commit, { skip }) => {
    if (!hasCommit(commit)) skip(`commit ${commit} is missing`);
    const office = await (await hosts.spawn()).start({ mesh: "shop", type: "office", keep: [topic, "mesh.sites"] });
    const host = await hosts.spawn({}, undefined, await hostOfCommit(commit));
    const till = await host.startAndJoin({ mesh: "shop", type: "till", seeds: [office.seed] });
    await append(till, "tea", 1);
    const until = Date.now();
    await expect
      .poll(() => office.call("completeness", { topic, until }))
      .toMatchObject({ isComplete: true, writers: 1 });
    await till.close();
    // Since version 0.5.0, a writer reports at shutdown that it has delivered everything.
    const missing = [{ id: till.id, reason: ["957e41d9", "45e3e005"].includes(commit) ? "silent" : "stopped" }];
    await expect.poll(() => office.call("completeness", { topic, until: Date.now() })).toMatchObject({ missing });
    expect(await office.call("listSites")).toContainEqual(expect.objectContaining({ id: till.id, state: "stopped" }));
  },
);

test.for(COMMITS_WITH_TOPICS)("commit %s continues a log in which a crash has left zeros", async (commit, { skip }) => {
  if (!hasCommit(commit)) skip(`commit ${commit} is missing`);
  const options = { mesh: "shop", type: "office", keep: [topic] };
  const programs = [await hostOfCommit(commit), undefined];
  const busy = await (await hosts.spawn()).start(options);
  const texts = Array.from({ length: 50 }, (_, n) => `sale ${n}`);
  for (const text of texts) await append(busy, text, 0);
  await busy.host.kill();
  const lastByte = async () => (await readFile(join(busy.dataDir, "topics/shop", topic, "0000000001.log"))).at(-1);
  expect(await lastByte()).toBe(0);
  for (const program of programs) {
    const node = await (await hosts.spawn({}, undefined, program)).start({ ...options, dataDir: busy.dataDir });
    texts.push(`sale ${texts.length}`);
    await append(node, texts.at(-1)!, 0);
    expect(await textsOf(node)).toEqual(texts.sort());
    await node.close();
    expect(await lastByte()).not.toBe(0);
    expect(node.host.errors.join()).not.toMatch(/damage|lost/);
  }
});
