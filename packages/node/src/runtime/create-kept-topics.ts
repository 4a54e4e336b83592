/** Connects a node's kept topics to its directory, streams and requests. */
import { MeshError, parseTopicKey, TOPIC_OPERATIONS } from "@meshwork/protocol";
import type { Network } from "@meshwork/replicator";
import { refusalIn } from "@meshwork/replicator";
import { ATTR, SPAN } from "@meshwork/telemetry";
import { SpanKind } from "@opentelemetry/api";
import type { Handler } from "../api/types.js";
import { isAloneIn } from "../directory/directories.js";
import { channelOf } from "../kept-topics/channels.js";
import { KeptTopics } from "../kept-topics/kept-topics.js";
import { TopicRealms } from "../kept-topics/topic-realms.js";
import { log } from "../logging/log.js";
import { peerWarnings } from "../logging/peer-warnings.js";
import { warn, warnOnce } from "../logging/warn.js";
import type { OwnLabels } from "../mesh/own-labels.js";
import type { Handlers } from "../messages/handlers.js";
import type { ByteStreams } from "../streams/byte-streams.js";
import type { RemoteMeshes } from "../targets/remote-meshes.js";
import type { Finder, Requests } from "../targets/requests.js";
import { observeTopics } from "../telemetry/topic-metrics.js";
import { textOf } from "../values/user-values.js";
import type { MeshMember } from "./mesh-member.js";
import type { NodeParts } from "./node-parts.js";

const OPENING_MS = 5_000;

export interface KeptTopicsAccess {
  readonly streams: ByteStreams;
  readonly handlers: Handlers<Handler>;
  readonly finder: Finder;
  readonly requests: Requests;
  readonly remote: RemoteMeshes;
}

