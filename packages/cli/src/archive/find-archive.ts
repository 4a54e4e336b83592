/**
 * Finds the archive of a topic for `mesh archive`. It reads the same settings as `mesh node`: flags, environment
 * variables, `mesh.env`, and the settings that the node saved at its last start.
 */
import { join, resolve } from "node:path";
import { attempt } from "@meshwork/base";
import { highestArchived, type KnownMesh, OPEN } from "@meshwork/events";
import { NodeFolder } from "@meshwork/log";
import { readMembership } from "@meshwork/node";
import { readVariable } from "@meshwork/node/parts";
import { parseKeptName } from "@meshwork/protocol";
import { checkedMesh } from "../authority/find-authority.js";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { isOfOtherUser } from "../console-client/file-owner.js";
import { subdirectories } from "../control/node-directories.js";
import { readConfigFile } from "../settings/config-file.js";
import type { Values } from "../settings/flags.js";
import { readLastStart } from "../settings/last-start.js";
import { isUrl, mergeSettings, type Sources, withSettings } from "../settings/settings.js";
import { undecided, usage } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";
import { knownMesh } from "./known-mesh.js";

export interface FoundArchive {
  readonly url: string;
  readonly keyFile?: string;
  /** The topic's name with its realm, such as `shop/sales`. */
  readonly key: string;
  /** The form of the topic's name that writers include in their signatures. */
  readonly signedName: string;
  readonly known: KnownMesh | undefined;
  /** The keeper's data directory, if the settings name one. */
  readonly dataDir: string | undefined;
  /** The highest object number that this keeper has seen in the archive. */
  readonly highest: number | undefined;
}

/**
 * Finds the topic's archive. `target` is the data directory of a restore. Throws MESH_E_USAGE unless the settings
 * specify exactly one archive.
 */
export function findArchive(io: Io, topic: string, flags: Values, target?: string): FoundArchive {
  const name = parseKeptName(topic);
  if (name === undefined) throw usage(`${JSON.stringify(topic)} is not the name of a topic`);
  const warn = (text: string): void => io.err(`warning: ${text}\n`);
  const file = readConfigFile(io.cwd, flags.MESH_CONFIG ?? readVariable(io.env, "MESH_CONFIG"), warn);
  const values = settingsOfKeeper({ flags, env: io.env, cwd: io.cwd, file });
  const { MESH_ARCHIVE: url, MESH_ARCHIVE_KEY_FILE: keyFile, MESH_ID: id, MESH_DATA_DIR: dataDir } = values;
  if (url === undefined) throw undecided("no setting names an archive", "add --archive with its URL or directory");
  if (id === undefined) throw undecided(`no setting names the mesh of ${topic}`, "add --mesh");
  const mesh = checkedMesh(id);
  const key = `${mesh}/${topic}`;
  const authority = { flag: flags.MESH_AUTHORITY, variable: values.MESH_AUTHORITY };
  const known = knownMesh({ cwd: io.cwd, key, target, dataDir, ...authority });
  const signedName = name.tenant === undefined ? key : `@${authorityOf(mesh, known)}/${name.topic}`;
  const highest = attempt(() => {
    // `--archive` may name an older copy of the keeper's archive, which rightly ends earlier.
    const { MESH_ARCHIVE: _, ...others } = flags;
    const { MESH_ARCHIVE: own = url } = settingsOfKeeper({ flags: others, env: io.env, cwd: io.cwd, file });
    if (dataDir === undefined || own !== url) return undefined;
    return highestArchived(new NodeFolder(join(dataDir, "topics", key)));
  });
  // The key file holds the credentials for a bucket, so ignore it if the archive is a directory. The user may check a
  // local copy of the archive while the node's settings still name a key file.
  return { url, key, signedName, known, dataDir, highest, ...(keyFile !== undefined && isUrl(url) && { keyFile }) };
}

function settingsOfKeeper(sources: Sources): Values {
  const merged = (remembered: Values): Values => withSettings({}, mergeSettings({ ...sources, remembered }));
  const given = merged({});
  if (given.MESH_DATA_DIR !== undefined) return merged(rememberedIn(given.MESH_DATA_DIR));
  const root = resolve(sources.file?.directory ?? sources.cwd, DEFAULT_DATA_DIR);
  const candidates = subdirectories(root)
    .filter((dataDir) => !isOfOtherUser(dataDir, root))
    .map(rememberedIn)
    .filter(({ MESH_ID }) => given.MESH_ID === undefined || MESH_ID === given.MESH_ID)
    .map(merged)
    .filter(({ MESH_ID, MESH_ARCHIVE }) => MESH_ID !== undefined && MESH_ARCHIVE !== undefined);
  if (new Set(candidates.map(({ MESH_ID, MESH_ARCHIVE }) => `${MESH_ID} ${MESH_ARCHIVE}`)).size > 1)
    throw undecided("the nodes here have different meshes or archives", "add --data-dir, or --mesh and --archive");
  return candidates.find(({ MESH_ARCHIVE_KEY_FILE }) => MESH_ARCHIVE_KEY_FILE) ?? candidates[0] ?? given;
}

/**
 * Returns the settings that a node has saved in its data directory. Damaged files are ignored, because an operator
 * needs to find the archive most when the data directory is damaged.
 */
function rememberedIn(dataDir: string): Values {
  const last = attempt(() => readLastStart(dataDir));
  const mesh = attempt(() => readMembership(dataDir))?.mesh;
  return { ...last?.served, ...last?.flags, ...(mesh && { MESH_ID: mesh }), MESH_DATA_DIR: dataDir };
}

/** Returns the public key of the mesh's authority. Writers of a linked mesh include this key in their signatures. */
function authorityOf(mesh: string, known: KnownMesh | undefined): string {
  if (known !== undefined && known.owner.root !== OPEN) return known.owner.root;
  throw undecided(
    `the signatures of a linked mesh name the authority of ${mesh}`,
    `add --data-dir with the directory of a node of ${mesh}`,
  );
}
