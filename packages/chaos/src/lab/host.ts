import { run } from "./command.js";
import { MTU } from "./shape.js";

/** A host of the lab: a network namespace with a single interface, `eth0`, on the lab's bridge or behind a NAT. */
export interface LabHost {
  readonly name: string;
  readonly namespace: string;
  /** An IPv4 address that no other host of this lab ever gets. */
  readonly address: string;
  /**
   * If the host is behind a NAT, this is the NAT's router. The host's traffic then passes over the router's network
   * links.
   */
  readonly router?: LabHost;
}

/** Returns the command prefix that runs a program on the host. The program dies with the process that starts it. */
export function onHost({ namespace }: Pick<LabHost, "namespace">): readonly [command: string, ...args: string[]] {
  return ["ip", "netns", "exec", namespace, "setpriv", "--pdeathsig", "KILL", "--"];
}

export interface BridgePort {
  readonly namespace: string;
  readonly bridge: string;
  readonly port: string;
}

export function connectToBridge(namespace: string, { namespace: other, bridge, port }: BridgePort): void {
  const size = ["mtu", `${MTU}`];
  const near = ["eth0", ...size, "netns", namespace];
  const far = [port, ...size, "netns", other];
  run("ip", ["link", "add", ...near, "type", "veth", "peer", "name", ...far]);
  run("ip", ["-n", other, "link", "set", port, "master", bridge, "up"]);
}

/**
 * Sets the address and the default route of a namespace. `address` includes its prefix length, as in `10.77.0.1/16`.
 */
export function setAddress(namespace: string, address: string, gateway: string): void {
  const steps = ["link set lo up", `addr add ${address} dev eth0`, "link set eth0 up"];
  run("ip", ["-n", namespace, "-batch", "-"], `${[...steps, `route add default via ${gateway}`].join("\n")}\n`);
}
