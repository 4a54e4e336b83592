/**
 * Reads the option `contacts`, which lists meshes that the node calls without joining them. The option maps a name of
 * the user's choice to each mesh's seeds.
 */

import { listItems, MeshError } from "@meshwork/base";
import { describe } from "@meshwork/events/values";
import { isMeshName, parseSeedList, type Seed, toName } from "@meshwork/protocol";
import type { NodeOptions } from "../api/types.js";

const MAX_CONTACTS = 64;

/** `ownMesh` is the name of the node's own mesh, which no contact may use. */
export function contactsOf(
  contacts: NonNullable<NodeOptions["contacts"]> | string,
  ownMesh: string,
): ReadonlyMap<string, readonly Seed[]> {
  if (typeof contacts !== "string" && (typeof contacts !== "object" || contacts === null || Array.isArray(contacts)))
    throw bad(`${describe(contacts)} must be an object such as { shop: ["<seed>"] }`);
  const given = typeof contacts === "string" ? fromText(contacts) : Object.entries(contacts);
  const found = new Map<string, readonly Seed[]>();
  for (const [text, seeds] of given) {
    const mesh = toName(text);
    if (!isMeshName(mesh)) throw new MeshError("MESH_E_BAD_MESH", `${describe(text)} in contacts / MESH_CONTACTS`);
    if (mesh === ownMesh) throw bad(`${mesh} is the node's own mesh. Choose another name for the other one`);
    // A single string is accepted as well as a list.
    const parsed = parseSeedList(String(seeds));
    if (parsed.length === 0) throw bad(`${mesh} has no seed`);
    found.set(mesh, [...(found.get(mesh) ?? []), ...parsed]);
  }
  const count = [...found.values()].flat().length;
  if (count > MAX_CONTACTS) throw bad(`${count} seeds, at most ${MAX_CONTACTS}`);
  return found;
}

/**
 * Parses `shop=<seed>,<seed>,lima=<seed>`. A seed without a prefix such as `shop=` belongs to the same mesh as the
 * previous seed.
 */
function fromText(text: string): [string, string][] {
  const pairs: [string, string][] = [];
  for (const item of listItems(text)) {
    const [, name, seed] = /^([^=@]*)=(.*)$/s.exec(item) ?? [undefined, pairs.at(-1)?.[0], item];
    if (name === undefined) throw bad(`${describe(item)} names no mesh. Write it as shop=<seed>`);
    pairs.push([name, seed ?? ""]);
  }
  return pairs;
}

const bad = (why: string) => new MeshError("MESH_E_BAD_OPTION", `contacts (or MESH_CONTACTS): ${why}`);
