/**
 * Manages the topics' folders, which are below `topics` in a node's data directory. A folder's path is
 * `<realm>/<topic>`, such as `shop/sales`. This path is also called the topic's key.
 */
import { type Disk, type Folder, Log, type LogOptions, SmallFile } from "@meshwork/log";
import { isTopicName, MeshError } from "@meshwork/protocol";
import type { EventsHost } from "../../host.js";
import { textOf } from "../../values/user-values.js";
import type { TopicRealms } from "../access/realms.js";
import { realmOf, tenantOf } from "../keys.js";

/** The file in a linked mesh's folder that stores the public key of that mesh's authority. */
const OWNER_FILE = ".owner";

/** Returns the folder of a topic or realm. */
export const folderOf = (host: Pick<EventsHost, "diskAt">, key: string): Folder => host.diskAt(`topics/${key}`);

export class TopicFolders {
  readonly #host: Pick<EventsHost, "diskAt">;
  readonly #realms: Pick<TopicRealms, "signedNameOf" | "ownerOf">;

  constructor(host: Pick<EventsHost, "diskAt">, realms: Pick<TopicRealms, "signedNameOf" | "ownerOf">) {
    this.#host = host;
    this.#realms = realms;
  }

  of(key: string): Folder {
    return folderOf(this.#host, key);
  }

  async openLog(key: string, options: Omit<LogOptions, "disk" | "topic">, guard: (disk: Disk) => Disk): Promise<Log> {
    const topic = this.#realms.signedNameOf(key);
    if (await this.has(key)) this.checkOwner(key, "MESH_E_DATA_DIR");
    return this.#withPathInError(key, (disk) =>
      Log.open({ ...options, disk: guard(disk), syncDeferred: disk.syncDeferred, topic }),
    );
  }

  /**
   * Creates a topic's folder before the first event is stored. Rejects with MESH_E_DATA_DIR if the folder cannot be
   * created or belongs to another mesh.
   */
  async prepare(key: string): Promise<void> {
    this.checkOwner(key, "MESH_E_DATA_DIR");
    await this.#withPathInError(key, async (folder) => folder.make());
  }

  /**
   * Throws an error with `code` if a linked mesh's folder was created for a different authority. An operator may reuse
   * a link's name for another mesh, and that mesh must not receive the old mesh's events.
   */
  checkOwner(key: string, code: "MESH_E_REFUSED" | "MESH_E_DATA_DIR"): void {
    const owner = this.#realms.ownerOf(key);
    if (owner === undefined) return;
    const folder = this.of(realmOf(key));
    folder.make();
    const file = new SmallFile(folder, "realm-owner", OWNER_FILE);
    const known = file.read(({ text }) => String(text)) ?? "";
    // Write the file that names the folder's owner, if that file is missing or a crash has truncated it.
    if (known.length < owner.length) file.write({ text: owner });
    else if (known !== owner)
      throw new MeshError(code, `${folder.path} has events of another mesh with this name; move it away`);
  }

  async #withPathInError<T>(key: string, work: (folder: Folder) => Promise<T>): Promise<T> {
    const folder = this.of(key);
    try {
      return await work(folder);
    } catch (error) {
      throw new MeshError("MESH_E_DATA_DIR", `${folder.path}: ${textOf(error)}`, { cause: error });
    }
  }

  /** Removes a topic's folder, whose log must be closed. */
  remove(key: string): Promise<void> {
    return this.#withPathInError(key, async (folder) => {
      // Delete the log files last. If a crash interrupts the removal, the restarted node must still be able to tell
      // whether this is a dead-letter topic. It finds that out from the log's oldest event.
      const names = await folder.list();
      for (const name of names.toSorted((one, other) => +one.endsWith(".log") - +other.endsWith(".log")))
        await folder.remove(name);
      await folder.unmake();
    });
  }

  /** Whether the topic's folder has any file. */
  async has(key: string): Promise<boolean> {
    return (await this.namesIn(key)).length > 0;
  }

  /** Returns all topics that have a folder, each as `<realm>/<topic>`. */
  async keys(): Promise<string[]> {
    const meshes = await this.namesIn("");
    return (await Promise.all(meshes.map((mesh) => this.keysIn(mesh)))).flat();
  }

  /** Returns the topics of a realm and of its tenants, each as `<realm>/<topic>`. */
  async keysIn(realm: string): Promise<string[]> {
    const names = await this.namesIn(realm);
    const tenants = names.filter((name) => name.startsWith("@")).map((name) => this.keysIn(`${realm}/${name}`));
    const topics = names.filter(isTopicName).map((topic) => `${realm}/${topic}`);
    if (tenantOf(realm) === undefined) return [...topics, ...(await Promise.all(tenants)).flat()];
    // Skip empty folders. Earlier versions created a folder for each topic that a linked mesh had merely searched for.
    const hasEvents = await Promise.all(topics.map((topic) => this.has(topic)));
    return topics.filter((_, at) => hasEvents[at]);
  }

  namesIn(key: string): Promise<readonly string[]> {
    return this.of(key)
      .list()
      .catch(() => []);
  }
}
