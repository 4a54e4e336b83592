/**
 * Detects which features of a network lab this machine supports. Each feature is tried in a scratch namespace, because
 * a kernel may refuse a feature that its version should support. The report says why a feature is missing. If a package
 * provides the feature, the report also gives the command to install that package.
 */
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findControlGroup } from "@meshwork/node/parts";
import { tryRun } from "./command.js";
import { inboundFirewallRules } from "./inbound-firewall-rules.js";
import { NAT_KINDS, natRules, ROUTER_SETTINGS } from "./nat-rules.js";

export const ABILITIES = {
  namespaces: "separate hosts: network namespaces on a bridge",
  cuts: "links that are cut in one or both directions, and packet loss (nftables)",
  rate: "links with a limited rate (tc htb)",
  netem: "delay, jitter and reordering in the kernel (tc netem)",
  delay: "delay and jitter: netem, otherwise the user-space switch (TUN and socat)",
  reordering: "packets that overtake others: netem, otherwise the user-space switch",
  mtu: "links that drop packets above an MTU (nftables)",
  firewall: "a stateful firewall on a host (nftables conntrack)",
  "nat-full-cone": "hosts behind a NAT that accepts packets from anyone on an open port",
  "nat-restricted": "the same, but only from addresses that the host has sent to",
  "nat-port-restricted": "the same, but only from sockets that the host has sent to",
  "nat-symmetric": "a NAT that uses a different public port for each destination",
  filesystem: "a file system of a few megabytes that can be filled (tmpfs)",
  clock: "wall clocks that step and drift (libfaketime)",
  memory: "a memory limit (control group)",
  cpu: "a CPU quota (control group)",
} as const;

/**
 * To find out whether this machine supports a feature, this module tries the feature in a temporary namespace or
 * control group with this name. The name is random. A name based on the pid could collide with resources that a killed
 * process has left behind.
 */
const SCRATCH = `mwlprobe${randomBytes(4).toString("hex")}`;

export type Ability = keyof typeof ABILITIES;

export interface AbilityReport {
  readonly ability: Ability;
  readonly ok: boolean;
  /** Why the ability is missing, or how the lab provides it. */
  readonly detail: string;
  readonly install?: string;
}

export type Abilities = Readonly<Record<Ability, AbilityReport>>;

const APT = "apt-get install -y";
const FAKETIME_PLACES = ["x86_64-linux-gnu", "aarch64-linux-gnu"].map(
  (triple) => `/usr/lib/${triple}/faketime/libfaketime.so.1`,
);

export function faketimeLibrary(): string | undefined {
  return [...FAKETIME_PLACES, "/usr/lib/faketime/libfaketime.so.1"].find((path) => existsSync(path));
}

export function detectAbilities(): Abilities {
  const found = new Map<Ability, AbilityReport>();
  const put = (ability: Ability, problem: Problem | undefined, how: string) =>
    found.set(ability, { ability, ok: problem === undefined, detail: problem?.why ?? how, ...installOf(problem) });
  const ground = groundProblem();
  const scratch = SCRATCH;
  try {
    const namespace = ground ?? namespaceProblem(scratch);
    put("namespaces", namespace, "ip netns, veth, bridge");
    for (const { ability, how, problem } of NETWORK) put(ability, namespace ?? problem(scratch), how);
    const hasNetem = found.get("netem")?.ok === true;
    const tunnel = hasNetem ? undefined : (namespace ?? tunnelProblem(scratch));
    for (const ability of ["delay", "reordering"] as const) {
      put(ability, tunnel, hasNetem ? "tc netem" : "the user-space switch");
    }
  } finally {
    tryRun("ip", ["netns", "del", scratch]);
  }
  put("filesystem", ground ?? tmpfsProblem(), "tmpfs");
  const library = faketimeLibrary();
  put(
    "clock",
    library === undefined ? { why: "libfaketime is missing", install: "faketime" } : undefined,
    library ?? "",
  );
  for (const controller of ["memory", "cpu"] as const) {
    put(controller, ground ?? groupProblem(controller), groupParent(controller) ?? "");
  }
  return Object.fromEntries(found) as unknown as Abilities;
}

interface Problem {
  readonly why: string;
  /** The name of the Debian package that provides the missing feature. */
  readonly install?: string;
}

function installOf(problem: Problem | undefined): { install?: string } {
  return problem?.install === undefined ? {} : { install: `${APT} ${problem.install}` };
}

function groundProblem(): Problem | undefined {
  if (process.platform !== "linux") return { why: "it needs Linux" };
  if (process.getuid?.() !== 0) return { why: "it needs root" };
  return undefined;
}

function namespaceProblem(scratch: string): Problem | undefined {
  for (const [tool, install] of [
    ["ip", "iproute2"],
    ["setpriv", "util-linux"],
  ] as const) {
    const version = tryRun(tool, [tool === "ip" ? "-V" : "--version"]);
    if (!version.ok) return { why: `${tool}: ${version.message}`, install };
  }
  const steps = [
    ["netns", "add", scratch],
    ["-n", scratch, "link", "set", "lo", "up"],
    ["-n", scratch, "link", "add", "br0", "type", "bridge"],
    ["-n", scratch, "link", "add", "eth0", "type", "veth", "peer", "name", "port0"],
    ["-n", scratch, "link", "set", "port0", "master", "br0", "up"],
  ];
  return steps.reduce<Problem | undefined>((problem, args) => problem ?? attempt("ip", args), undefined);
}

