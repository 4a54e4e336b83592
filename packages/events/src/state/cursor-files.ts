/**
 * Stores a cursor on this node, in two small files. Each write replaces the older file, so a crash at any moment leaves
 * the other file whole.
 */
import { createHash } from "node:crypto";
import { type Disk, type Position, positionFromText, positionToText } from "@meshwork/log";
import { checkedLine, parseCheckedLine } from "./checked-line.js";
import type { CursorStore } from "./cursor.js";

/** A position of 10,000 writers has about this length. A file cannot hold a much longer one. */
export const MAX_POSITION_CHARS = 1024 * 1024;

export interface CursorName {
  readonly client: string;
  /** The key of the topic. */
  readonly topic: string;
  readonly name: string;
}

/** Tells how often an operator has deleted or rewound a reader in the mesh. */
export interface Epoch {
  readonly deletedMs: number;
  readonly rewinds: number;
}

interface Content extends CursorName {
  readonly epoch?: Epoch | undefined;
  /** Counts the writes. The file with the higher count is the newer one. */
  readonly turn: number;
  readonly position: string;
}

export interface StoredCursor {
  readonly files: CursorFiles;
  readonly position: Position;
}

export class CursorFiles implements CursorStore {
  readonly name: CursorName;
  /** Set if the mesh has this cursor, too. The next write stores it. */
  epoch: Epoch | undefined;
  readonly #disk: Disk;
  #turn: number;

  constructor(disk: Disk, { client, topic, name }: CursorName, turn = 0, epoch?: Epoch) {
    this.epoch = epoch;
    this.name = { client, topic, name };
    this.#disk = disk;
    this.#turn = turn;
  }

  /** Returns all cursors of a folder, and the number of files of which no whole counterpart is left. */
  static async loadAll(disk: Disk): Promise<{ readonly cursors: readonly StoredCursor[]; readonly lost: number }> {
    const newest = new Map<string, Content>();
    const damaged: string[] = [];
    for (const file of await disk.list()) {
      const stem = file.replace(/\.\d$/, "");
      const content = await contentOf(disk, file);
      if (content === undefined) damaged.push(stem);
      else if (content.turn >= (newest.get(stem)?.turn ?? 0)) newest.set(stem, content);
    }
    const cursors = [...newest.values()].map((content) => ({
      files: new CursorFiles(disk, content, content.turn, content.epoch),
      position: positionFromText(content.position),
    }));
    return { cursors, lost: damaged.filter((stem) => !newest.has(stem)).length };
  }

  async save(position: Position): Promise<void> {
    const turn = this.#turn + 1;
    const content: Content = { ...this.name, epoch: this.epoch, turn, position: positionToText(position) };
    const line = Buffer.from(checkedLine(content));
    const name = `${this.#stem}.${turn % 2}`;
    const existing = await this.#disk.open(name).catch(() => undefined);
    const file = existing ?? (await this.#disk.create(name, line));
    try {
      // The rest of a longer, earlier line stays in the file, behind the line break.
      await existing?.write(line, 0);
    } finally {
      await file.close();
    }
    this.#turn = turn;
  }

  async remove(): Promise<void> {
    const start = `${this.#stem}.`;
    for (const file of await this.#disk.list()) if (file.startsWith(start)) await this.#disk.remove(file);
  }

  get #stem(): string {
    const { client, topic, name } = this.name;
    return createHash("sha256").update(`${client} ${topic} ${name}`).digest("hex").slice(0, 32);
  }
}

async function contentOf(disk: Disk, name: string): Promise<Content | undefined> {
  const file = await disk.open(name);
  try {
    const text = (await file.read(0, Math.min(await file.size(), 2 * MAX_POSITION_CHARS))).toString();
    return parseCheckedLine(text.slice(0, Math.max(0, text.indexOf("\n"))));
  } finally {
    await file.close();
  }
}
