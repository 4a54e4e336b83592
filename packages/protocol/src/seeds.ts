/**
 * A seed, `<node id>@<host:port>`, identifies a node through which other nodes join the mesh. `mesh seed` prints seeds,
 * and `MESH_SEED_NODES` accepts them. The node id is a public key, and the node at that address must prove that it
 * holds the private key. The host is an IP address or a host name. An optional `+<URL>` at the end specifies the node's
 * relay.
 */
import { isNodeId, MeshError, parseHostAddress } from "@meshwork/base";
import { relayUrl } from "./relay-url.js";

export interface Seed {
  /** The node's id, as 64 lower-case hex digits. */
  readonly id: string;
  /** The node's address, as `ip:port`, `[ip]:port` or `name:port`. */
  readonly address: string;
  /** The URL of a relay through which the node can be reached, as an alternative to its address. */
  readonly relay?: string | undefined;
}

/**
 * Parses a seed. Throws MESH_E_BAD_SEED, which reports the invalid part and the character at which that part starts,
 * counted from 1.
 */
export function parseSeed(text: string): Seed {
  return parseSeedAt(text, JSON.stringify(text.length > 120 ? `${text.slice(0, 120)}…` : text));
}

export function formatSeed(seed: Seed): string {
  return `${seed.id}@${seed.address}${seed.relay === undefined ? "" : `+${seed.relay}`}`;
}

/** Parses seeds separated by commas. Ignores blanks, empty items and duplicates. */
export function parseSeedList(text: string): Seed[] {
  const seeds = new Map<string, Seed>();
  for (const [index, part] of text.split(",").entries()) {
    const item = part.trim();
    if (item === "") continue;
    const seed = parseSeedAt(
      item,
      `seed ${index + 1}, ${JSON.stringify(item.length > 120 ? `${item.slice(0, 120)}…` : item)}`,
    );
    seeds.set(formatSeed(seed), seed);
  }
  return [...seeds.values()];
}

function parseSeedAt(text: string, label: string): Seed {
  const fail = (part: string, why: string, position: number): never => {
    throw new MeshError("MESH_E_BAD_SEED", `${label}: the ${part} is wrong at character ${position + 1}: ${why}`);
  };
  const at = text.indexOf("@");
  if (at < 0) return fail("separator", "'@' between node id and address is missing", text.length);
  const id = text.slice(0, at).toLowerCase();
  if (!isNodeId(id)) {
    const badDigit = id.search(/[^0-9a-f]/);
    if (badDigit >= 0) return fail("node id", `${JSON.stringify(text[badDigit])} is not a hex digit`, badDigit);
    return fail("node id", `it has ${id.length} hex digits instead of 64`, 0);
  }
  const plus = text.indexOf("+", at);
  const address = text.slice(at + 1, plus < 0 ? undefined : plus);
  const parsed = parseHostAddress(address);
  if ("why" in parsed) return fail(parsed.part, parsed.why, at + 1 + parsed.position);
  if (plus < 0) return { id, address };
  const relay = relayUrl(text.slice(plus + 1));
  if (relay === undefined) return fail("relay", "it is not a URL such as https://relay.example.org", plus + 1);
  return { id, address, relay };
}
