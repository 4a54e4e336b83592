/**
 * Finds out whose archive `mesh archive` should expect, from the files on this machine. The first source that names an
 * authority counts:
 *
 * 1. the data directory into which `mesh archive restore` writes
 * 2. the flag `--authority`
 * 3. the keeper's data directory
 * 4. the variable MESH_AUTHORITY, or `<mesh>.authority` in the current directory
 *
 * The charter and the rules come from all sources that have the same authority, and the newest version applies.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { attempt, isNodeId } from "@meshwork/base";
import { type KnownMesh, OPEN } from "@meshwork/events";
import { Authority, authorityList, RulesFile, readMembership, Verifier } from "@meshwork/node";
import { readStoredRules } from "@meshwork/node/parts";
import { Admission, MeshLinks, parseTopicKey, toName } from "@meshwork/protocol";
import { authorityHere } from "../authority/find-authority.js";
import { undecided } from "../terminal/failure.js";

export interface MeshSources {
  readonly cwd: string;
  /** The topic's name with its realm, such as `shop/sales`. */
  readonly key: string;
  readonly target: string | undefined;
  readonly dataDir: string | undefined;
  readonly flag: string | undefined;
  readonly variable: string | undefined;
}

interface Source {
  readonly root: string;
  /** The signed charter and rules. */
  readonly documents?: readonly (Uint8Array | undefined)[];
  readonly links?: readonly Uint8Array[] | undefined;
  readonly passesFile?: string;
}

/** Returns undefined if this machine knows nothing of the mesh. */
export function knownMesh({ cwd, key, target, dataDir, flag, variable }: MeshSources): KnownMesh | undefined {
  const { mesh, tenant } = parseTopicKey(key);
  const named = (text: string | undefined) => authorityList(text, cwd).flatMap((part) => sourceOf(cwd, part, mesh));
  const flagged = flag === "off" ? [{ root: OPEN }] : named(flag);
  if (flag !== undefined && flagged.length === 0)
    throw undecided(`--authority ${flag} is not the authority of ${mesh}`, `name ${mesh}.authority, or its public key`);
  const sources: Source[] = [
    // A damaged file in the target stops the restore, because the restore could otherwise let a stranger's events in.
    ...storedIn(target, key),
    ...flagged,
    // An operator needs the archive most when the keeper's files are damaged, so such files are ignored.
    ...(attempt(() => storedIn(dataDir, key)) ?? []),
    ...(attempt(() => named(variable ?? authorityHere(cwd, mesh))) ?? []),
  ];
  const root = sources[0]?.root ?? (isOpenKeeper(dataDir, key) ? OPEN : undefined);
  if (root === undefined) return undefined;
  if (root === OPEN) return { owner: { root }, writers: undefined, passes: [] };
  const { verify } = new Verifier();
  const own = new Admission({ mesh, root, verify });
  const links = new MeshLinks({ mesh, root, verify, own });
  const agreeing = sources.filter((source) => source.root === root);
  for (const document of agreeing.flatMap(({ documents = [] }) => documents)) if (document) own.offer(document);
  for (const document of agreeing.flatMap((source) => source.links ?? [])) links.offer(document);
  const writers = tenant === undefined ? own : links.admissionOf(tenant);
  const passes = agreeing.flatMap(
    ({ passesFile }) => (passesFile && attempt(() => readFileSync(passesFile, "utf8").split("\n"))) || [],
  );
  return { owner: { root, tenant: tenant && writers?.root }, writers, passes };
}

function storedIn(dataDir: string | undefined, key: string): Source[] {
  if (dataDir === undefined) return [];
  const { mesh } = parseTopicKey(key);
  const stored = readMembership(dataDir)?.meshes.get(mesh);
  if (stored === undefined) return [];
  const documents = [stored.charter, ...(readStoredRules(dataDir)?.get(mesh) ?? [])];
  const passesFile = join(dirname(join(dataDir, "topics", key)), ".passes");
  return [{ root: stored.root, documents, links: stored.links, passesFile }];
}

/** `part` is a public key, or the path of an authority's file. */
function sourceOf(cwd: string, part: string, mesh: string): Source[] {
  if (isNodeId(toName(part))) return [{ root: toName(part) }];
  const file = Authority.open(resolve(cwd, part));
  if (file.mesh !== mesh) return [];
  return [{ root: file.root, documents: [file.charter.bytes, new RulesFile(file).signed?.bytes] }];
}

const isOpenKeeper = (dataDir: string | undefined, key: string): boolean =>
  dataDir !== undefined && existsSync(join(dataDir, "topics", key)) && !existsSync(join(dataDir, "membership.json"));
