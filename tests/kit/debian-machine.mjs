/**
 * A fresh Debian machine for tests: a container of systemd-nspawn, in which a real systemd runs. Its changes to the
 * files stay in memory, so each machine begins with the same root. Needs root.
 */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { eventually, HANG_LIMIT_MS } from "./wait.mjs";

const ENVIRONMENT = { PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", HOME: "/root" };
/** systemd uses the first hierarchy if the host has only cgroup v2, and the other two if the host also has v1. */
const HIERARCHIES = ["/sys/fs/cgroup", "/sys/fs/cgroup/systemd", "/sys/fs/cgroup/unified"];

/**
 * Boots a machine, and resolves when its systemd has started everything.
 * @param {string} root The directory with Debian's files, which stays unchanged.
 * @param {string} namespace The machine's network namespace. It also serves as the machine's name.
 * @param {string} media A directory that the machine sees at /media, like a USB stick.
 */
export async function bootMachine(root, namespace, media) {
  // If this host runs systemd, systemd gives the container a control group. Otherwise the test creates one.
  const isManaged = existsSync("/run/systemd/system");
  const hierarchies = isManaged ? [] : HIERARCHIES.filter((path) => existsSync(join(path, "cgroup.procs")));
  const groups = hierarchies.map((path) => join(path, namespace));
  for (const group of groups) mkdirSync(group);
  const enterGroups = groups.map((group) => `echo $$ > ${group}/cgroup.procs && `).join("");
  const options = [
    ...["--boot", "--quiet", "--register=no", "--console=pipe", "--volatile=overlay", "--link-journal=no"],
    ...["--resolv-conf=off", `--directory=${root}`, `--machine=${namespace}`, `--bind=${media}:/media`],
    `--network-namespace-path=/run/netns/${namespace}`,
    ...(isManaged ? [] : ["--keep-unit"]),
  ];
  const container = spawn("sh", ["-c", `${enterGroups}exec systemd-nspawn "$@"`, "sh", ...options], {
    env: ENVIRONMENT,
    stdio: ["ignore", "ignore", "pipe"],
  });
  const errors = text(container.stderr);
  const ended = once(container, "exit");

  /** Runs a shell command as root in /root, and returns all that it prints. Rejects if the command fails. */
  const run = async (command) => {
    const init = readFileSync(`/proc/${container.pid}/task/${container.pid}/children`, "utf8").trim();
    // While systemd-nspawn prepares the container, its child still sees the host's files.
    if (readFileSync(`/proc/${init}/comm`, "utf8") !== "systemd\n") throw new Error("systemd has not started yet");
    const args = ["--target", init, "--all", "sh", "-ec", `exec 2>&1; umask 022; cd; ${command}`];
    const limits = { env: ENVIRONMENT, timeout: HANG_LIMIT_MS };
    const { stdout } = await promisify(execFile)("nsenter", args, limits).catch((error) => {
      throw new Error(`${command}: ${error.stdout}${error.stderr}`.trim());
    });
    return stdout.trim();
  };
  const powerOff = async () => {
    container.kill();
    await ended;
    for (const group of groups) removeGroup(group);
  };

  try {
    const failure = ended.then(async () => Promise.reject(new Error(`systemd-nspawn has ended: ${await errors}`)));
    await Promise.race([failure, eventually("systemd starts", () => run("systemctl is-active multi-user.target"))]);
  } catch (error) {
    await powerOff();
    throw error;
  }
  return { run, powerOff };
}

function removeGroup(path) {
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    if (entry.isDirectory()) removeGroup(join(path, entry.name));
  }
  rmdirSync(path);
}
