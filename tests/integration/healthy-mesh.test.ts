/**
 * Builds the mesh of the guide's pages about production, and does an operator's ordinary work on it. No node and no
 * command may print a warning, except that a keeper reports a damaged bit once.
 */
import { once } from "node:events";
import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { startNode } from "meshwork";
import { afterAll, expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { runningCommand } from "../kit/running-command.mjs";
import { emptyMachine, freeUdpAddress } from "../kit/shop.mjs";

type Machine = ReturnType<typeof emptyMachine>;
type Running = Awaited<ReturnType<typeof runningCommand>>;

const MESH = `shop${process.pid}`;
const [office, depot, berlin] = [emptyMachine(), emptyMachine(), emptyMachine()];
const PROGRAMS = {
  office: [office, "node"],
  depot: [depot, "node"],
  berlin: [berlin, "node"],
  console: [office, "console", "--mesh", MESH, "--bind", "127.0.0.1:0", "--port", "0"],
} as const;
type Name = keyof typeof PROGRAMS;
const NAMES = Object.keys(PROGRAMS) as Name[];
const WARNING = /\bwarn(ing)?\b|Warning|MESH_E_/;
/** These alerts depend on the load of the machine that runs the test. */
const OF_LOAD = /\bM0(01|02|11|14|15|17|23)\b/;

const running = new Map<Name, Running>();
const outputs: { readonly name: string; readonly read: () => string; seen: number }[] = [];
const [chat, delivered, worked] = [[] as string[], [] as string[], [] as string[]];
const receiver = createServer(async (request, response) => {
  (request.url === "/chat" ? chat : delivered).push(await text(request));
  response.end();
});
const receiverUrl = () => `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
const keepWarning = ({ message }: Error) =>
  outputs.push({ name: "worker", read: () => `warning: ${message}`, seen: 0 });
let worker: Awaited<ReturnType<typeof startNode>> | undefined;

afterAll(async () => {
  process.off("warning", keepWarning);
  await worker?.close();
  await Promise.all([...running.values()].map((program) => program.stop()));
  receiver.close();
});

async function start(name: Name): Promise<void> {
  const [{ cwd, env }, ...args] = PROGRAMS[name];
  const webhook = name === "console" && { MESH_ALERT_WEBHOOK: `${receiverUrl()}/chat` };
  const program = await runningCommand(args, { cwd, env: { ...env, ...webhook, MESH_LOG_LEVEL: "warn" } });
  running.set(name, program);
  outputs.push({ name, read: program.output, seen: 0 });
}

const stop = (name: Name) => running.get(name)!.stop();

async function run(machine: Machine, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await machine.attempt(...args);
  expect(code, stdout + stderr).toBe(0);
  outputs.push({ name: `mesh ${args[0]}`, read: () => stderr, seen: 0 });
  return stdout;
}

/** Returns the warnings since the last call. */
const newWarnings = (): string[] =>
  outputs.flatMap((output) => {
    const lines = output.read().split("\n");
    const warnings = lines
      .filter((line) => WARNING.test(line) && !line.includes("--trace-warnings"))
      .slice(output.seen);
    output.seen += warnings.length;
    return warnings.map((line) => `${output.name}: ${line}`);
  });

/** Sells something, and waits until the group and the webhook have the sale. */
async function sell(item: string): Promise<void> {
  await run(berlin, "append", "sales", "--data", JSON.stringify({ item }));
  for (const got of [worked, delivered]) await expect.poll(() => got.join()).toContain(item);
}

async function expectQuiet(): Promise<void> {
  const { problems } = JSON.parse((await office.attempt("status", "--json")).stdout);
  const alerts = chat.splice(0).map((body) => JSON.parse(body).text);
  const open = problems.open.map(({ node, kind, message }) => `${node} lists ${kind}: ${message}`);
  const all = [...newWarnings(), ...open, ...alerts.filter((alert) => !OF_LOAD.test(alert))];
  expect(all, all.join("\n")).toEqual([]);
}

async function invite(machine: Machine, ticket: string[], ...settings: string[]): Promise<void> {
  writeFileSync(join(machine.cwd, "ticket"), await run(office, "invite", ...ticket), { mode: 0o600 });
  await run(machine, "init", "--ticket-file", "ticket", ...settings);
}

const movedDir = join(temporaryDirectory(), "shop");

test("a new mesh with an archive, a group and a webhook prints no warning", async () => {
  await once(receiver.listen(0, "127.0.0.1"), "listening");
  process.on("warning", keepWarning);
  await run(office, "init", MESH, "--label", "Office", "--bind", await freeUdpAddress());
  await start("office");
  await start("console");
  await run(office, "rules", "sales", "--writers", "till", "--readers", "console,report");
  await run(office, "rules", "prices", "--writers", "office");
  await run(office, "rules", "devices", "--keepers", "hub,office,till", "--days", "90", "--yes");
  await invite(depot, ["--type", "office", "--label", "Depot"], "--bind", await freeUdpAddress());
  await start("depot");
  const ports = ["--http", "127.0.0.1:0", "--mqtt", "127.0.0.1:0"];
  await invite(
    berlin,
    ["--type", "till", "--label", "Berlin", "--expect", "14h", "--writes", "sales"],
    "--follow",
    "prices",
    ...ports,
  );
  await start("berlin");
  const archive = temporaryDirectory();
  const settings = [
    "MESH_KEEP=*,sales=archive,sales=10GB",
    `MESH_ARCHIVE=${archive}`,
    "MESH_SINK=sales",
    `MESH_SINK_URL=${receiverUrl()}/sales#erp`,
  ];
  for (const name of ["office", "depot"] as const) {
    await run(PROGRAMS[name][0], "config", "set", ...settings);
    await stop(name);
    await start(name);
  }
  const ticket = await run(office, "invite", "--type", "report");
  worker = await startNode({ ticket, dataDir: temporaryDirectory(), control: false });
  await worker.work("sales", { group: "receipts" }, (sale) => void worked.push(sale.text()));
  await sell("green tea");
  await expectQuiet();
});

