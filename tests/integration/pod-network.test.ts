/**
 * Runs a node with the settings of the container image and of the Kubernetes manifest, on hosts with unusual addresses.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { firstLine } from "../kit/joined-node.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";

const HOST = ["--net", "--pid", "--fork", "--mount-proc", "--kill-child", "sh", "-ec"];
const LOOPBACK = "ip link set lo up";
/** Creates a virtual cable. Its far end must be up too, because Node.js lists only interfaces that have a carrier. */
const CABLE = "ip link add name eth0 type veth peer name eth1; ip link set eth1 up";

function canCreateHosts(): boolean {
  try {
    execFileSync("unshare", [...HOST, LOOPBACK], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

const setting = (path: string, pattern: RegExp): string =>
  pattern.exec(readFileSync(join(import.meta.dirname, "../..", path), "utf8"))?.[1] ?? "";

/** The node prints its first line when it is ready. Then the health server has to answer at `address`. */
const PROBE = `
  "$0" "$1" node --mesh pod --type a --data-dir "$2" --json | { read -r ready; echo "$ready"; "$0" -e "$3"; }`;
const fetching = (address: string) =>
  `fetch("http://${address}:8080/readyz").then(({ status }) => console.log(JSON.stringify({ status })))`;

test.runIf(canCreateHosts()).each([
  ["IPv6", `${CABLE}; ip addr add fd97::7/64 dev eth0 nodad; ip link set eth0 up`, "[fd97::7]"],
  ["IPv4", `${CABLE}; ip addr add 192.0.2.7/24 dev eth0; ip link set eth0 up`, "192.0.2.7"],
  ["no network", "true", "127.0.0.1"],
])("a node in a pod with %s can be reached and answers probes", async (_, network, address) => {
  const args = [process.execPath, MESH_BIN, temporaryDirectory(), fetching(address)];
  const host = spawn("unshare", [...HOST, `${LOOPBACK}; ${network}; ${PROBE}`, ...args], {
    stdio: ["ignore", "pipe", "inherit"],
    env: {
      ...process.env,
      MESH_BIND_ADDR: setting("Dockerfile", /MESH_BIND_ADDR=(\S+)/),
      MESH_HEALTH: setting("deploy/kubernetes.yaml", /MESH_HEALTH, value: "([^"]+)"/),
      MESH_TELEMETRY_MESH: "off",
    },
  });
  killOnExit(host);
  const lines: string[] = [];
  host.stdout.on("data", (chunk) => lines.push(...`${chunk}`.trim().split("\n")));
  expect((await firstLine(host)).seed).toMatch(new RegExp(`@${address.replace(/[[\].]/g, "\\$&")}:4711$`));
  while (lines.length < 2) await once(host.stdout, "data");
  expect(JSON.parse(lines[1]!)).toEqual({ status: 200 });
  host.kill("SIGKILL");
});
