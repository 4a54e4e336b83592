/** Reads and compares the protocols that the members of a group offer. For consumers, a protocol is an assignor. */

export const CONSUMER = "consumer";

export interface Protocol {
  readonly name: string;
  readonly metadata: Buffer;
}

type Offer = readonly Protocol[];

const has = (offer: Offer, name: string): boolean => offer.some((each) => each.name === name);

/** Returns the names of the protocols that all members offer, in the first member's order. */
export const commonProtocols = ([first = [], ...others]: readonly Offer[]): string[] =>
  first.map(({ name }) => name).filter((name) => others.every((offer) => has(offer, name)));

/** Each member votes for the first common protocol of its own list. Returns undefined if no protocol is common. */
export function chooseProtocol(offers: readonly Offer[]): string | undefined {
  const votes = new Map(commonProtocols(offers).map((name) => [name, 0]));
  for (const offer of offers) {
    const choice = offer.find(({ name }) => votes.has(name))?.name;
    if (choice !== undefined) votes.set(choice, votes.get(choice)! + 1);
  }
  return [...votes].sort((one, other) => other[1] - one[1])[0]?.[0];
}

export const isSameOffer = (one: Offer, other: Offer): boolean =>
  one.length === other.length &&
  one.every(({ name, metadata }, at) => name === other[at]!.name && metadata.equals(other[at]!.metadata));

/**
 * Returns the sorted topics of a consumer's subscription, or undefined if there are more than `maxTopics`. Every
 * version of a subscription begins with a version number and a list of topics. Reading stops at malformed bytes.
 */
export function subscribedTopics(offer: Offer, maxTopics: number): string[] | undefined {
  const topics = new Set<string>();
  for (const { metadata } of offer) {
    let left = metadata.length < 6 ? 0 : metadata.readInt32BE(2);
    for (let at = 6, count = 1; left > 0 && at + 2 <= metadata.length; left--, count++) {
      const end = at + 2 + metadata.readUInt16BE(at);
      if (end > metadata.length) break;
      topics.add(metadata.toString("utf8", at + 2, end));
      if (Math.max(count, topics.size) > maxTopics) return undefined;
      at = end;
    }
  }
  return [...topics].sort();
}
