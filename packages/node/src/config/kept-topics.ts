/**
 * Checks the option `keep`, which is a list of topic names or an object with limits per topic. An item of the list can
 * also carry a setting. `sales=30d`, `sales=50GB` and `prices=compact` each set a limit, and `sales=writers:till` names
 * a type that may write. A topic may also have the name that Kafka's clients use, such as `shop.public.Items`.
 */

import { listItems, MeshError, readQuantity } from "@meshwork/base";
import type { KeepLimits } from "@meshwork/events/types";
import { describe } from "@meshwork/events/values";
import { isKeepName, isNodeType, isTopicName, typedTopicOf } from "@meshwork/protocol";
import type { NodeOptions } from "../api/types.js";
import { warnOfUnknown } from "../values/unknown-names.js";

/**
 * The smallest allowed size limit of a topic. Retention deletes only whole log files of at least 1 MiB each, so it
 * cannot enforce a very small limit.
 */
const MIN_BYTES = 8 * 1024 * 1024;
const DAY_MS = 86_400_000;
const MAX_FOLLOWED = 64;
/** In a list, `sales=1,5GB` is split into `sales=1` and `5GB`. */
const UNIT_HINT = "; give a unit, and write a fraction with a point, as in 30d or 1.5GB";
const LIMITS = [
  "bytes",
  "days",
  "compact",
  "archive",
  "whenFull",
  "topics",
  "eventsPerSecond",
  "writers",
  "readers",
] satisfies (keyof KeepLimits)[];

export function keptTopics(keep: NonNullable<NodeOptions["keep"]> | string): ReadonlyMap<string, KeepLimits> {
  if (typeof keep !== "string" && (typeof keep !== "object" || keep === null))
    throw bad(`${describe(keep)} is no list`);
  const names = typeof keep === "string" ? listItems(keep) : keep;
  const entries = isList(names) ? fromTexts(names) : Object.entries(names).map(withMeshName);
  for (const [name, limits] of entries) {
    if (typeof name !== "string" || !isKeepName(name)) throw bad(`${describe(name)} is not a valid topic name`);
    if (typeof limits !== "object" || limits === null)
      throw bad(`${name} is ${describe(limits)}; it must be an object such as { days: 30 }`);
    warnOfUnknown(`keep.${name}`, Object.keys(limits), LIMITS);
    const { bytes, days, compact, archive, whenFull, topics, eventsPerSecond, writers, readers } = limits;
    checkTypes(name, { writers, readers });
    if (days !== undefined && !(days > 0)) throw bad(`${name}.days is ${describe(days)}; it must be a number above 0`);
    if (compact !== undefined && typeof compact !== "boolean")
      throw bad(`${name}.compact is ${describe(compact)}; it must be true or false`);
    if (archive !== undefined && typeof archive !== "boolean")
      throw bad(
        `${name}.archive is ${describe(archive)}; it must be true or false, and the node's option archive names the bucket`,
      );
    if (archive && compact)
      throw bad(`${name} has archive and compact; an archive keeps every event, so leave out one of them`);
    if (archive && whenFull === "delete")
      throw bad(
        `${name} has archive and whenFull: "delete"; a keeper deletes only what its archive has, so leave out one of them`,
      );
    if (whenFull !== undefined && whenFull !== "refuse" && whenFull !== "delete")
      throw bad(`${name}.whenFull is ${describe(whenFull)}; it must be "refuse" or "delete"`);
    if (compact && whenFull === "delete")
      throw bad(
        `${name} has compact and whenFull: "delete"; the newest value of each key stays, so leave out one of them`,
      );
    if (compact && bytes !== undefined)
      throw bad(
        `${name} has compact and bytes; the newest value of each key stays whatever its size, so leave out one of them`,
      );
    for (const [field, value] of Object.entries({ topics, eventsPerSecond })) {
      if (value === undefined) continue;
      if (!name.startsWith("@")) throw bad(`${name}.${field} is only for topics of linked meshes, such as "@acme/*"`);
      if (!(value >= 1)) throw bad(`${name}.${field} is ${describe(value)}; it must be a number from 1`);
    }
    if (bytes !== undefined && !(bytes >= MIN_BYTES)) {
      throw bad(
        `${name}.bytes is ${describe(bytes)}; it must be a number from ${MIN_BYTES}${isList(names) ? UNIT_HINT : ""}`,
      );
    }
  }
  return new Map(entries);
}

