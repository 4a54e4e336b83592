/**
 * The MTU of the virtual network on which chaos tests run. To delay packets, `DelayTunnel` wraps them in additional
 * headers. This MTU leaves room for those headers, so delaying a network link does not reduce the usable packet size.
 */
export const MTU = 1_600;
/** The smallest MTU that a network link may have. RFC 791 requires every host to accept packets of this size. */
const SMALLEST_MTU = 68;

/**
 * How a network link treats packets in one direction. If a property is absent, the link does not have that impairment.
 */
export interface LinkShape {
  /** If true, the network link drops all packets. */
  readonly cut?: boolean;
  /** The percentage of packets that the network link drops, from 0 to 100. */
  readonly lossPercent?: number;
  readonly delayMs?: number;
  /**
   * Each packet's delay varies uniformly by up to this much above or below `delayMs`. Packets may overtake each other.
   */
  readonly jitterMs?: number;
  /**
   * The percentage of packets (0 to 100) that skip the delay and so overtake delayed packets. It requires `delayMs`.
   */
  readonly reorderPercent?: number;
  /** The largest IP packet that passes, 68 to 1,600 bytes. Larger packets are dropped silently, as on networks that filter ICMP errors. */
  readonly mtuBytes?: number;
  readonly rateKbit?: number;
}

export function isPerfect(shape: LinkShape): boolean {
  const { cut, lossPercent, mtuBytes, rateKbit } = shape;
  return !cut && !lossPercent && !isDelayed(shape) && mtuBytes === undefined && rateKbit === undefined;
}

export function isDelayed({ delayMs, jitterMs }: LinkShape): boolean {
  return (delayMs ?? 0) > 0 || (jitterMs ?? 0) > 0;
}

/** Returns an error message that names the invalid field, or undefined. */
export function shapeProblem({ delayMs, reorderPercent, mtuBytes }: LinkShape): string | undefined {
  if (reorderPercent && !delayMs) return "reorderPercent: packets can only overtake delayed ones; set delayMs too";
  if (mtuBytes !== undefined && !(mtuBytes >= SMALLEST_MTU && mtuBytes <= MTU)) {
    return `mtuBytes is ${mtuBytes}; it must be ${SMALLEST_MTU} to ${MTU}`;
  }
  return undefined;
}

/** The arguments for `tc … netem`. */
export function netemWords({ delayMs, jitterMs, reorderPercent }: LinkShape): string[] {
  const words = ["delay", `${delayMs ?? 0}ms`];
  if (jitterMs) words.push(`${jitterMs}ms`);
  if (reorderPercent) words.push("reorder", `${reorderPercent}%`);
  return words;
}
