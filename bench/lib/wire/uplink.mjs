/**
 * Simulates the uplink of an edge device ("box") behind its own NAT, with a round trip of 60 ms to the cloud. The NAT's
 * router counts the box's IPv4 packets.
 */
import { execFileSync } from "node:child_process";
import { ip } from "../../../tests/kit/namespaces.mjs";
import { eventually, sleep } from "../../../tests/kit/wait.mjs";
import { round } from "../stats.mjs";

export const SECONDS_A_MONTH = 30 * 86_400;
const DELAY = { delayMs: 30 };
/**
 * Packets are counted for this long after a delivery, so that the count includes the receiver's confirmation and the
 * transport's acknowledgements.
 */
const AFTERMATH_MS = 2_000;
const LISTED_SIZES = 10;
/** Returns nftables rules that count packets by direction and size. */
const meterRules = (address) => `table ip sizes {
  set up { typeof ip length; flags dynamic; size 65535; }
  set down { typeof ip length; flags dynamic; size 65535; }
  chain forward {
    type filter hook forward priority 1;
    ip saddr ${address} update @up { ip length counter }
    ip daddr ${address} update @down { ip length counter }
  }
}
`;

export class Uplink {
  #lab;
  #cloud;

  /** Add all uplinks before the first node starts, because nodes treat a new network interface as a network change. */
  static async add(lab, cloud) {
    const uplink = new Uplink(lab, cloud);
    await uplink.plug();
    return uplink;
  }

  constructor(lab, cloud) {
    this.#lab = lab;
    this.#cloud = cloud;
    this.box = lab.addHost(lab.addNat("port-restricted"));
    // Disable segmentation offload. With it, the kernel would pass several packets on as one, and the traffic counters
    // would count only one header for them.
    for (const { namespace } of [this.box, cloud]) ip("-n", namespace, "link", "set", "eth0", "gso_max_segs", "1");
    ip("-n", this.box.namespace, "link", "set", "eth0", "mtu", "1500");
    this.#nft(["-f", "-"], meterRules(this.box.address));
  }

  plug() {
    return this.#lab.links.both(this.box.router, this.#cloud, DELAY);
  }

  pull() {
    return this.#lab.links.both(this.box.router, this.#cloud, { ...DELAY, cut: true });
  }

  /**
   * Measures the uplink's steady traffic for about `seconds`. If the edge device sends its sensor readings every
   * `cycleMs`, the measurement starts and ends just after readings have arrived, so that it covers whole cycles.
   * `arrived` returns how many readings the receiving node has got so far.
   */
  async rate(seconds, { cycleMs = 0, arrived = () => 0 } = {}) {
    const hasCycles = cycleMs > 0 && cycleMs <= seconds * 1_000;
    const nextDelivery = async () => {
      const before = await arrived();
      await eventually("a reading arrives", async () => (await arrived()) > before);
      await sleep(AFTERMATH_MS);
    };
    if (hasCycles) await nextDelivery();
    const before = await arrived();
    const { bytes, packets, passedSeconds, madeOf } = await this.#count(() =>
      hasCycles ? sleep(seconds * 1_000 - cycleMs / 2).then(nextDelivery) : sleep(seconds * 1_000),
    );
    return {
      MBPerMonth: round(((bytes / passedSeconds) * SECONDS_A_MONTH) / 1e6, 1),
      bytesPerSecond: round(bytes / passedSeconds, 1),
      packets,
      seconds: Math.round(passedSeconds),
      readings: (await arrived()) - before,
      madeOf,
    };
  }

  /** Measures all traffic until `deliver` has resolved. */
  async total(deliver) {
    const { bytes, packets, madeOf } = await this.#count(() => deliver().then(() => sleep(AFTERMATH_MS)));
    return { MB: round(bytes / 1e6, 2), packets, madeOf };
  }

  async #count(work) {
    this.#nft(["flush set ip sizes up; flush set ip sizes down"]);
    const startMs = performance.now();
    await work();
    const passedSeconds = (performance.now() - startMs) / 1_000;
    const [up, down] = [this.#sizes("up"), this.#sizes("down")];
    const madeOf = { up: describe(up), down: describe(down) };
    return { bytes: sum([...up, ...down], "bytes"), packets: sum([...up, ...down], "packets"), passedSeconds, madeOf };
  }

  /** Returns the counters for each packet size. The size that accounts for the most bytes comes first. */
  #sizes(direction) {
    const counters = this.#nft([`list set ip sizes ${direction}`]).matchAll(/(\d+) counter packets (\d+) bytes (\d+)/g);
    return [...counters]
      .map(([, size, packets, bytes]) => ({ size, packets: Number(packets), bytes: Number(bytes) }))
      .sort((one, other) => other.bytes - one.bytes);
  }

  #nft(words, input = "") {
    return execFileSync("ip", ["netns", "exec", this.box.router.namespace, "nft", ...words], {
      input,
      encoding: "utf8",
    });
  }
}

const sum = (sizes, figure) => sizes.reduce((total, each) => total + each[figure], 0);

function describe(sizes) {
  const parts = sizes.slice(0, LISTED_SIZES).map(({ packets, size }) => `${packets} × ${size}`);
  const rest = sizes.slice(LISTED_SIZES);
  if (rest.length > 0) parts.push(`${sum(rest, "bytes")} B in ${sum(rest, "packets")} other packets`);
  return sizes.length === 0 ? "nothing" : `${sum(sizes, "bytes")} B: ${parts.join(", ")}`;
}
