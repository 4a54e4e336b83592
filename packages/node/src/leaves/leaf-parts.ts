/** Defines the dependencies that a node passes to the code for leaves and homes. */

import type { Problems } from "@meshwork/base";
import type { Transport } from "@meshwork/transport";
import type { MeshAdmissions } from "../admission/mesh-admissions.js";
import type { RequestOptions } from "../api/types.js";
import type { Swarm } from "../config/meshes.js";
import type { ResolvedOptions } from "../config/options.js";
import type { Directories } from "../directory/directories.js";
import type { Identity } from "../identity/identity.js";
import type { Verifier } from "../identity/verifier.js";
import type { OwnLabels } from "../mesh/own-labels.js";
import type { PeerLiveness } from "../mesh/peer-liveness.js";
import type { Calls } from "../messages/calls.js";
import { outsideTraces } from "../telemetry/outside-traces.js";

/** A leaf and its home wait this long for each other's answers. */
export const ANSWER_MS = 15_000;

export interface LeafParts {
  readonly name: string;
  readonly problems: Problems;
  readonly options: ResolvedOptions;
  readonly identity: Identity;
  readonly verifier: Verifier;
  readonly transport: Transport;
  readonly liveness: PeerLiveness;
  readonly admissions: MeshAdmissions;
  readonly swarms: readonly Swarm[];
  readonly directories: Directories;
  readonly labels: OwnLabels;
  readonly calls: Calls;
  readonly answersAt: (id: string, address: string) => Promise<boolean>;
}

/** Sends a request to a node that is connected, or whose addresses the transport knows. Resolves with the reply's body. */
export async function ask(
  { calls, transport }: LeafParts,
  id: string,
  operation: string,
  body?: unknown,
  limits: RequestOptions = {},
): Promise<Uint8Array> {
  const callee = { id, name: transport.peer(id)?.hello?.name ?? id };
  return (await outsideTraces(() => calls.request(() => callee, operation, body, { timeoutMs: ANSWER_MS, ...limits })))
    .body;
}
