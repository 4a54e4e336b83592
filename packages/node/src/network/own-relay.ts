/**
 * Starts this node's relay if the option `relay` is set. This file decides which peers may use the relay, under which
 * URL the relay is published, and at which local URL this node reaches it.
 */
import { isHostName, MeshError } from "@meshwork/base";
import { relayUrl } from "@meshwork/protocol";
import { splitAddress } from "../addresses/host-lookup.js";
import type { MeshAdmissions } from "../admission/mesh-admissions.js";
import { staysOnMachine } from "../config/discovery-settings.js";
import { isLocalNode } from "../config/network-options.js";
import type { ResolvedOptions } from "../config/options.js";
import type { RelayStanding } from "../relay/relay-clients.js";

export type OwnRelay = NonNullable<Awaited<ReturnType<typeof startOwnRelay>>>;

/**
 * Starts the relay. Resolves with undefined if the option `relay` is not set. Rejects with MESH_E_PORT_TAKEN or
 * MESH_E_BIND.
 *
 * `isKnown` returns whether an id belongs to a live member, a connected observer, or a guest that has connected to this
 * node before. The first of `addresses` is the address in this node's seed.
 */
export async function startOwnRelay(
  { mesh, network }: ResolvedOptions,
  admissions: MeshAdmissions,
  isKnown: (id: string) => boolean,
  addresses: () => readonly string[],
) {
  if (network.relay === undefined) return undefined;
  const { host, port } = splitAddress(network.relay);
  // The relay is imported lazily, because nodes without one need no HTTP server.
  const { startRelay } = await import("../relay/relay-server.js");
  // Only this node's own mesh decides whether a peer may use the relay. A peer that is revoked there must be refused,
  // even if it still belongs to a mesh that this node observes.
  const standingOf = (id: string): RelayStanding => {
    const admission = admissions.of(mesh);
    if (admission?.isRevoked(id) === true) return "refused";
    if (admission?.mode !== "closed") return "member";
    if (admission.charter?.issuers.some((issuer) => issuer.id === id) === true) return "issuer";
    return isKnown(id) ? "member" : "stranger";
  };
  const relay = await startRelay({ host, port: Number(port), standingOf });
  const isEverywhere = host === "0.0.0.0" || host === "::";
  const local = `http://${isEverywhere ? "127.0.0.1" : bracketed(host)}:${relay.port}/`;
  /** Maps the relay's published URL to the local URL that this node uses itself. */
  const urls = (): ReadonlyMap<string, string> => {
    const published = isEverywhere ? splitAddress(addresses()[0] ?? "").host : host;
    const url =
      network.relayUrl ?? (published === "" ? undefined : relayUrl(`http://${bracketed(published)}:${relay.port}`));
    return new Map(url === undefined ? [] : [[url, local]]);
  };
  return { relay, urls };
}

/**
 * Throws if a node of an open mesh would use relays, or would announce itself to other machines through discovery. A
 * relay makes a node reachable for everybody who knows its id, and discovery tells strangers that the node exists.
 */
export function checkClosed({ network, mesh, bind }: ResolvedOptions, admissions: MeshAdmissions): void {
  const usesRelays = network.relay !== undefined || (network.relays?.length ?? 0) > 0;
  const publishes = network.discovery.some((setting) => !staysOnMachine(setting, isLocalNode(bind)));
  if ((!usesRelays && !publishes) || network.allowOpen || admissions.of(mesh) !== undefined) return;
  const what = usesRelays ? "relays" : "discovery";
  const detail = `${mesh} has no authority, so ${what} would let everybody in; set MESH_ALLOW_OPEN=1 if you want that`;
  throw new MeshError("MESH_E_OPEN_MESH", detail);
}

const bracketed = (host: string) => (host.includes(":") && !isHostName(host) ? `[${host}]` : host);
