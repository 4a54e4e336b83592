/**
 * Implements the checks of `mesh netcheck`. It finds out:
 * - whether UDP packets can leave this network;
 * - at which public address other nodes see this machine;
 * - whether the router uses one public port for all destinations;
 * - how fast each relay answers.
 *
 * The check connects as a guest with a temporary key. It therefore needs no pass, and does not disturb a running node.
 */

import { randomBytes } from "node:crypto";
import { allSettled, isLoopback, isSocketAddress, MeshError } from "@meshwork/base";
import { textOf } from "@meshwork/events/values";
import { decodeRedeemAnswer, type Seed } from "@meshwork/protocol";
import {
  askAsGuest,
  bindIrohEndpoint,
  CloseCode,
  type LinkEndpoint,
  LinkError,
  systemClock,
} from "@meshwork/transport";
import { lookUpHost, lookUpSockets, splitAddress } from "../addresses/host-lookup.js";
import { knownInterfaces } from "../values/last-known.js";
import { pingRelay } from "./web-request.js";

export interface MemberCheck {
  readonly id: string;
  readonly addresses: readonly string[];
  /** True if the member runs on this machine, in which case its answer says nothing about the network. */
  readonly isOnThisMachine: boolean;
  /**
   * The address at which the member sees this machine. Undefined if the member does not report it, as in an open mesh.
   */
  readonly seenAt: string | undefined;
  /** Undefined if the member did not answer by UDP. `error` then says why. */
  readonly roundTripMs: number | undefined;
  readonly error: string | undefined;
}

export interface RelayCheck {
  readonly url: string;
  /** True if the relay runs on this machine, in which case its answer says nothing about the network. */
  readonly isOnThisMachine: boolean;
  readonly latencyMs: number | undefined;
  readonly error: string | undefined;
}

/**
 * The kind of NAT between this machine and the members:
 * - `none`: addresses are not translated, so direct connections to the members work.
 * - `same-port`: the router uses one public port for all destinations, so direct connections to most nodes work.
 * - `port-per-destination`: the router uses another port for each destination, so direct connections fail if the other
 *   node is behind such a router too.
 * - `unknown`: too few members reported this machine's address. The check needs two members on two other machines.
 */
export type AddressTranslation = "none" | "same-port" | "port-per-destination" | "unknown";

export interface NetworkReport {
  readonly members: readonly MemberCheck[];
  readonly relays: readonly RelayCheck[];
  /** The addresses at which members on other machines see this machine. */
  readonly publicAddresses: readonly string[];
  readonly translation: AddressTranslation;
}

const TIMEOUT_MS = 5_000;
const MAX_MEMBERS = 8;

/** `certificates` are CA certificates (PEM) to trust for relays, in addition to the public CAs. */
export async function checkNetwork(
  seeds: readonly Seed[],
  relays: readonly string[],
  certificates: readonly string[],
): Promise<NetworkReport> {
  const endpoint = await bindIrohEndpoint({ secretKey: randomBytes(32), alpns: [], bind: "0.0.0.0:0,[::]:0" });
  const own = ownAddresses();
  try {
    const members = [...groupById(seeds)].slice(0, MAX_MEMBERS);
    const [checks, relayChecks] = await Promise.all([
      Promise.all(members.map(([id, addresses]) => checkMember(endpoint, id, addresses, own))),
      Promise.all([...new Set(relays)].map((url) => checkRelay(url, certificates, own))),
    ]);
    const sightings = checks.flatMap(({ check: { seenAt, isOnThisMachine }, sockets }) =>
      seenAt === undefined || isOnThisMachine || isLoopback(seenAt) ? [] : { seenAt, by: sockets.map(ipOf) },
    );
    return {
      members: checks.map(({ check }) => check),
      relays: relayChecks,
      publicAddresses: [...new Set(sightings.map(({ seenAt }) => seenAt))],
      translation: translationOf(sightings, endpoint.boundAddresses(), own),
    };
  } finally {
    await endpoint.close(CloseCode.shutdown, "shutdown");
  }
}

export interface Sighting {
  /** `ip:port` of this machine, as a member sees it. */
  readonly seenAt: string;
  /** IP addresses of the member. */
  readonly by: readonly string[];
}

/**
 * Works out which kind of NAT this machine is behind, from the addresses at which members see it. `own` lists this
 * machine's IP addresses.
 */
