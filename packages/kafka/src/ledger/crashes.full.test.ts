/** Ends a node before each change of a topic's folder, while its ledger grows, shrinks, closes and recovers. */
import { folderOfTopic, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import type { DiskFile } from "@meshwork/log";
import { expect, test } from "vitest";
import { LedgerWatch } from "../testing/ledger-watch.js";

const PARTITIONS = 128;
/** The number of events in each round. It is about enough to fill one ledger page and one log file. */
const ROUND_EVENTS = 1_300;

/** Calls `step` before each change of the topic's folder. */
function watchChanges(node: VirtualNode, step: () => void): void {
  const { diskAt } = node.host;
  const before =
    <Call extends unknown[], Result>(change: (...call: Call) => Result) =>
    (...call: Call): Result => {
      step();
      return change(...call);
    };
  const watched = (file: DiskFile): DiskFile => ({ ...file, write: before(file.write) });
  Object.assign(node.host, {
    diskAt: (path: string) => {
      const folder = diskAt(path);
      if (path !== folderOfTopic("sales")) return folder;
      return {
        ...folder,
        create: before((name: string, content: Uint8Array) => folder.create(name, content).then(watched)),
        open: (name: string) => folder.open(name).then(watched),
        remove: before(folder.remove),
        replaceText: before(folder.replaceText),
        flushText: before(folder.flushText),
      };
    },
  });
}

async function appendRounds(mesh: VirtualMesh, node: VirtualNode, rounds: number): Promise<void> {
  const events = Array.from({ length: ROUND_EVENTS }, (_, at) => at);
  for (let round = 0; round < rounds; round++) {
    await node.appendAll("sales", events, { labels: (n) => ({ key: `k${Number(n) % 10}` }) });
    await mesh.sleep(500);
  }
}

test.each([
  ["retention", { bytes: 60_000 }],
  ["compaction", { compact: true }],
])(
  "a crash at any step of %s costs neither an offset nor the range",
  async (_, limits) => {
    const pageFiles = new Set<string>();
    for (let crashAt = 1, steps = 1; steps >= crashAt - 1; crashAt++) {
      await VirtualMesh.test(async (mesh) => {
        const watch = new LedgerWatch();
        const first = mesh.start("office", { keep: { sales: limits }, fileBytes: 20_000 });
        const { base } = await watch.ledgersOf(first).open(first.events.topic("sales"), PARTITIONS);
        await appendRounds(mesh, first, 3);
        await first.append("sales", "after the checkpoint", { key: "k1" });
        first.crash();
        const second = mesh.start("office");
        steps = 0;
        watchChanges(second, () => ++steps === crashAt && second.crash({ losesPower: crashAt % 2 === 0 }));
        const work = async () => {
          await watch.read(await watch.open(second, "sales"));
          await appendRounds(mesh, second, 4);
          await second.close();
        };
        await Promise.race([work(), second.ended]);
        const third = mesh.start("office");
        const ledger = await watch.open(third, "sales");
        const events = (await watch.read(ledger)).flatMap((each) => [...each.values()]);
        const { log, folder } = await third.events.topic("sales").followed();
        const lacking = log.held.copy();
        for (const [writer, incarnation, n] of events.map((id) => id.split("/")))
          lacking.remove(writer!, incarnation!, Number(n), Number(n));
        const offsets = Array.from({ length: PARTITIONS }, (_, at) => ledger.endOf(at) - base);
        const found = [ledger.base, watch.conflicts, lacking.count, offsets.reduce((sum, count) => sum + count)];
        expect(found, `step ${crashAt}`).toEqual([base, [], 0, log.seen.count]);
        await mesh.sleep(1_000);
        const names = (await folder.list()).filter((name) => name.includes("pages"));
        expect(names.length, `step ${crashAt}`).toBeLessThan(2);
        pageFiles.add(names.join());
      });
    }
    expect(pageFiles.size, "the ledger has replaced its pages").toBeGreaterThan(1);
  },
  600_000,
);
