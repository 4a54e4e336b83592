/**
 * Runs nodes as a container would. A node's private key comes from a mounted file, and health probes use HTTP. The
 * seed's address is a host name, and the seed node starts later than the joining node.
 */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { firstLine } from "../kit/joined-node.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN, mesh } from "../kit/mesh-command.mjs";
import { eventually } from "../kit/wait.mjs";

function run(...args: string[]) {
  const child = spawn(process.execPath, [MESH_BIN, "node", "--mesh", "boxes", "--no-demo", "--json", ...args], {
    stdio: ["ignore", "pipe", "ignore"],
    env: { ...process.env, MESH_TELEMETRY_MESH: "off" },
  });
  killOnExit(child);
  return child;
}

test("a node becomes ready when its seed, known by host name and key, starts after it", async () => {
  const directory = temporaryDirectory();
  const key = join(directory, "seed.key");
  const id = (await mesh(["key", "new", key])).stdout.trim();
  const [seedPort, healthPort] = [await freePort(), await freePort()];
  const probe = async (path: string) => (await fetch(`http://127.0.0.1:${healthPort}${path}`)).status;

  const early = run(
    "--type",
    "early",
    "--data-dir",
    join(directory, "early"),
    "--health",
    `127.0.0.1:${healthPort}`,
    "--seed",
    `${id}@localhost:${seedPort}`,
  );
  await firstLine(early);
  expect([await probe("/livez"), await probe("/readyz")]).toEqual([200, 503]);

  const seed = run(
    "--type",
    "seed",
    "--data-dir",
    join(directory, "seed"),
    "--secret-key-file",
    key,
    "--bind",
    `127.0.0.1:${seedPort}`,
    "--advertise",
    `localhost:${seedPort}`,
  );
  expect(await firstLine(seed)).toMatchObject({ id, seed: `${id}@localhost:${seedPort}` });
  await eventually("the early node is ready", async () => (await probe("/readyz")) === 200);
});
