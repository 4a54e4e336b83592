/** Reads all that a node has stored for `mesh check`, without changing a file. */
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { attempt, MeshError } from "@meshwork/base";
import { ArchivedWriters } from "@meshwork/events";
import { BOUNDS_FOLDER, boundedNames, boundPlaceOf, type CheckedLog, checkLog, NodeDisk } from "@meshwork/log";
import { hasStaleBounds, storedNodeId } from "@meshwork/node";
import { isTopicName } from "@meshwork/protocol";
import { knownMesh } from "../archive/known-mesh.js";
import { pauseFor } from "../backup/disk-tree.js";

export interface CheckedTopic extends Omit<CheckedLog, "ids"> {
  readonly topic: string;
  /** The ids of the writers for which the node has no valid pass. */
  readonly withoutPass: readonly string[];
}

export const isFaulty = ({ damage, missing, damagedRecords, withoutPass }: CheckedTopic): boolean =>
  damage.length + missing + damagedRecords.length + withoutPass.length > 0;

/** Lists the topics that have a folder or a bound, including those of linked meshes, such as `shop/@acme/sales`. */
export function storedTopics(dataDir: string, realm = ""): string[] {
  const folder = join(dataDir, "topics", realm);
  const bounds = hasStaleBounds(dataDir) ? [] : attempt(() => readdirSync(join(dataDir, BOUNDS_FOLDER, realm)));
  const bounded = boundedNames(bounds ?? []);
  let names: string[] = [];
  try {
    names = readdirSync(folder);
  } catch (cause) {
    if ((bounded.length === 0 && realm === "") || (cause as NodeJS.ErrnoException).code !== "ENOENT")
      throw new MeshError("MESH_E_DATA_DIR", `no stored events in ${folder}`, { cause });
  }
  return [...new Set([...names, ...bounded])].sort().flatMap((name) => {
    if (realm === "") return name === "lost+found" ? [] : storedTopics(dataDir, name);
    const path = `${realm}/${name}`;
    return name.startsWith("@") ? storedTopics(dataDir, path) : isTopicName(name) ? [path] : [];
  });
}

/** Checks the topics of one data directory. It holds the verified passes of the realm that it has checked last. */
export class DirectoryCheck {
  readonly #dataDir: string;
  readonly #pause: (ms: number) => Promise<void>;
  #realm: { readonly path: string; readonly writers: ArchivedWriters | undefined } | undefined;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
    this.#pause = pauseFor(dataDir);
  }

  async topic(topic: string): Promise<CheckedTopic> {
    const disk = new NodeDisk(join(this.#dataDir, "topics", topic));
    const { folder, name } = boundPlaceOf(topic);
    const bound = hasStaleBounds(this.#dataDir) ? undefined : { disk: new NodeDisk(join(this.#dataDir, folder)), name };
    const { ids, ...checked } = await checkLog({ prefix: `topics/${topic}/`, disk, bound, pause: this.#pause });
    return { topic, ...checked, withoutPass: this.#withoutPass(topic, ids) };
  }

  #withoutPass(topic: string, ids: ReadonlySet<string>): string[] {
    // A node need not store its own pass. Its id is unknown here if its key is in another place.
    const own = attempt(() => storedNodeId(this.#dataDir));
    const lackingIn = (writers: ArchivedWriters | undefined) =>
      [...ids].filter((id) => id !== own && writers?.hasPassOf(id) === false);
    // Read the passes again if some are lacking, because a running node may have met new writers since.
    if (this.#realm?.path !== dirname(topic) || lackingIn(this.#realm.writers).length > 0) this.#loadRealm(topic);
    const lacking = lackingIn(this.#realm!.writers);
    return own === undefined && lacking.length === 1 ? [] : lacking;
  }

  /** If the file of the membership is damaged, no passes can be verified. The check of the small files reports that. */
  #loadRealm(key: string): void {
    const sources = { cwd: this.#dataDir, dataDir: this.#dataDir, target: undefined, flag: undefined, variable: "" };
    const known = attempt(() => knownMesh({ ...sources, key }));
    // A mesh that has an authority needs no passes until it is closed. The writers of a linked mesh always do.
    const needsPasses = known?.writers?.mode === "closed" || known?.owner.tenant !== undefined;
    const writers = needsPasses && known?.writers ? new ArchivedWriters(key, known.writers) : undefined;
    writers?.learn(known!.passes);
    this.#realm = { path: dirname(key), writers };
  }
}
