/**
 * The named readers of HTTP clients. The node stores each reader's cursor in `readers/` of its data directory, so the
 * client has to store nothing.
 *
 * Owner: the routes of topics. Bound: `MAX_READERS`.
 */
import { join } from "node:path";
import { Cursor, CursorFiles, type CursorName, MAX_POSITION_CHARS } from "@meshwork/events";
import { NodeDisk, type Position, positionFromText, positionToText } from "@meshwork/log";
import { DecodeError, MeshError } from "@meshwork/protocol";
import { ClientError } from "../errors.js";

const MAX_READERS = 1_000;
const MAX_READERS_OF_CLIENT = 100;

export type ReaderName = CursorName;

interface Reader {
  readonly name: ReaderName;
  readonly cursor: Cursor;
}

export class Readers {
  readonly #disk: NodeDisk;
  readonly #isClient: (name: string) => boolean;
  readonly #onLost: (what: string) => void;
  readonly #readers = new Map<string, Reader>();
  #loading: Promise<void> | undefined;

  /** `isClient` tells whether a client of this name still exists. */
  constructor(dataDir: string, isClient: (name: string) => boolean, onLost: (what: string) => void) {
    this.#onLost = onLost;
    this.#isClient = isClient;
    this.#disk = new NodeDisk(join(dataDir, "readers"));
  }

  get size(): number {
    return this.#readers.size;
  }

  /** Resolves with undefined if the reader has confirmed nothing yet. */
  async positionOf(name: ReaderName): Promise<string | undefined> {
    await this.#load();
    const reader = this.#readers.get(idOf(name));
    return reader && positionToText(reader.cursor.position);
  }

  /** Counts the events that the reader has confirmed. Returns 0 before the cursors are loaded. */
  countOf(name: ReaderName): number {
    return this.#readers.get(idOf(name))?.cursor.position.distinctCount ?? 0;
  }

  /** Resolves when the confirmation is on the disk. Throws MESH_E_INVALID_INPUT or MESH_E_OVERLOADED. */
  async confirm(name: ReaderName, given: string): Promise<void> {
    await this.#load();
    const id = idOf(name);
    if (!this.#readers.has(id)) await this.#makeRoom(name.client);
    const reader = this.#readers.get(id) ?? { name, cursor: new Cursor(new CursorFiles(this.#disk, name)) };
    const position = checkedPosition(reader.cursor, given);
    this.#readers.set(id, reader);
    await reader.cursor.confirm(position);
  }

  async #makeRoom(client: string): Promise<void> {
    const readers = this.#readers;
    if (readers.size >= MAX_READERS)
      for (const { name } of [...readers.values()]) if (!this.#isClient(name.client)) await this.forget(name);
    const own = [...readers.values()].filter(({ name }) => name.client === client);
    if (readers.size >= MAX_READERS || own.length >= MAX_READERS_OF_CLIENT)
      throw new MeshError("MESH_E_OVERLOADED", `${client} has ${own.length} readers, and all clients ${readers.size}`);
  }

  /** The next stream of this reader begins like that of a new reader. */
  async forget(name: ReaderName): Promise<void> {
    await this.#load();
    const reader = this.#readers.get(idOf(name));
    this.#readers.delete(idOf(name));
    await reader?.cursor.reset();
  }

  #load(): Promise<void> {
    this.#loading ??= this.#read().catch((error) => {
      this.#loading = undefined;
      throw new MeshError("MESH_E_DATA_DIR", `the positions of readers: ${(error as Error).message}`, { cause: error });
    });
    return this.#loading;
  }

  async #read(): Promise<void> {
    const { cursors, lost } = await CursorFiles.loadAll(this.#disk);
    for (const { files, position } of cursors)
      this.#readers.set(idOf(files.name), { name: files.name, cursor: new Cursor(files, position) });
    if (lost > 0) this.#onLost(`the positions of ${lost} readers are damaged, so they begin anew`);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#readers.values()].map(({ cursor }) => cursor.idle()));
  }
}

const idOf = ({ client, topic, name }: ReaderName): string => `${client} ${topic} ${name}`;

const invalid = (detail: string) => new ClientError("MESH_E_INVALID_INPUT", detail);

/** The cursor's next position has to fit into its file, and has to be readable after a restart. */
function checkedPosition(cursor: Cursor, given: string): Position {
  try {
    const position = positionFromText(given.slice(0, MAX_POSITION_CHARS));
    const next = positionToText(cursor.including(position));
    if (next.length > MAX_POSITION_CHARS) throw invalid("the position is too long");
    positionFromText(next);
    return position;
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw invalid("the body holds no position of this topic");
  }
}
