/**
 * The lab simulates separate hosts on one Linux machine. Each host is a network namespace. A bridge connects the hosts.
 * The bridge has its own namespace (`hub` in the code), so the machine's own network is not touched. Network links can
 * be cut or slowed down while nodes run.
 *
 * Each resource is recorded in a file before it is created (see `Ledger`). The method `down` removes the lab. If the
 * process that created the lab dies, the lab's processes die with it (pdeathsig). `mesh lab down`, or the start of
 * another lab, then removes the namespaces, mounts and other resources.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MeshError } from "@meshwork/base";
import { type Abilities, detectAbilities } from "./abilities.js";
import { run } from "./command.js";
import { DelayTunnel } from "./delay-tunnel.js";
import { connectToBridge, type LabHost, setAddress } from "./host.js";
import { HUB_RULES } from "./hub-rules.js";
import { Ledger, labPrefix } from "./ledger.js";
import { Links } from "./links.js";
import { MAX_NATS, Nat, type Place } from "./nat.js";
import { NAT_KINDS, type NatKind } from "./nat-rules.js";
import { removeLab, removeLeftOvers } from "./remove-lab.js";
import { MTU } from "./shape.js";

const HUB_ADDRESS = "10.77.255.254";
const MAX_HOSTS = 4_000;
const HOSTS_PER_BYTE = 200;

export interface LabOptions {
  readonly hosts?: number;
  /** The NATs and the hosts behind each, as indices into `lab.hosts`. */
  readonly nats?: readonly { readonly kind: NatKind; readonly hosts: readonly number[] }[];
  /** If false, the lab outlives this process and stays until someone removes it. Default true. */
  readonly owned?: boolean;
  readonly abilities?: Abilities;
}

export class Lab {
  readonly id: string;
  readonly abilities: Abilities;
  readonly links: Links;
  readonly ledger: Ledger;
  /** Directory for the lab's files; removed with the lab. */
  readonly directory: string;
  readonly hub: { readonly namespace: string; readonly address: string };
  readonly #hosts: LabHost[] = [];
  readonly #nats: Nat[] = [];
  #moves = 0;
  #down: Promise<string[]> | undefined;

  /**
   * Removes the leftovers of crashed labs, and then starts a new lab. Throws MESH_E_LAB_UNABLE if the machine cannot
   * run a lab.
   */
  static async up(options: LabOptions = {}): Promise<Lab> {
    const abilities = options.abilities ?? detectAbilities();
    const nats = natsOf(options);
    const missing = [abilities.namespaces, abilities.cuts].find(({ ok }) => !ok);
    if (missing !== undefined) throw new MeshError("MESH_E_LAB_UNABLE", `${missing.ability}: ${missing.detail}`);
    await removeLeftOvers();
    const lab = new Lab(abilities, options.owned ?? true);
    try {
      lab.#bringUpHub();
      const natOf = new Map(nats.flatMap(({ kind, hosts }) => pairsWith(hosts, lab.addNat(kind))));
      for (let i = 0; i < (options.hosts ?? 0); i++) lab.addHost(natOf.get(i));
      return lab;
    } catch (error) {
      await lab.down();
      throw error;
    }
  }

  private constructor(abilities: Abilities, owned: boolean) {
    this.id = randomBytes(2).toString("hex");
    this.abilities = abilities;
    this.ledger = new Ledger(this.id, owned);
    this.hub = { namespace: `${labPrefix(this.id)}hub`, address: HUB_ADDRESS };
    this.directory = join(tmpdir(), labPrefix(this.id));
    this.links = new Links(
      this.hub.namespace,
      abilities,
      new DelayTunnel(this.hub, (pid) => this.ledger.addProcess(pid)),
    );
  }

  get hosts(): readonly LabHost[] {
    return this.#hosts;
  }

  get nats(): readonly Nat[] {
    return this.#nats;
  }

