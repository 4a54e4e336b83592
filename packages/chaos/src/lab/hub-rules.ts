/**
 * The nftables rules of the bridge that connects the lab's hosts. The rules drop packets to simulate a cut, packet loss
 * or a small MTU. Each rule looks up a set or map of address pairs, so the number of rules does not grow with the
 * number of network links.
 */
import type { LinkShape } from "./shape.js";

interface Gate {
  readonly map: string;
  /**
   * Returns the number to pass to `rule`, such as a loss rate, to produce the network conditions in `shape`. Returns
   * undefined if these conditions do not need the rule. The set of possible values must be small, because each value
   * gets an nftables chain that lasts as long as the lab.
   */
  readonly value: (shape: LinkShape) => number | undefined;
  readonly rule: (value: number) => string;
}

/**
 * Drops a fraction of the packets. Each distinct fraction needs an nftables chain. Fractions are rounded to
 * thousandths, so there are at most 1,000 chains.
 */
const LOSSY: Gate = {
  map: "lossy",
  value: ({ lossPercent }) => (lossPercent ? Math.min(1_000, Math.round(lossPercent * 10)) : undefined),
  rule: (perMille) => `numgen random mod 1000 < ${perMille} counter drop`,
};

/**
 * Drops packets that are larger than `mtuBytes`. Each distinct value of `mtuBytes` needs an nftables chain. The number
 * of chains is bounded, because `mtuBytes` may not exceed the lab's own MTU.
 */
const NARROW: Gate = {
  map: "narrow",
  value: ({ mtuBytes }) => mtuBytes,
  rule: (bytes) => `ip length > ${bytes} counter drop`,
};

const GATES = [LOSSY, NARROW];

export const HUB_RULES = `add table bridge lab
add set bridge lab cut { type ipv4_addr . ipv4_addr; }
add chain bridge lab forward { type filter hook forward priority 0; }
add rule bridge lab forward ip saddr . ip daddr @cut counter drop
${GATES.map(
  ({ map }) => `add map bridge lab ${map} { type ipv4_addr . ipv4_addr : verdict; }
add rule bridge lab forward ip saddr . ip daddr vmap @${map}
`,
).join("")}`;

/** Returns how many packets the lab has dropped to simulate packet loss. `rules` is the output of `nft list`. */
export function lostPackets(rules: string): number {
  return [...rules.matchAll(/numgen random mod 1000 < \d+ counter packets (\d+)/g)].reduce(
    (sum, [, count]) => sum + Number(count),
    0,
  );
}

/**
 * Generates the nftables commands that change the lab's network links, and remembers which nftables chains have been
 * created already.
 */
export class HubRules {
  readonly #chains = new Set<string>();

  /**
   * Returns the nftables commands that change a network link from `before` to `shape`, or an empty string if no rule
   * has to change.
   */
  change(from: string, to: string, before: LinkShape, shape: LinkShape): string {
    const pair = `${from} . ${to}`;
    let rules = "";
    if (Boolean(before.cut) !== Boolean(shape.cut)) {
      rules += `${shape.cut ? "add" : "delete"} element bridge lab cut { ${pair} }\n`;
    }
    for (const gate of GATES) {
      const value = gate.value(shape);
      const earlier = gate.value(before);
      if (value === earlier) continue;
      if (earlier !== undefined) rules += `delete element bridge lab ${gate.map} { ${pair} }\n`;
      if (value !== undefined) rules += this.#open(gate, pair, value);
    }
    return rules;
  }

  #open({ map, rule }: Gate, pair: string, value: number): string {
    const chain = `${map}${value}`;
    const element = `add element bridge lab ${map} { ${pair} : jump ${chain} }\n`;
    if (this.#chains.has(chain)) return element;
    this.#chains.add(chain);
    return `add chain bridge lab ${chain}\nadd rule bridge lab ${chain} ${rule(value)}\n${element}`;
  }
}
