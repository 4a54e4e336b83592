/**
 * A NAT of the lab: a router with a public address on the lab's network and a separate network behind it. `Lab.addHost`
 * can place a new host behind a NAT. All hosts behind the router share the router's network links.
 *
 * The lab owns its NATs, and removes each router's namespace when the lab ends.
 */
import { randomInt } from "node:crypto";
import { MeshError } from "@meshwork/base";
import type { Abilities } from "./abilities.js";
import { run } from "./command.js";
import { type BridgePort, connectToBridge, type LabHost, setAddress } from "./host.js";
import { type Ledger, labPrefix } from "./ledger.js";
import { type NatKind, type NatSides, natRules, ROUTER_SETTINGS, zoneRules } from "./nat-rules.js";
import { MTU } from "./shape.js";

/** The maximum number of hosts behind a single NAT. */
const MAX_HOSTS = 200;
export const MAX_NATS = 200;
const DEVICE = "lan";

export class Nat {
  readonly name: string;
  readonly router: LabHost;
  #sides: NatSides;
  readonly #abilities: Abilities;
  #kind: NatKind;
  #places = 0;
  #zone = 0;

  static up(number: number, kind: NatKind, lab: LabParts): Nat {
    const nat = new Nat(number, kind, lab);
    nat.#bringUp(number, lab);
    return nat;
  }

  private constructor(number: number, kind: NatKind, { ledger, hub, abilities }: LabParts) {
    const namespace = `${labPrefix(ledger.state.id)}n${number}`;
    const publicAddress = `10.77.200.${number}`;
    this.name = `n${number}`;
    this.router = { name: this.name, namespace, address: publicAddress };
    this.#kind = kind;
    this.#abilities = abilities;
    this.#sides = {
      publicAddress,
      network: `10.78.${number}.0/24`,
      device: DEVICE,
      seed: randomInt(1, 2 ** 32),
      hubAddress: hub.address,
    };
  }

  get kind(): NatKind {
    return this.#kind;
  }

  /**
   * Changes the kind of NAT while nodes run. Established flows keep their public ports until they have been idle for
   * two minutes.
   */
  become(kind: NatKind): void {
    demandKind(this.#abilities, kind);
    run("ip", ["netns", "exec", this.router.namespace, "nft", "-f", "-"], natRules(kind, this.#sides));
    this.#kind = kind;
  }

  /** Forgets all flows, as a router does when it restarts. Each inside socket gets a new public port with its next packet. */
  forget(): void {
    this.#sides = { ...this.#sides, seed: randomInt(1, 2 ** 32) };
    this.#zone += 1;
    const rules = natRules(this.#kind, this.#sides) + zoneRules(this.#zone);
    run("ip", ["netns", "exec", this.router.namespace, "nft", "-f", "-"], rules);
  }

  /** Number of unsolicited packets that the router has dropped since its rules were last replaced. */
  get dropped(): number {
    const rules = run("ip", ["netns", "exec", this.router.namespace, "nft", "list", "chain", "ip", "nat", "input"]);
    return Number(/counter packets (\d+)/.exec(rules)?.[1] ?? Number.NaN);
  }

  /** Reserves an address and a bridge port for a new host behind this NAT. */
  place(): Place {
    this.#places += 1;
    if (this.#places > MAX_HOSTS) throw new MeshError("MESH_E_LAB_BUSY", `${this.name} has ${MAX_HOSTS} hosts already`);
    const { namespace } = this.router;
    return {
      socket: { namespace, bridge: DEVICE, port: `p${this.#places}` },
      address: this.#address(this.#places + 1),
      gateway: this.#address(1),
    };
  }

  #address(number: number): string {
    return this.#sides.network.replace("0/24", `${number}`);
  }

  #bringUp(number: number, { ledger, hub, abilities }: LabParts): void {
    demandKind(abilities, this.#kind);
    const { namespace, address } = this.router;
    ledger.add("namespaces", namespace);
    run("ip", ["netns", "add", namespace]);
    connectToBridge(namespace, { namespace: hub.namespace, bridge: "br0", port: `n${number}` });
    setAddress(namespace, `${address}/16`, hub.address);
    const steps = [
      `link add ${DEVICE} mtu ${MTU} type bridge`,
      `addr add ${this.#address(1)}/24 dev ${DEVICE}`,
      `link set ${DEVICE} up`,
    ];
    run("ip", ["-n", namespace, "-batch", "-"], `${steps.join("\n")}\n`);
    this.become(this.#kind);
    run("ip", ["netns", "exec", namespace, "sh", "-c", ROUTER_SETTINGS]);
  }
}

/** The parts of the lab that a NAT uses. */
export interface LabParts {
  readonly ledger: Ledger;
  readonly hub: { readonly namespace: string; readonly address: string };
  readonly abilities: Abilities;
}

export interface Place {
  readonly socket: BridgePort;
  readonly address: string;
  readonly gateway: string;
}

function demandKind(abilities: Abilities, kind: NatKind): void {
  const { ability, ok, detail } = abilities[`nat-${kind}`];
  if (!ok) throw new MeshError("MESH_E_LAB_UNABLE", `${ability}: ${detail}`);
}
