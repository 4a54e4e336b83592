/** A till whose whole process has a wrong clock, down to its native code. */
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parquetReadObjects } from "hyparquet";
import { expect, type TestContext, test } from "vitest";
import { kcatProgram } from "../../scripts/lib/kafka-programs.mjs";
import { freePort } from "../kit/free-port.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";
import { needs } from "./program.js";
import { numbered, Site } from "./site.js";

/** A comparison of clocks is only as exact as its round trip, which can be slow on a busy machine. */
const MARGIN_MS = 2_000;
const LOCAL = ["--bind", "127.0.0.1:0"];

function fakeTimeLibrary(context: TestContext): string {
  // The command `faketime` passes no signals on, so the till gets its library directly.
  const library = spawnSync("faketime", ["-m", "now", "printenv", "LD_PRELOAD"], { encoding: "utf8" }).stdout?.trim();
  if (!library) context.skip("faketime was not found (apt-get install faketime)");
  return library;
}

test("a till boots in 1970 and sells offline, and each sale is in its day's read, in Parquet and at the Kafka port", async (context) => {
  const library = fakeTimeLibrary(context);
  needs(context, kcatProgram);
  const [till, office, port] = [await Site.create(), await Site.create(), await freePort()];
  const seed = await till.start([...LOCAL, "--http", `${port}`], {
    LD_PRELOAD: library,
    FAKETIME: "@1970-01-02 00:00:00",
  });
  const [token] = await till.mesh("client", "add", "till", "--append", "sales");
  const sales = numbered("sale", 20);
  const sinceMs = Date.now() - MARGIN_MS;
  for (const body of sales) {
    const { ok, headers } = await fetch(`http://127.0.0.1:${port}/topics/sales`, {
      method: "POST",
      body,
      headers: { authorization: `Bearer ${token}` },
    });
    expect([ok, new Date(headers.get("date")!).getUTCFullYear()]).toEqual([true, 1970]);
  }
  const untilMs = Date.now() + MARGIN_MS;
  const isTrue = (timeMs: number) => sinceMs <= timeMs && timeMs <= untilMs;
  const [since, until] = [new Date(sinceMs).toISOString(), new Date(untilMs).toISOString()];

  await office.start([...LOCAL, "--keep", "*", "--seed", seed]);
  expect(await office.mesh("complete", "sales", "--until", until, "--wait")).toEqual(["1 of 1 writer complete"]);
  const records = await office.kcat("-C", "-q", "-t", "sales", "-c", "20", "-f", "%T %s\n").finish();
  expect(records.filter((line) => isTrue(Number.parseInt(line, 10))).map((line) => line.split(" ")[1])).toEqual(sales);
  expect(await office.kcat("-C", "-q", "-e", "-t", "sales", "-o", `s@${sinceMs}`).finish()).toEqual(sales);

  const read = await office.mesh("read", "sales", "--since", since, "--until", until);
  expect(read.map((line) => /sale-\d+/.exec(line)?.[0])).toEqual(sales);

  const words = [process.execPath, MESH_BIN, "sink", "sales", "parquet:reports"];
  const sink = office.run({ words, env: { MESH_DATA_DIR: join(office.directory, "node") } });
  await sink.printed(/caught up/);
  await sink.stop("SIGINT");
  const [reports, found] = [join(office.directory, "reports"), [] as string[]];
  for (const name of readdirSync(reports, { recursive: true, encoding: "utf8" }).sort()) {
    if (!name.endsWith(".parquet")) continue;
    for (const { time, body, body_bytes } of await parquetReadObjects({
      file: new Uint8Array(readFileSync(join(reports, name))).buffer,
    }))
      if (isTrue(+time) && name.startsWith(`day=${time.toISOString().slice(0, 10)}`))
        found.push(`${body ?? body_bytes}`);
  }
  expect(found).toEqual(sales);
});

test("the command and HTTP name a till whose sale has no known time", async (context) => {
  const library = fakeTimeLibrary(context);
  const [till, office, port] = [await Site.create(), await Site.create(), await freePort()];
  await till.start([...LOCAL, "--http", `${port}`], { LD_PRELOAD: library, FAKETIME: "-12h" });
  const [token] = await till.mesh("client", "add", "till", "--append", "sales", "--manage", "sales");
  const [url, headers] = [`http://127.0.0.1:${port}/topics/sales`, { authorization: `Bearer ${token}` }];
  await fetch(url, { method: "POST", body: "sale", headers });
  await till.node.stop("SIGKILL");
  const seed = await office.start([...LOCAL, "--keep", "*"]);
  await till.start([...LOCAL, "--http", `${port}`, "--seed", seed], { LD_PRELOAD: library, FAKETIME: "-13h" });
  const [, name] = await till.node.printed(/^name +(\S+)/m);

  expect((await office.mesh("complete", "sales", "--wait"))[1]).toContain(
    `${name} wrote 1 event while its clock was wrong`,
  );
  const answer = { isComplete: true, undated: [{ name, events: 1 }] };
  expect(JSON.parse((await office.mesh("complete", "sales", "--wait", "--json")).join(""))).toMatchObject(answer);
  expect(await (await fetch(`${url}/completeness?until=now&wait=1m`, { headers })).json()).toMatchObject(answer);
});