/**
 * Throws if a topic should be archived but no bucket is configured. The topic's `bytes` limit would otherwise delete
 * events that the user wants archived.
 */
export function checkArchived(keep: ReadonlyMap<string, KeepLimits>, hasBucket: boolean): void {
  const [name] = [...keep].find(([, { archive }]) => archive) ?? [];
  if (name !== undefined && !hasBucket)
    throw bad(
      `${name} needs an archive; name a bucket or a directory with the option archive, --archive or MESH_ARCHIVE`,
    );
}

/** Checks the option `follow`. The item `off` makes the node follow no table but those in the list. */
export function followedTables(items: readonly string[]): { follow: readonly string[]; followsStored: boolean } {
  const refuse = (why: string) => new MeshError("MESH_E_BAD_OPTION", `follow (or MESH_FOLLOW): ${why}`);
  const follow = [...new Set(items)].filter((item) => item !== "off").map(typedTopicOf);
  for (const name of follow)
    if (!isTopicName(name)) throw refuse(`${describe(name)} is not the name of a table, such as prices`);
  if (follow.length > MAX_FOLLOWED) throw refuse(`it lists ${follow.length} tables, at most ${MAX_FOLLOWED}`);
  return { follow, followsStored: !items.includes("off") };
}

export function keeperTypes(types: readonly string[]): readonly string[] {
  if (isTypeList(types)) return types;
  const why = `keeperTypes (or MESH_KEEPER_TYPES) is ${describe(types)}; it must be a list of types such as ["office"]`;
  throw new MeshError("MESH_E_BAD_OPTION", why);
}

const isTypeList = (types: unknown): boolean =>
  Array.isArray(types) && types.every((type) => typeof type === "string" && isNodeType(type));

function checkTypes(name: string, lists: Readonly<Record<string, unknown>>): void {
  for (const [field, types] of Object.entries(lists)) {
    if (types === undefined) continue;
    if (name.startsWith("@")) throw bad(`${name}.${field} is only for topics of the keeper's own mesh`);
    if (!isTypeList(types))
      throw bad(`${name}.${field} is ${describe(types)}; it must be a list of types such as ["till"]`);
  }
}

/** Parses items such as `sales=30d`. A topic with several limits has one item per limit. */
function fromTexts(items: readonly string[]): [name: string, limits: KeepLimits][] {
  const topics = new Map<string, KeepLimits>();
  for (const item of items) {
    const [typed, limit] = typeof item === "string" ? item.split(/=(.*)/s).map((part) => part.trim()) : [item];
    const name = typeof typed === "string" ? typedTopicOf(typed) : typed;
    const known = topics.get(name!);
    const [, field, type] = /^(writers|readers):(.*)$/i.exec(limit ?? "") ?? [];
    if (field === undefined) topics.set(name!, { ...known, ...(limit !== undefined && limitOf(item, limit)) });
    else {
      const list = field.toLowerCase() as "writers" | "readers";
      topics.set(name!, { ...known, [list]: [...(known?.[list] ?? []), type!.trim().toLowerCase()] });
    }
  }
  return [...topics];
}

/** Parses one limit of a topic, such as `30d` or `50GB`. */
function limitOf(item: string, text: string): KeepLimits {
  if (text.toLowerCase() === "compact") return { compact: true };
  if (text.toLowerCase() === "archive") return { archive: true };
  const [ms, bytes] = [readQuantity("time", text), readQuantity("bytes", text)];
  if (typeof ms === "number" && typeof bytes !== "number") return { days: ms / DAY_MS };
  if (typeof bytes === "number" && typeof ms !== "number") return { bytes };
  const cause = typeof ms === "number" ? "M can mean megabytes, minutes or months" : ms.cause;
  throw bad(
    `the limit in ${describe(item)} must be days such as 30d, a size such as 50GB, compact, archive, or a type such as readers:office${cause === undefined ? "" : `; ${cause}`}`,
  );
}

const withMeshName = ([name, limits]: [string, KeepLimits]) => [typedTopicOf(name), limits] as const;
const isList = (keep: unknown): keep is readonly string[] => Array.isArray(keep);
const bad = (why: string) => new MeshError("MESH_E_BAD_OPTION", `keep (or MESH_KEEP): ${why}`);