export function createKeptTopics(
  { options, identity, transport, telemetry, verifier, name, admissions, topics: meshes }: NodeParts,
  member: MeshMember,
  labels: OwnLabels,
  { streams, handlers, finder, requests, remote }: KeptTopicsAccess,
): KeptTopics {
  const { directories } = member;
  const realms = new TopicRealms({
    self: identity.id,
    type: options.type,
    admissions,
    directories,
    transport,
    meshes: meshes.map(({ mesh }) => mesh),
  });
  const topics = new KeptTopics({
    self: identity.id,
    mesh: options.mesh,
    type: options.type,
    keeperTypes: options.keeperTypes,
    dataDir: options.dataDir,
    keep: options.keep,
    directories,
    realms,
    findKeepers: (mesh, topic) => remote.find(mesh, { keeps: topic }),
    knows: (mesh) => member.knows(mesh),
    sign: (message) => identity.sign(message),
    verify: verifier.verify,
    onUnproven: (topic, keeper, id, lacks) => {
      const of = lacks === "right" ? "and its type is none of the writers" : `and no ${lacks} of that node`;
      const why = `${keeper.name} has events of ${topic} by ${id} ${of}; they are left out`;
      peerWarnings.warnOnce("unproven events", `${name} ${topic} ${id}`, new MeshError("MESH_E_NOT_ADMITTED", why));
    },
    traceHeaders: () => ({ ...telemetry.inject() }),
    onTraced: ({ topic, headers, body, from }) => {
      const attributes = {
        [ATTR.operation]: topic,
        [ATTR.bytes]: body.length,
        [ATTR.outcome]: "ok",
        ...(from.name && { [ATTR.peerName]: from.name }),
      };
      const parent = telemetry.extract(headers);
      const span = telemetry.startSpan(SPAN.messageReceived, { kind: SpanKind.CONSUMER, attributes }, parent);
      return () => span.end();
    },
    network: networkOf({ finder, streams, requests }),
    onFalseKeeper: (topic, keeper) => {
      const why = `${keeper} says that it keeps ${topic}, which it may not read, so other nodes give it their events; remove it, or name the types of your keepers to all nodes (MESH_KEEPER_TYPES)`;
      peerWarnings.warnOnce("false keeper", `${name} ${topic} ${keeper}`, new MeshError("MESH_E_NOT_ADMITTED", why));
    },
    onFailed: (topic, keeper, error) => {
      const refusal = refusalIn(error);
      if (refusal !== undefined) warnOnce(`refused ${name} ${topic}`, refusal);
      log(
        "info",
        name,
        () => `copying events of ${topic} with ${keeper.name} failed and begins again: ${textOf(error)}`,
      );
    },
    onCopied: (key, id) => {
      const writer = directories.byId(id)?.name ?? id;
      const why = `${writer}: its machine was copied or set back while it ran, and events of ${key} since then may be lost`;
      peerWarnings.warnOnce("copied machine", `${name} ${key} ${id}`, new MeshError("MESH_E_DUPLICATE_IDENTITY", why));
    },
    onNotPassedOn: (topic, keeper, reason) => {
      const why = `${keeper} may lack events of ${topic} that this node has: ${reason}; they stay in ${options.dataDir}`;
      warnOnce(`copies ${name} ${topic}`, new MeshError("MESH_E_TIMEOUT", why));
    },
    onUnsent: (topic, events) => {
      if (events === 0) return;
      const what = events === 1 ? "1 event" : `${events} events`;
      const why = `no running keeper has ${what} of ${topic} by this node yet; a node that starts again with ${options.dataDir} gives them`;
      warnOnce(`unsent ${name} ${topic}`, new MeshError("MESH_E_NO_CANDIDATE", why));
    },
    onNoKeeper: (key) => {
      const { mesh, name: topic } = parseTopicKey(key);
      const why = isAloneIn(directories, mesh)
        ? `this node has reached no other node of ${mesh}, so it cannot read ${topic}; check its seeds`
        : realms.isRemote(key)
          ? `${mesh} has no node that keeps ${topic} for ${options.mesh}; its operator can start one of an offered type with { keep: ["@${options.mesh}/*"] }`
          : `no node keeps the topic ${topic}, so nobody can read it; start one with { keep: ["${topic}"] }`;
      warnOnce(`keeper ${name} ${key}`, new MeshError("MESH_E_NO_CANDIDATE", why));
    },
    onTenantFull: (realm, error) => peerWarnings.warnOnce("full share", `${name} ${realm}`, error),
    onShortHistory: (key, mainWriter) => {
      const why = `${key}: new events fill the limit of bytes within a day, and push out all earlier ones; most are by ${mainWriter}`;
      peerWarnings.warnOnce("short history", `${name} ${key}`, new MeshError("MESH_E_OVERLOADED", why));
    },
    onSpace: (hasSpace) => labels.set({ servesGroups: hasSpace }),
    onBroken: (error) => warnOnce(`topics ${name} ${error.code}`, error),
    onDamage: (topic, file) =>
      warn(
        new MeshError(
          "MESH_E_DATA_DIR",
          `${file} is damaged; the node gets lost events of ${topic} from others if they have them`,
        ),
      ),
  });
  streams.handlers.register(TOPIC_OPERATIONS.give, topics.give);
  streams.handlers.register(TOPIC_OPERATIONS.read, topics.serve);
  handlers.register(TOPIC_OPERATIONS.compare, topics.compare);
  handlers.register(TOPIC_OPERATIONS.starts, topics.incarnations);
  handlers.register(TOPIC_OPERATIONS.append, topics.appendFor);
  handlers.register(TOPIC_OPERATIONS.status, topics.status);
  handlers.register(TOPIC_OPERATIONS.figures, topics.answerFigures);
  handlers.register(TOPIC_OPERATIONS.activity, topics.answerActivity);
  handlers.register(TOPIC_OPERATIONS.pass, topics.answerPass);
  observeTopics(telemetry, () => topics.figures());
  if (options.keep.size > 0) labels.set({ keeps: [...options.keep.keys()], servesGroups: true });
  return topics;
}

/** How topics reach other nodes. */
export function networkOf({
  finder,
  streams,
  requests,
}: Pick<KeptTopicsAccess, "finder" | "streams" | "requests">): Network {
  return {
    open: async (id, operation, body) => {
      const limits = { signal: undefined, timeoutMs: OPENING_MS };
      const entry = await finder.find(id, { operation, ...limits });
      const stream = await streams.open(entry, operation, { body, isEndless: true, ...limits });
      // The user of the stream notices it. An error without a listener would end the process.
      return channelOf(stream.on("error", () => {}));
    },
    request: async (id, operation, body) => (await requests.request(id, operation, body)).body,
  };
}
