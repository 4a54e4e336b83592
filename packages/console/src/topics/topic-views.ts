/** Builds one view of each kept topic from the answers of all nodes that store events of it. */
import { createHash } from "node:crypto";
import {
  type ArchiveFigures,
  failedTopicOf,
  MAX_FIGURES,
  newestGroups,
  readerName,
  reportedKind,
  standstillMs,
  type TopicFigures,
} from "@meshwork/protocol";
import type { TopicView } from "../schemas/api-types.js";
import { outletsOf, termsOf } from "./topic-terms.js";

/**
 * The share of events that a keeper may lack and still count as caught up, because the newest events are in transit.
 */
const MAY_LACK = 0.01;

export interface TopicsOfNode {
  readonly id: string;
  readonly name: string;
  readonly mesh: string;
  readonly topics: readonly TopicFigures[];
}

interface Said {
  readonly node: TopicsOfNode;
  readonly said: TopicFigures;
}

/** `nameOf` returns the name of the node with the given id or id prefix. */
export function topicViews(
  answers: readonly TopicsOfNode[],
  nameOf: (id: string) => string | undefined,
): readonly TopicView[] {
  const byKey = new Map<string, Said[]>();
  for (const node of answers)
    for (const said of node.topics) {
      const key = `${node.mesh}/${said.topic}`;
      byKey.set(key, [...(byKey.get(key) ?? []), { node, said }]);
    }
  const named = (id: string) => nameOf(id) ?? id;
  const views = [...byKey.values()].map((all): TopicView => {
    const keepers = all.filter(({ said }) => said.keeps);
    const writers = all.filter(({ said }) => said.waiting > 0);
    // If the topic has no live keeper, there are two estimates of its number of events. One is the total number of
    // unconfirmed events at the writers. The other is the largest count on any single node, such as a former keeper.
    // Both may count the same events, so use the larger estimate instead of their sum.
    const [counted, alone] = keepers.length > 0 ? [keepers, []] : [all, writers];
    const waitingEvents = alone.reduce((sum, { said }) => sum + said.waiting, 0);
    const events = Math.max(waitingEvents, ...counted.map(({ said }) => said.events));
    const [{ mesh }, { topic }] = [all[0]!.node, all[0]!.said];
    return {
      mesh,
      topic,
      kind: reportedKind(topic, (name) => byKey.get(`${mesh}/${name}`)?.map(({ said }) => said) ?? []),
      events,
      eventsPerMinute: rateOf(keepers, events),
      writers: Math.max(alone.length, ...counted.map(({ said }) => said.writers)),
      ...(keepers.some(({ said }) => said.compacts) && { compacts: true }),
      keepers: keepers.map(({ node, said }) => ({
        name: node.name,
        bytes: said.bytes,
        maxBytes: said.maxBytes ?? null,
        ...termsOf(said),
        damagedFiles: said.damagedFiles,
        lacks: Math.max(events - said.events, said.missing ?? 0),
        ...(said.missing && { missing: said.missing }),
        ...(said.archive && { archive: archiveOf(said.archive) }),
      })),
      waiting: writers.map(({ node: { name }, said: { waiting, waitingMs = 0 } }) => {
        return { name, events: waiting, forMs: Math.round(waitingMs) };
      }),
      readers: readersOf(keepers, named),
      groups: groupsOf(keepers),
      ...outletsOf(keepers.map(({ said }) => said)),
      ...(keepers.some(({ said }) => isCut(said.groups) || isCut(said.outlets)) && { areGroupsCut: true }),
      clients: all
        .flatMap(({ node, said: { clients = [] } }) => clients.map((client) => ({ ...client, node: node.name })))
        .sort((one, other) => one.idleMs - other.idleMs),
      mqtt: mqttOf(all),
      ...kafkaOf(all),
      forks: [...new Set(keepers.flatMap(({ said }) => said.forks))].map(named).sort(),
    };
  });
  return views.sort((one, other) => one.mesh.localeCompare(other.mesh) || one.topic.localeCompare(other.topic));
}

const isCut = (groups: TopicFigures["groups"] = []): boolean => groups.length >= MAX_FIGURES.groups;

function archiveOf({
  url,
  objects,
  bytes,
  waiting,
  damagedObjects,
  error,
}: ArchiveFigures): NonNullable<TopicView["keepers"][number]["archive"]> {
  return { url, objects, bytes, waiting, damagedObjects, error: error ?? null };
}

