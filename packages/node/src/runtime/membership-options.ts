/**
 * Builds the options of each mesh's membership protocol. The node is a member of its own mesh, and an observer of the
 * other meshes.
 */
import { MeshError } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import type { MembershipOptions, RecordDescription } from "@meshwork/protocol";
import { VERSION } from "../api/version.js";
import type { Swarm } from "../config/meshes.js";
import { neighborRole } from "../mesh/gossip-driver.js";
import type { OwnLabels } from "../mesh/own-labels.js";
import { NODE_PROBLEMS } from "../problem-table.js";
import type { ProcessLoad } from "../stats/load-sampler.js";
import { totals } from "../stats/node-stats.js";
import type { NodeComponents } from "./node-components.js";
import type { NodeNetwork } from "./node-network.js";

/** The changing state that a node publishes in its record. `MeshMember` provides it. */
interface MemberState {
  readonly load: ProcessLoad | undefined;
  readonly network: Pick<NodeNetwork, "addresses" | "relayUrl">;
  neighbors(mesh: string): readonly string[];
}

export function membershipOptions(
  parts: NodeComponents,
  labels: OwnLabels,
  member: MemberState,
): (topic: Swarm) => MembershipOptions {
  const { name, identity, hello, options, hash, transport, verifier, admissions, problems } = parts;
  const own = {
    bootNonce: hello.bootNonce,
    generation: identity.generation,
    nextGeneration: (atLeast: number) => identity.nextGeneration(atLeast),
    describe: ownDescription(parts, labels, member),
    sign: (message: Uint8Array) => identity.sign(message),
    // Called if this node's membership record is too large to publish. The other members then keep its outdated record,
    // so warn the operator.
    unpublishable: (error: unknown) => {
      if (!(error instanceof MeshError)) throw error;
      problems.raise(
        NODE_PROBLEMS["record-too-large"],
        "",
        new MeshError(error.code, `${name}: ${error.detail}`, { cause: error }),
      );
    },
    onSigned: () => problems.clear(NODE_PROBLEMS["record-too-large"], ""),
  };
  return ({ mesh, role }) => {
    const admission = admissions.of(mesh);
    return {
      mesh,
      self: identity.id,
      role,
      hash,
      random: Math.random,
      lastHeardMs: (peerId) => transport.lastHeardMs(peerId),
      connectMs: (peerId) => transport.connectMs(peerId),
      roleOf: (peerId) => neighborRole(transport.peer(peerId), mesh),
      verify: verifier.verify,
      stalenessMs: options.stalenessMs,
      gossipIntervalMs: options.gossipIntervalMs,
      maxMembers: options.maxMembers,
      ...(admission === undefined ? {} : { admits: (record) => admission.admits(record) }),
      ...(role === "member" ? { own } : {}),
    };
  };
}

/**
 * Returns a function that builds the descriptive fields of this node's membership record, such as its type, addresses,
 * neighbours and load.
 */
function ownDescription(
  { options, transport, admissions }: NodeComponents,
  labels: OwnLabels,
  member: MemberState,
): () => RecordDescription {
  const startedAtMs = PROCESS_CLOCK.wallMs();
  const credential = admissions.passOf(options.mesh);
  const compacts = [...options.keep].flatMap(([name, { compact }]) => (compact ? name : []));
  return () => {
    const { sent, received } = totals(transport.counters);
    const { load } = member;
    const { addresses, relayUrl } = member.network;
    return {
      type: options.type,
      addresses,
      ...(relayUrl === undefined ? {} : { relayUrl }),
      version: VERSION,
      startedAtMs,
      neighbors: [...member.neighbors(options.mesh)],
      ...(load === undefined ? {} : { cpuUsedCores: load.cpuUsedCores, ramUsedBytes: load.rssBytes }),
      cpuBudgetCores: options.cpuBudgetCores,
      ramBudgetBytes: Math.round(options.ramBudgetBytes),
      framesSent: sent,
      framesReceived: received,
      ...(credential === undefined ? {} : { credential }),
      ...labels.current,
      readsIncrements: true,
      readsExcerpts: true,
      ...((labels.current.keeps?.length ?? 0) > 0 && { tellsTime: true }),
      ...(compacts.length > 0 && { compacts }),
      ...((labels.current.keeps?.length ?? 0) > 0 && { holdsDelays: true }),
      ...(credential !== undefined && (labels.current.keeps?.length ?? 0) > 0 && { takesLeaves: true }),
      ...(options.archive !== undefined && { hasArchive: true }),
      // A node can admit guests only if its mesh has an authority, because only such a mesh can be linked to other
      // meshes.
      ...(admissions.of(options.mesh) !== undefined && { admitsGuests: true }),
      ...(relayUrl !== undefined && options.network.relay !== undefined && { servesRelay: true }),
    };
  };
}
