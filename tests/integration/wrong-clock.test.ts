/** Tests the commands on a machine whose clock is ten days behind its keeper. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { startNode } from "@meshwork/node";
import { expect, onTestFinished, test } from "vitest";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN, mesh } from "../kit/mesh-command.mjs";
import { linesOf } from "../kit/processes.mjs";

const HOUR_MS = 3_600_000;
const SHIFT = `const { now } = Date; Date.now = () => now() - ${240 * HOUR_MS};`;
const BEHIND = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(SHIFT)}` };

const hoursFromNow = (atMs: number | undefined) => Math.round((atMs! - Date.now()) / HOUR_MS) + 0;

test("commands use the mesh's time, beside a node and with a node of their own", { timeout: 180_000 }, async () => {
  const directory = temporaryDirectory();
  const office = await startNode({ mesh: "shop", type: "office", keep: ["*"], dataDir: join(directory, "office") });
  onTestFinished(() => office.close());
  const joining = ["--mesh", "shop", "--seed", office.seed];
  const beside = ["--node", join(directory, "till")];
  const till = spawn(process.execPath, [MESH_BIN, "node", ...joining, "--type", "till", "--data-dir", beside[1]!], {
    env: { ...process.env, ...BEHIND },
    cwd: directory,
  });
  killOnExit(till);
  onTestFinished(async () => void (till.kill() && (await once(till, "exit"))));
  const said = [linesOf(till.stdout), linesOf(till.stderr)];
  await expect.poll(() => said.join(), { timeout: 60_000 }).toContain("is 10 days behind");
  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await mesh(args, BEHIND, directory);
    expect(code, stderr).toBe(0);
    return stdout;
  };

  for (const [topic, way] of Object.entries({ beside, joining })) {
    await run("append", topic, "--data", "tea", "--delay", "1h", "--expires", "2h", ...way);
    const { untilMs } = JSON.parse(await run("complete", topic, "--wait", "--json", ...way));
    const times: (number | undefined)[] = [untilMs];
    for await (const { time, notBefore, expires } of office.read(topic, { live: false }))
      times.push(time, notBefore, expires);
    expect(times.map(hoursFromNow)).toEqual([0, 0, 1, 2]);
    expect(await run("read", topic, "--since", "1h", "--until", "now", ...way)).toContain("tea");
  }
  const client = JSON.parse(
    await run("client", "add", "app", "--read", "beside", "--expires", "3h", "--json", ...beside),
  );
  expect(hoursFromNow(client.expiresAtMs)).toBe(3);
  expect(await run("sites", ...beside)).toMatch(/till.*10 days behind/);
});
