/**
 * Adds the keepers' losses to a completeness check. Each keeper says who among the running nodes may still have its
 * missing events. The roster adds the writers and keepers that are switched off, and the events count as lost only if
 * nobody is left.
 */

import { type Share, within } from "@meshwork/base";
import { Incarnations, joinLosses, type Loss, Position } from "@meshwork/log";
import { TOPIC_OPERATIONS } from "@meshwork/protocol";
import type { EventLoss, MissingKeeper } from "../api/site-types.js";
import {
  encodeLossRequest,
  jsonIn,
  type KeeperLosses,
  keeperLossesIn,
  LOSS_STATES,
  MAX_ASKED_WRITERS,
} from "../topics/losses/messages.js";
import type { Topics } from "../topics/topics.js";
import type { WriterFacts } from "./verdict.js";

/** A keeper waits up to 5 s for the other keepers. */
const ANSWER_MS = 6_000;

export interface KnownLosses extends KeeperLosses {
  /** The events of all losses. */
  readonly events: Position;
  /** The ids of the keepers that have not said what they miss. */
  readonly silent: readonly string[];
}

/**
 * Asks the keepers, which may include this node, for their losses. `writers` lists the members whose events have not
 * all arrived. An event that several keepers miss is returned once, in the first state of `LOSS_STATES` that applies.
 */
export async function askForLosses(
  topics: Topics,
  topic: string,
  ids: { readonly keepers: readonly string[]; readonly writers: readonly string[] },
  seen: Position,
  share: Share,
): Promise<KnownLosses> {
  const { clock, network, self } = topics.host;
  const writers = ids.writers.slice(0, MAX_ASKED_WRITERS);
  const answers = new Map<string, KeeperLosses | undefined>();
  const ask = async (id: string) => {
    if (id === self.id) return topics.losses.inquire(topics.realms.keyOf(topic), writers, share);
    const body = encodeLossRequest(topic, { ask: "inquire", writers });
    const answer = await network.request(id, TOPIC_OPERATIONS.losses, body, ANSWER_MS);
    return keeperLossesIn(jsonIn(answer), { seen, deleted: new Position() });
  };
  const asking = ids.keepers.map((id) =>
    ask(id).then(
      (losses) => answers.set(id, losses),
      ({ code }) => code === "MESH_E_NO_SUCH_OPERATION" && answers.set(id, undefined),
    ),
  );
  await within(clock, ANSWER_MS, Promise.all(asking));
  const all = [...answers.values()].filter((losses) => losses !== undefined);
  const events = new Position(new Incarnations(seen.incarnations));
  const [coming = [], gone = [], atWriter = [], accepted = []] = LOSS_STATES.map((state) =>
    all
      .flatMap((losses) => losses[state])
      .map((loss) => {
        const added = { ...loss, events: loss.events.without(events).trimmed() };
        events.merge(added.events);
        return added;
      }),
  );
  // Keepers share one archive, so they report the same damaged objects.
  const inArchive = all.find((losses) => losses.inArchive.length > 0)?.inArchive ?? [];
  return { coming, gone, atWriter, accepted, inArchive, events, silent: ids.keepers.filter((id) => !answers.has(id)) };
}

/**
 * Returns the losses of one writer that may include events up to `untilMs`, at most one for each state. `offKeepers`
 * lists the topic's keepers that are not running.
 */
export function lossesOf(
  known: KnownLosses,
  { site, view, isRetired }: WriterFacts,
  untilMs: number,
  offKeepers: readonly MissingKeeper[],
): EventLoss[] {
  if (known.events.endsOf(site).length === 0) return [];
  const { id = site, name = site, label, state } = view?.site ?? {};
  const writer = { id, name, ...(label !== undefined && { label }) };
  const partsOf = (losses: readonly Loss[]): Loss[] =>
    losses
      .filter(({ fromMs }) => fromMs <= untilMs)
      .map((loss) => ({ ...loss, events: loss.events.onlyWriter(site) }))
      .filter(({ events }) => events.count > 0);
  const describe = (state: EventLoss["state"], losses: readonly Loss[], holders: EventLoss["mayHave"] = []) => {
    const { events, fromMs, toMs } = joinLosses(losses);
    return losses.length === 0 ? [] : [{ state, events: events.distinctCount, fromMs, toMs, writer, mayHave: holders }];
  };
  const off = offKeepers.map(({ lastContactMs: _, ...keeper }) => keeper);
  const atWriter = partsOf(known.atWriter);
  const isPresent = !isRetired && state === "present";
  const abandoned = [...partsOf(known.gone), ...(isRetired ? atWriter : [])];
  return [
    ...describe(off.length === 0 ? "lost" : "waiting", abandoned, off),
    ...describe("waiting", isPresent || isRetired ? [] : atWriter, [writer, ...off.filter((each) => each.id !== id)]),
    ...describe("repairing", [...partsOf(known.coming), ...(isPresent ? atWriter : [])]),
    ...describe("accepted", partsOf(known.accepted)),
  ];
}
