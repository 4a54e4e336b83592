/** Network namespaces that act as hosts, connected by cables that a test can pull. Needs Linux and root. */
import { execFileSync } from "node:child_process";

const ETHERNET_HEADER_BYTES = 14;

/** @param {...string} args */
export const ip = (...args) => execFileSync("ip", args, { stdio: "pipe" });

/** Returns why this machine cannot use network namespaces, or undefined if it can. */
export function namespaceProblem() {
  if (process.platform !== "linux") return "network namespaces need Linux";
  if (process.getuid?.() !== 0) return "network namespaces need root";
  try {
    ip("-V");
    return undefined;
  } catch {
    return "the ip command is missing (apt-get install iproute2)";
  }
}

/**
 * Creates two network namespaces, and connects them with a virtual Ethernet cable. The result has the name and the IP
 * address of each namespace.
 * @param {string} tag A prefix for the namespaces' names, of at most six letters.
 * @param {string} subnet For example "10.97.0".
 */
export function cable(tag, subnet) {
  const names = [`${tag}a${process.pid}`, `${tag}b${process.pid}`];
  const addresses = [`${subnet}.1`, `${subnet}.2`];
  const device = (end) => `${tag}${end}`;
  const remove = () => {
    for (const name of names) {
      try {
        ip("netns", "del", name);
      } catch {
        // The namespace does not exist, so there is nothing to remove.
      }
    }
  };
  try {
    for (const name of names) {
      ip("netns", "add", name);
      ip("-n", name, "link", "set", "lo", "up");
    }
    ip("link", "add", device(0), "netns", names[0], "type", "veth", "peer", "name", device(1), "netns", names[1]);
    for (const end of [0, 1]) {
      ip("-n", names[end], "addr", "add", `${addresses[end]}/24`, "dev", device(end));
      ip("-n", names[end], "link", "set", device(end), "up");
    }
  } catch (error) {
    remove();
    throw error;
  }
  return {
    names,
    addresses,
    pull: () => void ip("-n", names[0], "link", "set", device(0), "down"),
    plug: () => void ip("-n", names[0], "link", "set", device(0), "up"),
    /**
     * Returns how many packets have crossed the virtual cable in both directions together, and their total size
     * including IP headers.
     */
    traffic() {
      const [{ stats64 }] = JSON.parse(
        ip("-n", names[0], "-json", "-statistics", "link", "show", device(0)).toString(),
      );
      const packets = stats64.rx.packets + stats64.tx.packets;
      return { packets, bytes: stats64.rx.bytes + stats64.tx.bytes - packets * ETHERNET_HEADER_BYTES };
    },
    remove,
  };
}
