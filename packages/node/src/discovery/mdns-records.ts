/**
 * The mDNS records by which iroh programs find each other on a local network (crate `iroh-mdns-address-lookup`). With ID = the node's id in
 * base32:
 *
 * | section    | record                                                                     |
 * |------------|----------------------------------------------------------------------------|
 * | answers    | `PTR _irohv1._udp.local` → `ID._irohv1._udp.local`                          |
 * | answers    | `SRV ID._irohv1._udp.local` → port, `ID-PORT.local`; one for each port      |
 * | answers    | `TXT ID._irohv1._udp.local` → `relay=URL`, `user-data=TEXT`                 |
 * | additional | `A` or `AAAA ID-PORT.local` → the addresses with this port                  |
 */
import { isNodeId, isSocketAddress, parseSocketAddressParts } from "@meshwork/base";
import { relayUrl } from "@meshwork/protocol";
import type { Answer, Packet } from "dns-packet";
import { MAX_ADDRESSES } from "../addresses/advertised-addresses.js";
import { base32Id, idOfBase32 } from "./base32.js";
import type { Reach } from "./discovery.js";
import { textOfTxt } from "./signed-packet.js";

export const SERVICE = "_irohv1._udp.local";
/** The TTL of an announcement, which is the usual value in mDNS. iroh ignores it. */
export const TTL_S = 120;
/** The most nodes that are read from one packet. Normally each node sends its own packet. */
const MAX_NODES = 16;

/** The content of a node's mDNS announcement. */
export interface Announcement {
  readonly id: string;
  readonly reach: Reach;
  /** An arbitrary string that the announcing program chooses. */
  readonly userData: string | undefined;
}

export function encodeAnnouncement({ id, reach, userData }: Announcement): {
  answers: Answer[];
  additionals: Answer[];
} {
  const label = base32Id(id);
  const instance = `${label}.${SERVICE}`;
  const common = { ttl: TTL_S, class: "IN", flush: false } as const;
  const sockets = reach.addresses.flatMap((address) => {
    const parts = parseSocketAddressParts(address);
    return "why" in parts ? [] : [parts];
  });
  const hostOf = (port: number) => `${label}-${port}.local`;
  const ports = [...new Set(sockets.map(({ port }) => port))];
  const texts = [
    ...(reach.relayUrl === undefined ? [] : [`relay=${reach.relayUrl}`]),
    ...(userData === undefined ? [] : [`user-data=${userData}`]),
  ];
  return {
    answers: [
      { ...common, type: "PTR", name: SERVICE, data: instance },
      ...ports.map((port) => ({
        ...common,
        type: "SRV" as const,
        name: instance,
        data: { port, target: hostOf(port) },
      })),
      ...(texts.length === 0 ? [] : [{ ...common, type: "TXT" as const, name: instance, data: texts }]),
    ],
    additionals: sockets.map(({ ip, family, port }) => ({
      ...common,
      name: hostOf(port),
      data: ip,
      type: family === 4 ? ("A" as const) : ("AAAA" as const),
    })),
  };
}

export function asksForService({ questions = [] }: Packet): boolean {
  return questions.some(({ type, name }) => /^(?:PTR|ANY)$/.test(type) && name.toLowerCase() === SERVICE);
}

/** Returns the nodes that an mDNS response announces. Nodes without an address are left out. */
export function decodeAnnouncements({ answers = [], additionals = [] }: Packet): Announcement[] {
  const ids = new Set<string>();
  const hosts = new Map<string, { readonly id: string; readonly port: number }>();
  const texts = new Map<string, string>();
  for (const answer of answers) {
    const id = idOfInstance(answer.name);
    if (id === undefined || (ids.size >= MAX_NODES && !ids.has(id))) continue;
    ids.add(id);
    if (answer.type === "SRV") hosts.set(answer.data.target.toLowerCase(), { id, port: answer.data.port });
    if (answer.type !== "TXT") continue;
    for (const text of Array.isArray(answer.data) ? answer.data : [answer.data]) {
      const [key, value] = splitOnce(textOfTxt(text));
      if (!texts.has(`${id} ${key}`)) texts.set(`${id} ${key}`, value);
    }
  }
  const addresses = new Map<string, string[]>();
  for (const record of additionals) {
    const host = hosts.get(record.name.toLowerCase());
    if (host === undefined || (record.type !== "A" && record.type !== "AAAA")) continue;
    const address = record.type === "A" ? `${record.data}:${host.port}` : `[${record.data}]:${host.port}`;
    if (isSocketAddress(address)) addresses.set(host.id, [...(addresses.get(host.id) ?? []), address]);
  }
  return [...addresses].map(([id, found]) => ({
    id,
    reach: {
      addresses: [...new Set(found)].slice(0, MAX_ADDRESSES),
      relayUrl: relayUrl(texts.get(`${id} relay`) ?? ""),
    },
    userData: texts.get(`${id} user-data`),
  }));
}

function idOfInstance(name: string): string | undefined {
  const lower = name.toLowerCase();
  if (!lower.endsWith(`.${SERVICE}`)) return undefined;
  const id = idOfBase32(lower.slice(0, -SERVICE.length - 1));
  return id !== undefined && isNodeId(id) ? id : undefined;
}

function splitOnce(text: string): [string, string] {
  const at = text.indexOf("=");
  return at < 0 ? [text, ""] : [text.slice(0, at), text.slice(at + 1)];
}
