/** By default, nothing that a node sends leaves its machine, even if the node is a member of a closed mesh or has joined with a ticket. */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { Authority } from "@meshwork/node";
import { afterEach, expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";

const hosts = new Hosts();
afterEach(() => hosts.stop());

/** Matches 127.0.0.0/8, its IPv4-mapped IPv6 form, and ::1, as /proc/net prints them. */
const LOOPBACK = /^(?:0{16}FFFF0000)?[0-9A-F]{6}7F:|^0{24}01000000:/;

/** The local addresses of a process's sockets that are not loopback. Packets from a loopback address never leave the machine. */
function openSockets(pid: number): string[] {
  const inodes = new Set<string>();
  for (const fd of readdirSync(`/proc/${pid}/fd`)) {
    try {
      const inode = /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/${pid}/fd/${fd}`))?.[1];
      if (inode !== undefined) inodes.add(inode);
    } catch {
      // Skip a descriptor that was closed after the listing, because it is no longer an open socket.
    }
  }
  return ["udp", "udp6", "tcp", "tcp6"]
    .flatMap((table) => readFileSync(`/proc/${pid}/net/${table}`, "utf8").trim().split("\n").slice(1))
    .map((line) => line.trim().split(/\s+/))
    .filter((fields) => inodes.has(fields[9] as string) && !LOOPBACK.test(fields[1] as string))
    .map((fields) => fields[1] as string);
}

/**
 * Waits until a node has only loopback sockets. At startup, iroh searches the LAN for a UPnP router for about a second,
 * and its Node.js binding cannot switch that off.
 */
const untilLocal = (node: HostedNode) =>
  eventually(`${node.name} has only loopback sockets`, () => openSockets(node.host.pid).length === 0);

test.skipIf(process.platform !== "linux")(
  "nodes of open and closed meshes, and one with a ticket for this machine, have only loopback sockets",
  async () => {
    const authority = Authority.create(join(temporaryDirectory(), "closed.authority"), "closed", "closed");
    const open = await hosts.node({ mesh: "open" });
    const issuer = await hosts.node({ mesh: "closed", authority: authority.path });
    const guest = await hosts.node({ ticket: await issuer.invite() });
    await issuer.untilListed(guest);
    await guest.untilListed(issuer);
    expect(await guest.request(issuer.id, "hello")).toBe("hello");
    const nodes = [open, issuer, guest];
    for (const node of nodes) await untilLocal(node);
    // Check again. If a relay or mDNS discovery were on by default, it would have opened its socket by now.
    expect(nodes.map((node) => openSockets(node.host.pid))).toEqual([[], [], []]);
    for (const { addresses } of nodes)
      expect(addresses.every((address) => /^(?:127\.|\[::1\])/.test(address))).toBe(true);
  },
);