/**
 * Merges the readers of all keepers. A reader can switch keepers, so its figures come from its current keeper, or else
 * from the keeper that it left last.
 */
function readersOf(keepers: readonly Said[], named: (id: string) => string): TopicView["readers"] {
  const readers = new Map<string, TopicView["readers"][number]>();
  for (const { node, said } of keepers)
    for (const { id, name = named(id), client, behind, behindMs, awayMs, isConstant = true, isLate } of said.readers) {
      const known = readers.get(id);
      const [away, knownAway] = [awayMs ?? 0, known?.awayMs ?? 0];
      if (known !== undefined && (away > knownAway || (away === knownAway && behind >= known.behind))) continue;
      const figures = { behind, behindMs: behindMs ?? null, awayMs: awayMs ?? null, isConstant, isLate };
      readers.set(id, {
        name: readerName({ id, name, client }),
        client: client === undefined ? null : { name: client, node: name },
        keeper: node.name,
        ...figures,
      });
    }
  return [...readers.values()].sort((one, other) => other.behind - one.behind || one.name.localeCompare(other.name));
}

function groupsOf(keepers: readonly Said[]): TopicView["groups"] {
  // A keeper of an earlier version takes a Kafka group for a named reader. Other keepers list the group among the
  // readers, with the hash of that reader's name as its id.
  const readerIds = new Set(keepers.flatMap(({ said }) => said.readers.map(({ id }) => id)));
  // A keeper of an earlier version takes a sink for a named reader too.
  const outlets = new Set(keepers.flatMap(({ said }) => said.outlets?.map(({ name }) => name) ?? []));
  return newestGroups(keepers.map(({ said }) => said.groups ?? []))
    .filter(({ name, failed }) => failed > 0 || !outlets.has(name))
    .filter(({ name }) => !readerIds.has(createHash("sha256").update(name).digest("hex")))
    .sort((one, other) => other.waiting - one.waiting || one.name.localeCompare(other.name))
    .map((group) => {
      const { name, kind, done, running, waiting, failed, members, oldestMs, idleMs } = group;
      return {
        name,
        kind,
        done,
        running,
        waiting,
        ...(group.delayed && { delayed: group.delayed }),
        failed,
        failedTopic: failed > 0 ? failedTopicOf(keepers[0]!.said.topic, name) : null,
        programs: members,
        oldestMs: oldestMs === undefined ? null : Math.round(oldestMs),
        idleMs: Math.round(idleMs),
        standstillMs: Math.round(standstillMs(group)),
      };
    });
}

function kafkaOf(all: readonly Said[]): Pick<TopicView, "kafka"> {
  const kafka = all.flatMap(({ node, said: { kafka = [] } }) =>
    kafka.map(({ id, user = null, address, produced, behind = null, idleMs }) => {
      return { id, user, address, node: node.name, produced, behind, idleMs };
    }),
  );
  return kafka.length === 0 ? {} : { kafka: kafka.sort((one, other) => one.idleMs - other.idleMs) };
}

function mqttOf(all: readonly Said[]): TopicView["mqtt"] {
  const hubs = all.flatMap(({ node, said: { mqtt } }) => (mqtt === undefined ? [] : [{ node: node.name, ...mqtt }]));
  if (hubs.length === 0) return null;
  return {
    connected: hubs.reduce((sum, { connected }) => sum + connected, 0),
    away: hubs.reduce((sum, { away }) => sum + away, 0),
    clients: hubs.flatMap(({ node, clients }) =>
      clients.map(({ user, address, connectedMs, awayMs, leftMs, topic, idleMs, ...figures }) => ({
        ...figures,
        node,
        user: user ?? null,
        address: address ?? null,
        connectedMs: connectedMs ?? null,
        awayMs: awayMs ?? null,
        leftMs: leftMs ?? null,
        topic: topic ?? null,
        idleMs: idleMs ?? null,
      })),
    ),
  };
}

/**
 * Returns the topic's events per minute, according to the keepers that have caught up. A keeper that is still catching
 * up reports too high a rate, because its rate includes the old events that it copies.
 */
function rateOf(keepers: readonly Said[], events: number): number | null {
  const complete = keepers.filter(({ said }) => said.events >= (1 - MAY_LACK) * events);
  const rates = complete.flatMap(({ said: { eventsPerMinute } }) => eventsPerMinute ?? []);
  return rates.length === 0 ? null : Math.min(...rates);
}
