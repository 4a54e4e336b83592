/**
 * Records the files of a closed mesh for tests/integration/stored-fleet.test.ts and tests/postgres/stored-sink.test.ts.
 *
 *     node tests/stored/record-fleet.mjs COMMIT
 *
 * The program builds that commit, which must be version 0.5.0 or later, and sets up the mesh `fleet` with it. It packs
 * one directory for each machine into `fleet/COMMIT.tgz`, together with the archive and a dump of a sink's tables. The
 * keys in these files belong to no real mesh.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { packageOfCommit } from "../kit/earlier-version.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { startPostgres } from "../kit/postgres.mjs";
import { freeUdpAddress, machineIn } from "../kit/shop.mjs";
import { eventually } from "../kit/wait.mjs";
import { FLEETS, MACHINES, PHOTOS, startMember } from "./fleet.mjs";

const [commit] = process.argv.slice(2);
if (commit === undefined) throw new Error("usage: node tests/stored/record-fleet.mjs COMMIT");
const checkout = await packageOfCommit(commit);
const load = (name) => import(pathToFileURL(join(checkout, "packages", name, "dist/index.js")).href);
const [{ startNode }, { Authority }] = [await load("meshwork"), await load("node")];
const bin = join(checkout, "packages/meshwork/bin/mesh.js");
const directory = temporaryDirectory();
for (const name of MACHINES) mkdirSync(join(directory, name));
const [operator, office, truck] = ["operator", "office", "truck"].map((name) => machineIn(join(directory, name), bin));
const address = await freeUdpAddress();
const ids = {};
const confirmed = { copies: 1, timeoutMs: 60_000 };

/** The operator takes the authority's files away, so that the office has only its own copy of rules and revocations. */
async function startOffice() {
  await office.run("init", "fleet", "--bind", address);
  for (const name of ["fleet.authority", "fleet.rules"]) renameSync(join(office.cwd, name), join(operator.cwd, name));
  mkdirSync(join(office.cwd, "bucket"));
  const file = join(office.cwd, "mesh.env");
  writeFileSync(file, readFileSync(file, "utf8").replace("MESH_KEEP=*", "MESH_KEEP=*,sales=archive,photos=8MiB"));
  appendFileSync(file, "MESH_ARCHIVE=bucket\n");
  return office.start("node", "--label", "Depot north", "--no-demo");
}

const sign = (line) => operator.run(...line.split(" "), "--seed", keeper.seed);
const invite = async (type, label) => (await office.run("invite", "--type", type, "--label", label)).trim();

async function admit(name, label) {
  const node = await startMember(startNode, directory, name, { ticket: await invite("till", label) });
  await node.joined({ type: "office" });
  ids[name] = node.id;
  return node;
}

/** The first revocation goes into the charter. The charter is then filled, so the second goes into `fleet.revoked`. */
async function recordRevocations() {
  for (const name of ["stolen", "lost"]) {
    const node = await admit(name, name);
    await node.append("sales", { item: `from the ${name} till` }, confirmed);
    await node.close();
  }
  await sign("revoke stolen --yes");
  const authority = Authority.open(join(operator.cwd, "fleet.authority"));
  for (let n = 1; n < 180; n++) authority.revoke(n.toString(16).padStart(2, "0").padEnd(64, "0"));
  await sign("revoke lost --yes");
}

/** The sink copies the sales that exist now, and stops. */
async function recordSink() {
  const db = await startPostgres();
  const args = [bin, "sink", "sales", db.url, "--password-file", db.passwordFile];
  const sink = spawn(process.execPath, args, { cwd: office.cwd, env: { ...process.env, ...office.env } });
  killOnExit(sink);
  await eventually("the sink has four rows", async () => (await db.sql("SELECT FROM sales")).length === 4);
  sink.kill("SIGINT");
  await once(sink, "close");
  const { stdout } = await db.shell("pg_dump --inserts --no-owner shop");
  // Leave out the commands of psql, so that any client can run the dump.
  writeFileSync(join(directory, "sink.sql"), stdout.replace(/^\\.*\n/gm, ""));
  await db.stop();
}

/** The leaf delivers one reading. */
async function startTruck() {
  writeFileSync(join(truck.cwd, "ticket.txt"), await invite("truck", "Truck 1"));
  await truck.run("init", "--ticket-file", "ticket.txt", "--leaf");
  const leaf = await truck.start("node", "--send-every", "1s", "--no-demo");
  await truck.run("append", "readings", "--data", "delivered");
  ids.truck = leaf.seed.split("@")[0];
  return leaf;
}

let keeper = await startOffice();
ids.office = keeper.seed.split("@")[0];
await sign("rules sales --writers till --readers billing --keepers office");
await sign("rules logs.* --days 7");
await recordRevocations();
const till = await admit("till", "Berlin");
await till.append("sales", { item: "tea" }, { ...confirmed, key: "berlin", headers: { cashier: "Ada" } });
await till.append("sales", "not JSON", confirmed);
await recordSink();
// The office uploads an object to the archive when it stops, so this restart gives the archive a second object.
await keeper.stop();
keeper = await office.start("node");
await till.append("sales", { item: "cake" }, confirmed);
for (const { key, text } of PHOTOS) await till.append("photos", text, { ...confirmed, key });
await till.append("trial", "deleted", confirmed);
await sign("rules trial --delete");
await sign("rules readings --writers truck");
const leaf = await startTruck();
await office.run("sites", "expect", "--type", "till", "14h", "--writes", "sales");
await office.run("sites", "expect", "Truck 1", "3d");
await office.run("sites", "add", "ab".repeat(32), "--type", "van");
const completeAtMs = Date.now();
await office.run("topics", "sales", "--until", new Date(completeAtMs).toISOString(), "--wait");
await till.close();
await leaf.stop();
await keeper.stop();

// The leaf appends a second reading while its home is off.
const offline = await startNode({ dataDir: join(truck.cwd, ".mesh/fleet.truck"), leaf: true, sharedProcess: true });
await offline.append("readings", "waiting");
await offline.close().catch(() => {});

writeFileSync(join(directory, "facts.json"), JSON.stringify({ address, ids, completeAtMs }));
mkdirSync(FLEETS, { recursive: true });
const archive = join(FLEETS, `${commit}.tgz`);
const contents = ["--exclude=.cache", "--exclude=ticket.txt", "facts.json", "sink.sql", ...MACHINES];
execFileSync("tar", ["czf", archive, "--owner=0", "--group=0", "-C", directory, ...contents]);
process.stdout.write(`${archive}\n`);