test("restarting one node after the other prints no warning", async () => {
  for (const name of NAMES) {
    await stop(name);
    await start(name);
    await sell(`cake for ${name}`);
  }
  await expectQuiet();
});

test("a backup, and a move to another disk, print no warning", async () => {
  await run(office, "backup", "shop.tgz");
  await run(office, "backup", "--check", "shop.tgz");
  const dataDir = join(depot.cwd, ".mesh", `${MESH}.office`);
  await stop("depot");
  cpSync(dataDir, movedDir, { recursive: true });
  rmSync(dataDir, { recursive: true });
  await run(depot, "config", "set", `MESH_DATA_DIR=${movedDir}`);
  await start("depot");
  await sell("coffee");
  await expectQuiet();
});

test("a damaged bit is reported once, and never again after its repair", async () => {
  const folder = join(movedDir, "topics", MESH, "sales");
  const files = readdirSync(folder).map((name) => join(folder, name));
  const path = files.find((file) => statSync(file).isFile() && readFileSync(file).includes("green tea"))!;
  const bytes = readFileSync(path);
  bytes[bytes.indexOf("green tea")]! ^= 1;
  writeFileSync(path, bytes, { flag: "r+" });
  expect(await depot.attempt("check")).toMatchObject({ code: 1, stderr: expect.stringContaining("has repaired") });
  expect.soft(newWarnings()).toEqual([expect.stringMatching(/^depot: .*damaged/)]);
  await stop("depot");
  await start("depot");
  await sell("scone");
  expect(await run(depot, "read", "sales")).toContain("green tea");
  await run(depot, "check");
  await run(depot, "backup", "depot.tgz");
  await expectQuiet();
});

test("stopping and starting all nodes prints no warning", async () => {
  await worker?.close();
  await stop("console");
  await Promise.all(NAMES.map(stop));
  for (const name of NAMES) await start(name);
  await run(berlin, "append", "sales", "--data", "{}");
  await run(office, "complete", "sales", "--wait", "--sinks");
  await expectQuiet();
});