/** Runs the command and returns why it failed, or undefined if it succeeded. */
function attempt(command: string, args: readonly string[], input?: string): Problem | undefined {
  const { ok, message } = tryRun(command, args, input);
  return ok ? undefined : { why: `${[command, ...args].join(" ")}: ${message}` };
}

const CUTS = `add table bridge probe
add set bridge probe cut { type ipv4_addr . ipv4_addr; }
add chain bridge probe forward { type filter hook forward priority 0; }
add rule bridge probe forward ip saddr . ip daddr @cut drop
add rule bridge probe forward numgen random mod 1000 < 10 drop
`;
const NARROW = `add table bridge probe
add chain bridge probe narrow
add rule bridge probe narrow ip length > 1280 drop
`;
const SINGLE_PACKETS = ["link", "set", "eth0", "gso_max_segs", "1"];
const PROBED_SIDES = {
  publicAddress: "10.77.200.1",
  network: "10.78.1.0/24",
  hubAddress: "10.77.255.254",
  device: "lan",
  seed: 1,
};

interface NetworkProbe {
  readonly ability: Ability;
  readonly how: string;
  readonly problem: (scratch: string) => Problem | undefined;
}

const NETWORK: readonly NetworkProbe[] = [
  { ability: "cuts", how: "nftables in the bridge", problem: (scratch) => nftProblem(scratch, CUTS) },
  { ability: "rate", how: "tc htb", problem: (scratch) => tcProblem(scratch, ["handle", "1:", "htb", "default", "1"]) },
  {
    ability: "netem",
    how: "tc netem",
    problem: (scratch) => tcProblem(scratch, ["netem", "delay", "1ms", "reorder", "25%"]),
  },
  {
    ability: "mtu",
    how: "nftables in the bridge",
    problem: (scratch) => nftProblem(scratch, NARROW) ?? attempt("ip", ["-n", scratch, ...SINGLE_PACKETS]),
  },
  {
    ability: "firewall",
    how: "nftables conntrack",
    problem: (scratch) => nftProblem(scratch, inboundFirewallRules(1)),
  },
  ...NAT_KINDS.map(
    (kind): NetworkProbe => ({
      ability: `nat-${kind}`,
      how: "nftables NAT",
      problem: (scratch) =>
        nftProblem(scratch, natRules(kind, PROBED_SIDES)) ??
        attempt("ip", ["netns", "exec", scratch, "sh", "-c", ROUTER_SETTINGS]),
    }),
  ),
];

function nftProblem(scratch: string, rules: string): Problem | undefined {
  const version = tryRun("nft", ["--version"]);
  if (!version.ok) return { why: `nft: ${version.message}`, install: "nftables" };
  return attempt("ip", ["netns", "exec", scratch, "nft", "-f", "-"], rules);
}

function tcProblem(scratch: string, qdisc: readonly string[]): Problem | undefined {
  const { ok, message } = tryRun("tc", ["-n", scratch, "qdisc", "add", "dev", "eth0", "root", ...qdisc]);
  if (ok) tryRun("tc", ["-n", scratch, "qdisc", "del", "dev", "eth0", "root"]);
  if (ok) return undefined;
  return { why: `tc: ${message}`, ...(message === "not found" ? { install: "iproute2" } : {}) };
}

function tunnelProblem(scratch: string): Problem | undefined {
  const { ok, message } = tryRun("socat", ["-V"]);
  if (!ok) return { why: `socat: ${message}`, install: "socat" };
  return attempt("ip", ["-n", scratch, "tuntap", "add", "dev", "tun0", "mode", "tun"]);
}

function tmpfsProblem(): Problem | undefined {
  const path = join(tmpdir(), SCRATCH);
  mkdirSync(path, { recursive: true });
  const { ok, message } = tryRun("mount", ["-t", "tmpfs", "-o", "size=1m", "mwlprobe", path]);
  if (ok) tryRun("umount", [path]);
  rmSync(path, { recursive: true, force: true });
  return ok ? undefined : { why: `mount: ${message}` };
}

/**
 * Returns the directory in which control groups for `controller` are created, or undefined if control groups are not
 * mounted.
 */
export function groupParent(controller: "memory" | "cpu"): string | undefined {
  return findControlGroup(controller, "self")?.mount;
}

/**
 * Returns the file that holds a control group's memory or CPU limit. Versions 1 and 2 of control groups name the file
 * differently.
 */
export function limitFile(controller: "memory" | "cpu", group: string): string | undefined {
  const names = { memory: ["memory.limit_in_bytes", "memory.max"], cpu: ["cpu.cfs_quota_us", "cpu.max"] }[controller];
  return names.map((name) => join(group, name)).find((path) => existsSync(path));
}

function groupProblem(controller: "memory" | "cpu"): Problem | undefined {
  const parent = groupParent(controller);
  if (parent === undefined) return { why: "no control groups are mounted" };
  const group = join(parent, SCRATCH);
  try {
    mkdirSync(group);
    const file = limitFile(controller, group);
    if (file === undefined) return { why: `${parent} has no ${controller} controller to hand on` };
    writeFileSync(file, controller === "memory" ? "1073741824" : file.endsWith("cpu.max") ? "50000 100000" : "50000");
    return undefined;
  } catch (error) {
    return { why: `${group}: ${(error as Error).message}` };
  } finally {
    if (existsSync(group)) rmdirSync(group);
  }
}
