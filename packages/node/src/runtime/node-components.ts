/** The components that `boot.ts` creates, and from which `NodeRuntime` builds a running node. */

import type { Problems } from "@meshwork/base";
import type { OpenedBucket } from "@meshwork/buckets";
import type { MeshClock } from "@meshwork/events";
import type { Hello } from "@meshwork/protocol";
import type { Telemetry } from "@meshwork/telemetry";
import type { Transport } from "@meshwork/transport";
import type { MeshAdmissions } from "../admission/mesh-admissions.js";
import type { Hash, Swarm } from "../config/meshes.js";
import type { ResolvedOptions } from "../config/options.js";
import type { NodeDiscovery } from "../discovery/node-discovery.js";
import type { Identity } from "../identity/identity.js";
import type { StoredMesh } from "../identity/stored-membership.js";
import type { Verifier } from "../identity/verifier.js";
import type { PeerLiveness } from "../mesh/peer-liveness.js";
import type { TelemetrySpool } from "../telemetry/telemetry-spool.js";

export interface NodeComponents {
  readonly options: ResolvedOptions;
  readonly identity: Identity;
  readonly name: string;
  readonly problems: Problems;
  readonly time: MeshClock;
  readonly transport: Transport;
  readonly liveness: PeerLiveness;
  readonly telemetry: Telemetry;
  readonly spool: TelemetrySpool;
  /** The meshes that the node takes part in, starting with its own mesh. */
  readonly swarms: readonly Swarm[];
  readonly hello: Hello;
  readonly verifier: Verifier;
  /** The stored authority, pass and charter of each of the node's meshes that has an authority. */
  readonly followed: ReadonlyMap<string, StoredMesh>;
  readonly admissions: MeshAdmissions;
  readonly discovery: NodeDiscovery;
  /** The archive's bucket. It is set only if the node keeps topics and has an archive. */
  readonly bucket: OpenedBucket | undefined;
  readonly hash: Hash;
  readonly answersAt: (id: string, address: string) => Promise<boolean>;
  readonly print: ((text: string) => void) | undefined;
}