  addNat(kind: NatKind): Nat {
    if (this.#nats.length >= MAX_NATS) throw new MeshError("MESH_E_LAB_BUSY", `the lab has ${MAX_NATS} NATs already`);
    const nat = Nat.up(this.#nats.length + 1, kind, this);
    this.#nats.push(nat);
    return nat;
  }

  /**
   * Adds a host with an address that this lab has never used. If `nat` is given, the host is placed behind that NAT.
   */
  addHost(nat?: Nat): LabHost {
    const number = this.#hosts.length + 1;
    if (number > MAX_HOSTS) throw new MeshError("MESH_E_LAB_BUSY", `the lab has ${MAX_HOSTS} hosts already`);
    const namespace = `${labPrefix(this.id)}h${number}`;
    const place = this.#place(number, nat);
    this.ledger.add("namespaces", namespace);
    this.#setResolver(namespace);
    run("ip", ["netns", "add", namespace]);
    connect(namespace, place, nat);
    const host: LabHost = { name: `h${number}`, namespace, address: place.address, ...(nat && { router: nat.router }) };
    this.#hosts.push(host);
    return host;
  }

  /**
   * Moves a running host to the network behind `nat`, or to the lab's public network, like a laptop that changes its
   * Wi-Fi. Returns the host's new address.
   */
  moveHost({ namespace }: LabHost, nat?: Nat): string {
    run("ip", ["-n", namespace, "link", "delete", "eth0"]);
    this.#moves += 1;
    const place = this.#place(MAX_HOSTS + this.#moves, nat);
    connect(namespace, place, nat);
    return place.address;
  }

  /**
   * Returns a bridge port, an IP address and a gateway for a host. The host is placed behind `nat`, or in the lab's
   * public network if `nat` is undefined.
   */
  #place(number: number, nat: Nat | undefined): Place {
    const socket = { namespace: this.hub.namespace, bridge: "br0", port: `p${number}` };
    return nat?.place() ?? { socket, address: addressOf(number), gateway: HUB_ADDRESS };
  }

  /** Writes the namespace's resolv.conf, which `ip netns exec` mounts over /etc/resolv.conf. */
  #setResolver(namespace: string): void {
    const directory = join("/etc/netns", namespace);
    this.ledger.add("directories", directory);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, "resolv.conf"), `nameserver ${HUB_ADDRESS}\n`);
  }

  /**
   * Removes the lab. Resolves with a description of each resource that could not be removed. Calling it again is
   * harmless.
   */
  down(): Promise<string[]> {
    this.#down ??= removeLab(this.ledger.state);
    return this.#down;
  }

  #bringUpHub(): void {
    const { namespace } = this.hub;
    this.ledger.add("directories", this.directory);
    mkdirSync(this.directory, { recursive: true, mode: 0o700 });
    this.ledger.add("namespaces", namespace);
    run("ip", ["netns", "add", namespace]);
    const steps = [
      "link set lo up",
      `link add br0 mtu ${MTU} type bridge`,
      `addr add ${HUB_ADDRESS}/16 dev br0`,
      "link set br0 up",
    ];
    run("ip", ["-n", namespace, "-batch", "-"], `${steps.join("\n")}\n`);
    run("ip", ["netns", "exec", namespace, "nft", "-f", "-"], HUB_RULES);
  }
}

function connect(namespace: string, { socket, address, gateway }: Place, nat: Nat | undefined): void {
  connectToBridge(namespace, socket);
  setAddress(namespace, `${address}/${nat === undefined ? 16 : 24}`, gateway);
}

function addressOf(number: number): string {
  return `10.77.${Math.floor((number - 1) / HOSTS_PER_BYTE)}.${((number - 1) % HOSTS_PER_BYTE) + 1}`;
}

const pairsWith = <T>(places: readonly number[], value: T) => places.map((place) => [place, value] as const);

/** Validates the options before anything is created. */
function natsOf({ hosts = 0, nats = [] }: LabOptions): NonNullable<LabOptions["nats"]> {
  const places = nats.flatMap((nat) => nat.hosts);
  const stranger = nats.find(({ kind }) => !NAT_KINDS.includes(kind));
  if (stranger !== undefined) {
    throw new MeshError("MESH_E_BAD_OPTION", `nats: ${stranger.kind} is unknown; use one of ${NAT_KINDS.join(", ")}`);
  }
  for (const [index, place] of places.entries()) {
    const fault = !(Number.isInteger(place) && place >= 0 && place < hosts)
      ? `there are ${hosts} hosts, counted from 0`
      : places.indexOf(place) !== index
        ? "this host is behind a NAT already"
        : undefined;
    if (fault !== undefined) throw new MeshError("MESH_E_BAD_OPTION", `nats: host ${place}: ${fault}`);
  }
  return nats;
}
