/** Decides whose time holds (docs/internals/time.md). Each time is given as its distance from this machine's clock. */
import { CLOSE_MS } from "./mesh-clock.js";

/** Two clocks agree if they differ by at most this. A larger difference is a problem. */
const AGREEMENT_MS = 60_000;
/** Cheap quartz clocks are made to gain or lose at most 100 ppm, so two of them drift apart at up to twice that rate. */
const DRIFT = 2e-4;
/** A correction is not renewed for less than this, so that the noise of comparisons does not reorder events. */
const LEAST_STEP_MS = 500;

export const agrees = (differenceMs: number): boolean => Math.abs(differenceMs) <= AGREEMENT_MS;

/** What the sites say about a keeper's clock. */
export interface Tally {
  readonly supporters: number;
  /** If the sites contradict the keeper, this is how far their clocks are ahead of the keeper's clock. */
  readonly majorityMs: number | undefined;
}

/** Two or more sites contradict a keeper if they agree with each other, and outnumber the keeper's supporters. */
export function tallyOf(votesMs: readonly number[]): Tally {
  const against = votesMs.filter((ms) => !agrees(ms)).sort((one, other) => one - other);
  const supporters = votesMs.length - against.length;
  let majorityMs: number | undefined;
  for (let first = 0, last = 0, most = Math.max(1, supporters); last < against.length; last++) {
    while (!agrees(against[last]! - against[first]!)) first++;
    if (last - first + 1 <= most) continue;
    most = last - first + 1;
    majorityMs = against[(first + last) >> 1];
  }
  return { supporters, majorityMs };
}

/** The clock of a keeper's machine. */
export interface Offer {
  readonly aheadMs: number;
  /** Half the round trip of the comparison. */
  readonly uncertaintyMs: number;
  readonly supporters: number;
  /** False if the clock is unset, if the sites contradict it, or if neither its keeper nor a site uses it. */
  readonly isValid: boolean;
  /** True if the sites that contradict the keeper agree with the clock of this node's machine. */
  readonly isInMajority?: boolean;
  /** True if this node is the keeper. */
  readonly isOwn?: boolean;
}

interface OwnTime {
  readonly correctionMs: number;
  readonly isMachineSet: boolean;
  /** How long ago two machines last showed this node's time. Undefined if they have not done so in this boot. */
  readonly provenAgoMs: number | undefined;
  /** Whether the correction comes from another keeper, rather than from a jump of the machine's clock. */
  readonly isFollowing: boolean;
}

type Verdict = { readonly correctionMs: number; readonly isProven: boolean } | "keep" | "withdraw";

export const confirmsMachine = ({ isValid, aheadMs, uncertaintyMs }: Offer): boolean =>
  isValid && Math.abs(aheadMs) <= CLOSE_MS + uncertaintyMs;

/**
 * 1. A machine's clock is used as it is if a valid offer confirms it.
 * 2. Otherwise the offer with the most supporters holds. In a tie the later time holds, because most wrong clocks are
 *    behind.
 * 3. An offer without supporters does not move a proven time further than drift explains.
 * 4. Without a valid offer, the node keeps its time, unless it has that time from a keeper that is now contradicted.
 *    It also gives up an unproven correction if most sites agree with its machine's clock.
 */
export function judge(own: OwnTime, offers: readonly Offer[]): Verdict {
  const stepTo = ({ aheadMs }: Offer) => Math.abs(aheadMs - own.correctionMs);
  const valid = offers.filter(({ isValid }) => isValid);
  const confirming = valid.filter(confirmsMachine);
  if (confirming.length > 0)
    return { correctionMs: 0, isProven: confirming.some(({ isOwn, supporters }) => !isOwn || supporters > 0) };
  const maxStepMs = AGREEMENT_MS + DRIFT * (own.provenAgoMs ?? Number.POSITIVE_INFINITY);
  const [best] = valid
    .filter((offer) => offer.supporters > 0 || stepTo(offer) <= maxStepMs)
    .sort((one, other) => other.supporters - one.supporters || other.aheadMs - one.aheadMs);
  const refutes = (offer: Offer) => agrees(stepTo(offer)) || (offer.isInMajority && own.provenAgoMs === undefined);
  if (best === undefined) return own.isFollowing && own.isMachineSet && offers.some(refutes) ? "withdraw" : "keep";
  const isNoise = stepTo(best) <= LEAST_STEP_MS + best.uncertaintyMs;
  return { correctionMs: isNoise ? own.correctionMs : best.aheadMs, isProven: best.supporters > 0 };
}
