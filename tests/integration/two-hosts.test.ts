/** Tests `--bind` with a mesh across two hosts, which are two network namespaces connected by a cable. */
import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import { afterEach, expect, test } from "vitest";
import { converged, upArgs } from "../kit/cluster.mjs";
import { firstLine } from "../kit/joined-node.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";
import { cable, namespaceProblem } from "../kit/namespaces.mjs";
import { eventually } from "../kit/wait.mjs";

let line: ReturnType<typeof cable> | undefined;
afterEach(() => line?.remove());

test("a node on another host joins by mesh seed and both directories list it", async ({ skip }) => {
  const problem = namespaceProblem();
  if (problem !== undefined) skip(problem);
  line = cable("mwh", "10.97.0");
  const [A, B] = line.names;
  const dataDir = temporaryDirectory();
  const run = (host: string, args: string[]) => {
    const child = spawn("ip", ["netns", "exec", host, process.execPath, ...args], {
      stdio: ["ignore", "pipe", "inherit"],
      env: { ...process.env, NO_COLOR: "1" },
    });
    killOnExit(child);
    return child;
  };
  const answer = async (...args: string[]) =>
    (await text(run(A, [MESH_BIN, ...args, "--data-dir", dataDir]).stdout)).trim();

  const shape = ["--mesh", "mesh1", "--types", "gateway=1,broker=1", "--no-traffic"];
  const up = run(A, upArgs(dataDir, ["--bind", "10.97.0.1", ...shape]));
  await converged(up);
  const seed = await answer("seed", "--mesh", "mesh1");
  expect(seed).toContain("@10.97.0.1:");
  const { name } = await firstLine(
    run(B, [
      MESH_BIN,
      "node",
      "--mesh",
      "mesh1",
      "--type",
      "broker",
      "--bind",
      "10.97.0.2:0",
      "--seed",
      seed,
      "--data-dir",
      temporaryDirectory(),
      "--json",
    ]),
  );
  const remote = await eventually("the remote node is listed", async () => {
    const members = JSON.parse(await answer("members", "--json"));
    return (members.nodes ?? members).find((node: { name: string }) => node.name === name);
  });
  expect(remote.location).toContain("10.97.0.2:");
  const sent = JSON.parse(await answer("send", name, "produce", "--data", "across", "--json"));
  expect(sent.path.address).toContain("10.97.0.2:");
  up.kill("SIGTERM");
  await new Promise((resolve) => up.once("exit", resolve));
});
