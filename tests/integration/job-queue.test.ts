/** Tests groups with real processes. It runs `examples/job-queue.mjs`, and kills and freezes workers and keepers. */
import { createHash } from "node:crypto";
import { startNode } from "meshwork";
import { expect, test } from "vitest";
import { seedOf, startExample } from "../kit/examples.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { mesh } from "../kit/mesh-command.mjs";
import { eventually } from "../kit/wait.mjs";
import { GroupDay } from "./group-day.js";

test("examples/job-queue.mjs runs each job at one of its programs, also after one was killed", async () => {
  const first = startExample("job-queue.mjs", []);
  const seed = await seedOf(first);
  const second = startExample("job-queue.mjs", [seed]);
  const client = await startNode({
    mesh: "jobs",
    type: "client",
    dataDir: temporaryDirectory(),
    seeds: [seed, await seedOf(second)],
    sharedProcess: true,
  });
  const runs = async (item: string) => {
    const jobs = Array.from({ length: 20 }, (_, number) => `${item} ${number}`);
    for (const job of jobs) await client.append("jobs", job, { key: "ann", copies: 1 });
    const wanted = jobs.map((job) => createHash("sha256").update(job).digest("hex"));
    await eventually(`all jobs with ${item} are done`, async () => {
      const found = new Set<string>();
      for await (const { json } of client.read<{ hash: string }>("jobs.done", { live: false })) found.add(json().hash);
      return wanted.every((hash) => found.has(hash));
    });
  };
  await runs("tea");
  first.child.kill("SIGKILL");
  await first.exited;
  await runs("milk");
  second.child.kill("SIGTERM");
  expect(await second.exited, second.output()).toBe(0);
  await client.close();
});

test("every job runs in the order of its key, although workers and keepers die or freeze", async () => {
  const day = new GroupDay(20);
  const directory = temporaryDirectory();
  let keeper = day.startKeeper([], directory);
  const seeds = [await seedOf(keeper)];
  const second = day.startKeeper(seeds);
  seeds.push(await seedOf(second));
  for (let count = 0; count < 4; count++) await day.startWorker(seeds);
  const client = await startNode({
    mesh: "jobs",
    type: "client",
    dataDir: temporaryDirectory(),
    seeds,
    sharedProcess: true,
  });
  /** Adds jobs, and waits until some of them are done while the rest still run. */
  const addAndAwaitSome = async () => {
    const before = day.ended;
    await day.add(client, 400);
    await eventually("some are done", () => day.ended > before + 40);
  };
  await addAndAwaitSome();
  day.killWorker();
  await addAndAwaitSome();
  keeper.child.kill("SIGKILL");
  await keeper.exited;
  await addAndAwaitSome();
  keeper = day.startKeeper(seeds, directory);
  await seedOf(keeper);
  await client.append("jobs", "fails");
  await addAndAwaitSome();
  await eventually("all others are done", () => day.ended === day.added);
  const { open, doubled, disordered } = day.judge();
  expect({ open, doubled, disordered }).toEqual({ open: [], doubled: [], disordered: [] });
  // Now freeze a keeper instead of killing it. The keeper that takes over asks the workers which jobs are finished. If
  // their answers are missing, it may hand out a finished job again. From here on, the test therefore checks only for
  // lost jobs, and allows duplicates.
  second.child.kill("SIGSTOP");
  await day.add(client, 100);
  await eventually("the other keeper goes on", () => day.ended === day.added);
  second.child.kill("SIGCONT");
  await day.add(client, 100);
  await eventually("all are done", () => day.ended === day.added);
  expect(day.judge().open).toEqual([]);
  await eventually("the failing job is set aside", async () => {
    for await (const { text } of client.read("jobs.hash.failed", { live: false })) return text() === "fails";
    return false;
  });
  const topics = (...args: string[]) => mesh(["topics", "jobs", "--mesh", "jobs", "--seed", seeds.at(-1)!, ...args]);
  const groups = async () => JSON.parse((await topics("--json")).stdout).groups;
  await eventually("commands tell how far the group is", async () => {
    const [{ name, waiting, failed }] = await groups();
    return name === "hash" && waiting === 0 && failed === 1;
  });
  const tries = () => day.notes.filter(({ text }) => text === "fails").length;
  const [before, retriedAtMs] = [tries(), Date.now()];
  expect(await topics("--retry", "hash")).toMatchObject({ code: 0, stderr: "1 event runs again in the group hash\n" });
  await eventually("it runs again", () => tries() > before);
  let failed = "";
  await eventually("it has failed again", async () => {
    failed = (await topics("--failed", "hash", "--json")).stdout;
    return failed !== "" && JSON.parse(failed.split("\n")[0]!).failedAt >= retriedAtMs;
  });
  const { id } = JSON.parse(failed.split("\n")[0]!);
  expect((await topics("--discard", "hash", "--event", id)).stderr).toBe("1 event of the group hash is discarded\n");
  expect((await topics("--retry", "hash", "--event", id)).stderr).toContain("waits as failed in the group hash");
  expect((await topics("--rewind", "hash", "--since", "2026-12-22")).stderr).toContain("3 programs take part");
  expect((await topics("--forget", "hash")).stderr).toContain("3 programs take part in the group hash");
  expect((await topics("--retry", "mail")).stderr).toContain("jobs has hash");
  await client.close();
});
