/**
 * Manages the topics' folders, which are below `topics` in a node's data directory. A folder's path is
 * `<realm>/<topic>`, such as `shop/sales`. This path is also called the topic's key.
 *
 * The lower bound of a log's end is outside `topics`, in a file such as `ends/shop/sales.end`. A topic with a bound
 * counts as stored even without its folder, so that the node opens its log and notices the loss.
 */

import { MeshError } from "@meshwork/base";
import {
  BOUNDS_FOLDER,
  boundedNames,
  boundPlaceOf,
  type Disk,
  type Folder,
  ignoreMissing,
  Log,
  type LogOptions,
  SmallFile,
  syncLog,
  withFile,
} from "@meshwork/log";
import { classifyName, isTopicName } from "@meshwork/protocol";
import type { EventsHost } from "../../host.js";
import { realmOf, tenantOf } from "../../topic-keys.js";
import { textOf } from "../../values/user-values.js";
import type { TopicRealms } from "../access/realms.js";

/** The file in a linked mesh's folder that stores the public key of that mesh's authority. */
const OWNER_FILE = ".owner";

/** These errors prove that a path does not exist. After any other error, that is unknown. */
const NOT_THERE: ReadonlySet<string> = new Set(["ENOENT", "ENOTDIR", "ENAMETOOLONG"]);

/** Returns the folder of a topic or realm. */
export const folderOf = (host: Pick<EventsHost, "diskAt">, key: string): Folder => host.diskAt(`topics/${key}`);

export class TopicFolders {
  readonly #host: Pick<EventsHost, "diskAt" | "leaf">;
  readonly #realms: Pick<TopicRealms, "signedNameOf" | "ownerOf">;

  constructor(host: Pick<EventsHost, "diskAt" | "leaf">, realms: Pick<TopicRealms, "signedNameOf" | "ownerOf">) {
    this.#host = host;
    this.#realms = realms;
  }

  of(key: string): Folder {
    return folderOf(this.#host, key);
  }

  /** Returns the folder and the name of the bound of a topic's log. */
  boundOf(key: string): { readonly disk: Folder; readonly name: string } {
    const { folder, name } = boundPlaceOf(key);
    return { disk: this.#host.diskAt(folder), name };
  }

  async openLog(key: string, options: Omit<LogOptions, "disk" | "topic">, guard: (disk: Disk) => Disk): Promise<Log> {
    const topic = this.#realms.signedNameOf(key);
    if (await this.has(key)) this.checkOwner(key, "MESH_E_DATA_DIR");
    return this.#withPathInError(this.of(key), (disk) => {
      const { syncDeferred, whenSynced } = disk;
      const sparesDisk = this.#host.leaf !== undefined;
      // The roster of sites has no bound, because an operator begins a new roster by removing its folder.
      const bound =
        classifyName(key).kind === "roster"
          ? undefined
          : { sparesDisk, whenSynced, syncLog: () => syncLog(disk), ...this.boundOf(key) };
      return Log.open({ disk: guard(disk), syncDeferred, bound, topic, ...options });
    });
  }

  /**
   * Creates a topic's folder before the first event is stored. Rejects with MESH_E_DATA_DIR if the folder cannot be
   * created or belongs to another mesh.
   */
  async prepare(key: string): Promise<void> {
    this.checkOwner(key, "MESH_E_DATA_DIR");
    await this.#withPathInError(this.of(key), async (folder) => folder.make());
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
    else if (known !== owner) {
      const bounds = this.#boundsIn(realmOf(key)).path;
      throw new MeshError(
        code,
        `${folder.path} has events of another mesh with this name; move it away, and ${bounds} too`,
      );
    }
  }

  #boundsIn(realm: string): Folder {
    return this.#host.diskAt(`${BOUNDS_FOLDER}/${realm}`);
  }

  async #withPathInError<T>(folder: Folder, work: (folder: Folder) => Promise<T>): Promise<T> {
    try {
      return await work(folder);
    } catch (error) {
      throw new MeshError("MESH_E_DATA_DIR", `${folder.path}: ${textOf(error)}`, { cause: error });
    }
  }

  /** Removes a topic's folder, whose log must be closed. */
  remove(key: string): Promise<void> {
    return this.#withPathInError(this.of(key), async (folder) => {
      const { disk, name } = this.boundOf(key);
      await disk.remove(name).catch(ignoreMissing);
      // Delete the log files last. If a crash interrupts the removal, the restarted node must still be able to tell
      // whether this is a dead-letter topic. It finds that out from the log's oldest event.
      const names = await folder.list();
      for (const name of names.toSorted((one, other) => +one.endsWith(".log") - +other.endsWith(".log")))
        await folder.remove(name);
      await folder.unmake().catch(ignoreMissing);
    });
  }

  /** Whether the topic has any file. A topic whose files cannot be listed may have some, so the answer is true. */
  async has(key: string): Promise<boolean> {
    const { disk, name } = this.boundOf(key);
    try {
      return (await this.namesIn(key)).length > 0 || (await withFile(disk, name, async () => true));
    } catch (error) {
      return !NOT_THERE.has((error as NodeJS.ErrnoException).code ?? "");
    }
  }

  /** Returns all topics that have a folder or a bound, each as `<realm>/<topic>`. Rejects if a listing fails. */
  async keys(): Promise<string[]> {
    const meshes = (await this.#storedIn("")).filter((name) => name !== "lost+found");
    return (await Promise.all(meshes.map((mesh) => this.keysIn(mesh)))).flat();
  }

  /** Returns the topics of a realm and of its tenants, each as `<realm>/<topic>`. */
  async keysIn(realm: string): Promise<string[]> {
    const names = await this.#storedIn(realm);
    const tenants = names.filter((name) => name.startsWith("@")).map((name) => this.keysIn(`${realm}/${name}`));
    const topics = names.filter(isTopicName).map((topic) => `${realm}/${topic}`);
    if (tenantOf(realm) === undefined) return [...topics, ...(await Promise.all(tenants)).flat()];
    // Skip empty folders. Earlier versions created a folder for each topic that a linked mesh had merely searched for.
    const hasEvents = await Promise.all(topics.map((topic) => this.has(topic)));
    return topics.filter((_, at) => hasEvents[at]);
  }

  namesIn(key: string): Promise<readonly string[]> {
    return this.#list(this.of(key));
  }

  /** Returns the names in a folder below `topics`, and the names that it should have according to the bounds. */
  async #storedIn(realm: string): Promise<string[]> {
    const [names, bounds] = await Promise.all([this.namesIn(realm), this.#list(this.#boundsIn(realm))]);
    return [...new Set([...names, ...boundedNames(bounds)])];
  }

  #list(folder: Folder): Promise<readonly string[]> {
    return this.#withPathInError(folder, () =>
      folder.list().catch((error) => (NOT_THERE.has(error.code) ? [] : Promise.reject(error))),
    );
  }
}
