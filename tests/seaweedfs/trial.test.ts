/**
 * Tests that two keepers with 256 MiB of disk each can archive 10 GiB, while the keepers and the S3 server are killed.
 *
 * Events are large and mostly zeros, so that signing, compressing and uploading them takes little time. Logs are not
 * compressed, so every byte is still written to the keepers' disks. Mounting the small disks needs root. Without root,
 * only the retention option `bytes` limits the keepers' disk use.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { type MeshNode, startNode } from "meshwork";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { sleep } from "../kit/wait.mjs";
import { SeaweedFs } from "./seaweedfs.js";

const MIB = Number(process.env.ARCHIVE_TRIAL_MIB ?? 10_240);
const EVENT_BYTES = 128 << 10;
const EVENTS = (MIB * 2 ** 20) / EVENT_BYTES;
const EVENTS_PER_CALL = 32;
const ROUNDS = Math.max(3, Math.ceil(MIB / 512));
const CONFIRMED = { copies: 1, timeoutMs: 600_000 };
const KEEPER = { mesh: "shop", type: "office", keep: { sales: { archive: true, bytes: 128 << 20 } } };

function bodyOf(number: number): Buffer {
  return Buffer.concat([createHash("shake128", { outputLength: 2_048 }).update(String(number)).digest()], EVENT_BYTES);
}

function smallDisk(): string {
  const directory = temporaryDirectory();
  if (
    process.getuid?.() === 0 &&
    spawnSync("mount", ["-t", "tmpfs", "-o", "size=256m,mode=700", "trial", directory]).status === 0
  )
    onTestFinished(() => void spawnSync("umount", ["-l", directory]));
  else process.stderr.write("No small disk can be mounted, so this keeper's disk never becomes full.\n");
  return directory;
}

/**
 * Appends a part of the `EVENTS` events that this test writes. `fromShare` and `toShare` give the part's start and end,
 * as fractions of `EVENTS`.
 */
async function append(writer: MeshNode, fromShare: number, toShare: number): Promise<void> {
  const end = Math.round(toShare * EVENTS);
  for (let next = Math.round(fromShare * EVENTS); next < end; next += EVENTS_PER_CALL) {
    const bodies = Array.from({ length: Math.min(EVENTS_PER_CALL, end - next) }, (_, at) => bodyOf(next + at));
    await Promise.all(bodies.map((body) => writer.append("sales", body, CONFIRMED)));
  }
}

test(`an empty keeper gives each event of ${MIB} MiB once`, { timeout: 600_000 + MIB * 500 }, async () => {
  const [store, hosts, disks] = [new SeaweedFs(), new Hosts(), [smallDisk(), smallDisk()]];
  onTestFinished(() => hosts.stop().then(() => store.kill()));
  await store.start();
  const options = { ...KEEPER, archive: store.archive };
  const writer = await startNode({ mesh: "shop", type: "till", dataDir: temporaryDirectory() });
  onTestFinished(() => writer.close());
  const startKeeper = (at: number) => hosts.node({ ...options, dataDir: disks[at], seeds: [writer.seed] });
  const keepers = [await startKeeper(0), await startKeeper(1)];
  const killAndRestart = async (at: number): Promise<void> => {
    await sleep(Math.random() * 200);
    if (at === keepers.length) return store.kill().then(() => store.start());
    expect(keepers[at]!.host.isAlive, keepers[at]!.host.errors.join("\n")).toBe(true);
    await keepers[at]!.host.kill();
    keepers[at] = await startKeeper(at);
  };

  for (let round = 0; round < ROUNDS; round++) {
    const middle = (round + 0.5) / ROUNDS;
    await append(writer, round / ROUNDS, middle);
    await Promise.all([append(writer, middle, (round + 1) / ROUNDS), killAndRestart((round + 1) % 3)]);
    process.stderr.write(`round ${round + 1} of ${ROUNDS} has ended after ${Math.round(process.uptime())} s\n`);
  }
  await writer.append("sales", bodyOf(EVENTS), { ...CONFIRMED, copies: 2 });
  // Before closing the keepers, wait until they have archived most events. A closing keeper has only seconds for its
  // remaining uploads.
  for (const keeper of keepers) {
    const waiting = async () => (await keeper.call("archiveFigures")).waiting * EVENT_BYTES;
    await expect.poll(waiting, { timeout: 600_000, interval: 500 }).toBeLessThanOrEqual(16 << 20);
  }
  await writer.close();
  for (const keeper of keepers) await keeper.call("close");
  await hosts.stop();

  const empty = await startNode({ ...options, dataDir: smallDisk() });
  onTestFinished(() => empty.close());
  let count = 0;
  for await (const { body, missed, n } of empty.read("sales", { live: false }))
    expect({ isIntact: bodyOf(count++).equals(body), missed, n }).toEqual({ isIntact: true, missed: 0, n: count });
  expect(count).toBe(EVENTS + 1);
});
