/**
 * Tests `mesh init --service` on two fresh machines, which are simulated by network namespaces. The command writes its
 * systemd units into a temporary directory. The test then runs the units' commands itself, without systemd.
 */
import { execFile, spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv, promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { MESH_BIN } from "../kit/mesh-command.mjs";
import { cable, namespaceProblem } from "../kit/namespaces.mjs";
import { runningCommand } from "../kit/running-command.mjs";
import { emptyMachine, freeUdpAddress } from "../kit/shop.mjs";
import { eventually } from "../kit/wait.mjs";

function machineIn(namespace: string) {
  const { cwd, env } = emptyMachine();
  const root = join(cwd, "root");
  const prefix = ["ip", "netns", "exec", namespace];
  const runNode = async (...args: string[]) => {
    const options = { cwd, env: { ...process.env, ...env } };
    return (await promisify(execFile)("ip", [...prefix.slice(1), process.execPath, ...args], options)).stdout;
  };
  const run = (...args: string[]) => runNode(MESH_BIN, ...args);
  /** Calls the console's service, which listens only inside the machine's namespace. */
  const askConsole = (path: string) => {
    const { url, token } = JSON.parse(readFileSync(join(root, "var/lib/meshwork/shop.console/console.json"), "utf8"));
    const request = JSON.stringify([new URL(path, url), { headers: { authorization: `Bearer ${token}` } }]);
    return runNode("--input-type=module", "-e", `process.stdout.write(await (await fetch(...${request})).text())`);
  };
  /**
   * Runs the command of a systemd unit. As under systemd, the command gets a different working directory and HOME than
   * `mesh init` had.
   */
  const startUnit = async (template: string) => {
    const unit = readFileSync(join(root, "etc/systemd/system", `${template}@.service`), "utf8")
      .replaceAll("%i", "shop")
      .replaceAll("%S", join(root, "var/lib"));
    const setting = (name: string) => new RegExp(`^${name}=(.*)$`, "m").exec(unit)?.[1] ?? "";
    const own = unit.match(/(?<=^Environment=).*/gm) ?? [];
    const lines = [...own, readFileSync(join(root, setting("EnvironmentFile")), "utf8")].join("\n");
    const place = emptyMachine();
    // A service must ignore a `mesh.env` or an authority's file in its working directory. systemd starts a service in /
    // by default, and the operator may have run `mesh init` there.
    const directory = setting("WorkingDirectory") || place.cwd;
    for (const name of ["mesh.env", "shop.authority"]) writeFileSync(join(place.cwd, name), "not for the service");
    writeFileSync(join(directory, "mesh.env"), "not for the service");
    const args = setting("ExecStart").replace("/usr/bin/env mesh ", "").split(" ");
    const variables = { ...place.env, ...(parseEnv(lines) as Record<string, string>) };
    const service = await runningCommand(args, { cwd: directory, env: variables, prefix });
    onTestFinished(() => service.stop());
    return service;
  };
  return { cwd, root, run, askConsole, startUnit };
}

test("three commands and one ticket make a closed mesh with a keeper, a till and a console", async ({ skip }) => {
  const problem = namespaceProblem();
  if (problem !== undefined) skip(problem);
  const line = cable("mwi", "10.96.0");
  onTestFinished(line.remove);
  const [office, till] = [machineIn(line.names[0]!), machineIn(line.names[1]!)];

  await office.run("init", "shop", "--service", "--root", office.root);
  const keeper = await office.startUnit("meshwork");
  await office.startUnit("meshwork-console");
  writeFileSync(join(till.cwd, "ticket.txt"), await office.run("invite", "--type", "till"));
  await till.run("init", "--ticket-file", "ticket.txt", "--service", "--root", till.root);
  const writer = await till.startUnit("meshwork");

  await till.run("append", "sales", "--data", "tea");
  await eventually("the office has the event", async () => (await office.run("read", "sales")).includes("tea"));
  expect(JSON.parse(await office.run("authority", "status", "--json")).mode).toBe("closed");
  expect(JSON.parse(await office.run("rules", "sales", "--days", "30", "--json"))).toMatchObject({ delivered: true });
  // Repeating `mesh init` while the services run must succeed, and must create nothing.
  expect(await office.run("init", "shop", "--service", "--root", office.root)).not.toContain("created");

  const ofConsole = ["--data-dir", join(office.root, "var/lib/meshwork/shop.console"), "--json"];
  const stateOf = async (wanted: string): Promise<string | undefined> =>
    JSON.parse(await office.run("describe", wanted, ...ofConsole)).state;
  await eventually("the console sees the till", async () => (await stateOf(writer.name)) === "alive");
  // No node of this mesh sends telemetry, so the metrics of its topics come from the console's queries.
  const sales = await eventually("the console lists the sales", async () => {
    const { topics } = JSON.parse(await office.askConsole("/api/topics"));
    return topics.find(({ topic, keepers }) => topic === "sales" && keepers.length > 0);
  });
  const series = `meshwork_topic_events{node="${keeper.name}",mesh="shop",type="office",topic="sales"}`;
  expect((await office.askConsole("/metrics")).split("\n")).toContain(`${series} ${sales.events}`);
  await keeper.stop("SIGKILL");
  await eventually("the console reports the office's death", async () => (await stateOf(keeper.name)) === "dead");
  expect(await stateOf(writer.name)).toBe("alive");
});

test("the units pass `systemd-analyze verify`", async ({ skip }) => {
  if (spawnSync("systemd-analyze", ["--version"]).status !== 0)
    skip("systemd-analyze is missing (apt-get install systemd)");
  const office = emptyMachine();
  const args = ["--root", "root", "--bind", await freeUdpAddress(), "--json"];
  const { units } = JSON.parse(await office.run("init", `units${process.pid}`, ...args));
  expect(units).toHaveLength(2);
  const paths = units.map((unit: string) => join(office.cwd, "root/etc/systemd/system", unit));
  // Check stderr too, because systemd only prints a warning for an unknown setting.
  expect(spawnSync("systemd-analyze", ["verify", ...paths], { encoding: "utf8" })).toMatchObject({
    status: 0,
    stderr: "",
  });
});

test("a repeated run gives the console the address in the office's file", async () => {
  const office = emptyMachine();
  const address = await freeUdpAddress();
  await office.run("init", "shop", "--root", "root", "--bind", address);
  const file = join(office.cwd, "root/etc/meshwork/shop.console.env");
  rmSync(file);
  await office.run("init", "shop", "--root", "root");
  expect(parseEnv(readFileSync(file, "utf8")).MESH_SEED_NODES).toContain(address);
});
