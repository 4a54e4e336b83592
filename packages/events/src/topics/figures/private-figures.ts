/**
 * Removes from a topic's statistics what only its readers may see: keys, MQTT topic names and addresses. Numbers and the
 * names of nodes, clients and consumers stay, because every member may see them, and alerts depend on them.
 */
import { createHash } from "node:crypto";
import type { GroupFigures, StoredHistory, TopicFigures, TopicStatus } from "@meshwork/protocol";
import type { Peer } from "../../host.js";
import type { Topics } from "../topics.js";
import { NO_ARCHIVE } from "./topic-figures.js";

const HIDDEN = "hidden";
const HIDDEN_ERROR = "only readers of the topic and operators see the reason";
const DIGEST_CHARS = 8;

/** An operator that is not a reader sees only the addresses of archives and sinks, which it has to repair. */
type Viewer = "reader" | "operator" | "other";
type Figures = Partial<
  Pick<TopicFigures & TopicStatus, "groups" | "outlets" | "failingSinks" | "mqtt" | "kafka" | "archive">
>;

function viewerOf({ host, rights }: Topics, key: string, from: Peer): Viewer {
  if (from.guest !== undefined) return "other";
  if (from.id === host.self.id || rights.refusalOf(key, from, "readers") === undefined) return "reader";
  return host.access.isOperator(host.self.mesh, from.id) ? "operator" : "other";
}

/** Returns the figures or the status of the topic `key` as the peer may see them. */
export function figuresFor<T extends TopicFigures | TopicStatus>(topics: Topics, key: string, from: Peer, all: T): T {
  const viewer = viewerOf(topics, key, from);
  if (viewer === "reader") return all;
  const { groups, outlets, failingSinks, mqtt, kafka, archive }: Figures = all;
  const hidden: Figures = {
    ...(groups && { groups: groups.map((group) => groupFor(viewer, group)) }),
    ...(outlets && { outlets: outlets.map((group) => groupFor(viewer, group)) }),
    ...(failingSinks && { failingSinks: failingSinks.map((sink) => sinkFor(viewer, sink)) }),
    ...(mqtt && { mqtt: { ...mqtt, clients: mqtt.clients.map(({ topic, address, ...client }) => client) } }),
    ...(kafka && { kafka: kafka.map((client) => ({ ...client, address: HIDDEN })) }),
    ...(archive && viewer === "other" && { archive: hiddenArchive(archive) }),
  };
  return { ...all, ...hidden };
}

/** Like `figuresFor`, for the history that `mesh rules` asks for. */
export function historyFor(topics: Topics, key: string, from: Peer, history: StoredHistory): StoredHistory {
  const { archive } = history;
  const isHidden = archive !== undefined && viewerOf(topics, key, from) === "other";
  return isHidden ? { ...history, archive: { ...archive, url: digestOf(archive.url) } } : history;
}

function groupFor(viewer: Viewer, { filter, ...group }: GroupFigures): GroupFigures {
  const { sink } = group;
  return sink ? { ...group, sink: sinkFor(viewer, sink) } : group;
}

const sinkFor = <T extends { readonly target: string }>(viewer: Viewer, sink: T): T =>
  viewer === "other" ? { ...sink, target: digestOf(sink.target) } : sink;

/** An error's message is hidden too, because it usually names the server or the directory. */
const hiddenArchive = (archive: NonNullable<Figures["archive"]>) => ({
  ...archive,
  url: archive.url === NO_ARCHIVE.url ? archive.url : digestOf(archive.url),
  ...(archive.error !== undefined && { error: HIDDEN_ERROR }),
});

/** Equal addresses get equal digests, so a console still notices keepers that do not share one archive. */
const digestOf = (address: string): string =>
  `${HIDDEN}-${createHash("sha256").update(address).digest("hex").slice(0, DIGEST_CHARS)}`;