export function translationOf(
  sightings: readonly Sighting[],
  bound: readonly string[],
  own: readonly string[],
): AddressTranslation {
  const ports = new Set(bound.map(portOf));
  const isOwn = ({ seenAt }: Sighting) => own.includes(ipOf(seenAt)) && ports.has(portOf(seenAt));
  // Ignore members that see this machine's own address. They are on the same side of the router, and reveal nothing
  // about its NAT.
  const translated = sightings.filter((sighting) => !isOwn(sighting));
  if (translated.length === 0) return sightings.length > 0 ? "none" : "unknown";
  const pairs = translated.flatMap((one, index) => translated.slice(index + 1).map((other) => [one, other] as const));
  const behindOneAddress = pairs.filter(([one, other]) => ipOf(one.seenAt) === ipOf(other.seenAt));
  if (behindOneAddress.some(([one, other]) => one.seenAt !== other.seenAt)) return "port-per-destination";
  // `same-port` means that the router uses one public port for all destinations. Some routers instead use one port per
  // destination IP address. To rule that out, two members with different IP addresses must have seen the same port.
  return behindOneAddress.some(([one, other]) => !one.by.some((ip) => other.by.includes(ip))) ? "same-port" : "unknown";
}

const portOf = (address: string) => splitAddress(address).port;
const ipOf = (address: string) => splitAddress(address).host;

/** Returns this machine's IP addresses, including loopback. */
function ownAddresses(): string[] {
  return Object.values(knownInterfaces()).flatMap((entries) => (entries ?? []).map(({ address }) => address));
}

function groupById(seeds: readonly Seed[]): Map<string, string[]> {
  const byId = new Map<string, string[]>();
  for (const { id, address } of seeds) byId.set(id, [...(byId.get(id) ?? []), address]);
  return byId;
}

/** In the result, `sockets` lists the member's addresses with host names resolved. */
async function checkMember(
  endpoint: LinkEndpoint,
  id: string,
  addresses: readonly string[],
  own: readonly string[],
): Promise<{ readonly check: MemberCheck; readonly sockets: readonly string[] }> {
  const found = await allSettled(addresses.map(socketsOf));
  const sockets = found.flatMap((each) => (each.status === "fulfilled" ? each.value : []));
  const isOnThisMachine = sockets.some((socket) => isLoopback(socket) || own.includes(ipOf(socket)));
  const failed = found.find((each) => each.status === "rejected");
  const answer =
    sockets.length === 0 && failed !== undefined ? failure(failed.reason) : await ask(endpoint, id, sockets);
  return { check: { id, addresses, isOnThisMachine, ...answer }, sockets };
}

type Answer = Pick<MemberCheck, "seenAt" | "roundTripMs" | "error">;

async function ask(endpoint: LinkEndpoint, id: string, addresses: readonly string[]): Promise<Answer> {
  const startMs = performance.now();
  try {
    const answer = await askAsGuest(endpoint, systemClock, { id, addresses }, new Uint8Array(0), TIMEOUT_MS);
    const decoded = decodeRedeemAnswer(answer);
    const seenAt = decoded.kind === "seen" ? decoded.address : undefined;
    return { seenAt, roundTripMs: performance.now() - startMs, error: undefined };
  } catch (error) {
    const cause = error instanceof MeshError ? error.cause : error;
    // This check connects as a guest, and members of an open mesh refuse such connections. A refusal still proves that
    // the member was reached.
    const isReached = cause instanceof LinkError && cause.code === "refused-alpn";
    if (!isReached) return failure(cause);
    return { seenAt: undefined, roundTripMs: performance.now() - startMs, error: undefined };
  }
}

const failure = (error: unknown): Answer => ({ seenAt: undefined, roundTripMs: undefined, error: textOf(error) });

async function socketsOf(address: string): Promise<string[]> {
  return isSocketAddress(address) ? [address] : lookUpSockets(address, lookUpHost);
}

async function checkRelay(url: string, certificates: readonly string[], own: readonly string[]): Promise<RelayCheck> {
  try {
    const { roundTripMs, from } = await pingRelay(url, TIMEOUT_MS, certificates);
    const isOnThisMachine = from !== undefined && (isLoopback(from) || own.includes(from));
    return { url, isOnThisMachine, latencyMs: roundTripMs, error: undefined };
  } catch (error) {
    const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
    return { url, isOnThisMachine: false, latencyMs: undefined, error: textOf(cause) };
  }
}
