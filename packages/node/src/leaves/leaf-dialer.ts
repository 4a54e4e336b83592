/**
 * Connects a leaf to a member. The member's relay is used only if a direct UDP connection fails, because a relay
 * multiplies an idle leaf's traffic. Once iroh knows a relay for a connection, it stays connected to that relay as long
 * as the connection lasts.
 *
 * `Leaf` owns this object, which stores the addresses of the leaf's seeds, and one entry for each running dial.
 */
import { MeshError, setNewest } from "@meshwork/base";
import { isRelayUrl, type Seed } from "@meshwork/protocol";
import { CloseCode } from "@meshwork/transport";
import type { AskIssuer } from "../admission/redeem-client.js";
import { SeedAddresses } from "../mesh/seed-addresses.js";
import { pingRelay } from "../network/web-request.js";
import type { LeafParts } from "./leaf-parts.js";

const RELAY_ANSWERS_MS = 5_000;
/**
 * If a dial through a relay has failed, the leaf waits at least this long before it dials the same member again. iroh
 * remembers the relay for a minute after the attempt. If the leaf dialled during that minute, iroh would stay connected
 * to the relay even if the new connection were direct.
 */
const RELAY_REMEMBERED_MS = 130_000;
const MAX_SEEDS = 64;
const FOR_CALLS = { forCalls: true };

export interface Reachable {
  readonly id: string;
  readonly addresses: readonly string[];
  readonly relayUrl?: string | undefined;
}

export class LeafDialer {
  readonly #parts: LeafParts;
  readonly #onFailed: (id: string, leastPauseMs: number) => void;
  readonly #seeds: SeedAddresses;
  readonly #relaysOfSeeds = new Map<string, string>();
  readonly #dials = new Map<string, Promise<void>>();
  #isStopped = false;

  constructor(parts: LeafParts, onFailed: (id: string, leastPauseMs: number) => void) {
    this.#parts = parts;
    this.#onFailed = onFailed;
    this.#seeds = new SeedAddresses(parts.transport, parts.answersAt);
  }

  addSeed({ id, address, relay }: Seed): void {
    this.#seeds.add({ id, address });
    if (relay !== undefined) setNewest(this.#relaysOfSeeds, id, relay, MAX_SEEDS);
  }

  /** Resolves when the leaf is connected to `node`, and `node` has proved that it belongs to the mesh. */
  async connect(node: Reachable): Promise<void> {
    const { transport, swarms, options } = this.#parts;
    const { id } = node;
    if (!transport.isConnected(id)) {
      const dial = this.#dials.get(id) ?? this.#dial(node).finally(() => this.#dials.delete(id));
      this.#dials.set(id, dial);
      await dial;
    }
    if (transport.mayUse(id, swarms[0]!.topic)) return;
    transport.disconnect(id, CloseCode.meshMismatch);
    this.#onFailed(id, 0);
    throw new MeshError("MESH_E_REFUSED", `${id} has no valid pass for ${options.mesh}`);
  }

  async #dial({ id, addresses, relayUrl = this.#relaysOfSeeds.get(id) }: Reachable): Promise<void> {
    const { transport } = this.#parts;
    let leastPauseMs = 0;
    try {
      transport.learnAddresses(id, addresses);
      await this.#seeds.connect(id, FOR_CALLS).catch(async (error: MeshError) => {
        if (error.code !== "MESH_E_UNREACHABLE" || relayUrl === undefined || !(await this.#answers(relayUrl)))
          throw error;
        leastPauseMs = RELAY_REMEMBERED_MS;
        transport.learnAddresses(id, [relayUrl]);
        await transport.connect(id, FOR_CALLS);
      });
    } catch (error) {
      this.#onFailed(id, leastPauseMs);
      throw error;
    } finally {
      transport.forgetAddresses(id);
    }
  }

  async #answers(relayUrl: string): Promise<boolean> {
    const { options, transport } = this.#parts;
    if (this.#isStopped || transport.network === undefined || !isRelayUrl(relayUrl)) return false;
    return pingRelay(relayUrl, RELAY_ANSWERS_MS, options.network.relayCertificates).then(
      () => true,
      () => false,
    );
  }

  stop(): void {
    this.#isStopped = true;
    this.#seeds.stop();
  }
}

/**
 * Wraps `ask` so that a ticket's issuer is dialled at its direct addresses first, and through a relay only if that
 * fails. The issuer often becomes the leaf's home, and a relay would add traffic to that connection.
 */
export const directFirst =
  (ask: AskIssuer): AskIssuer =>
  (id, addresses, request, timeoutMs) =>
    ask(
      id,
      addresses.filter((address) => !isRelayUrl(address)),
      request,
      timeoutMs,
    ).catch((error) => (addresses.some(isRelayUrl) ? ask(id, addresses, request, timeoutMs) : Promise.reject(error)));
