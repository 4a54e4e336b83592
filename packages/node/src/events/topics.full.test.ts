/**
 * A randomised test with two writers, two keepers and a reader on real files. Each step restarts a node, wipes its
 * disk, or restores an old backup. After each step, both keepers must have all events. In the end, the reader must have
 * received each event once.
 */
import { cpSync, existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const STEPS = 30;
const [KEEPERS, WRITERS] = [
  ["office1", "office2"],
  ["till1", "till2"],
] as const;
type Name = (typeof KEEPERS)[number] | (typeof WRITERS)[number] | "page";

class Shop {
  readonly #network = new MemoryNodes();
  readonly #random: Random;
  readonly #nodes = new Map<Name, MeshNode>();
  readonly #read: string[] = [];
  #position = "";
  #count = 0;

  constructor(seed: number) {
    this.#random = new Random(seed);
  }

  async run(): Promise<void> {
    await this.#network.start("seed");
    for (const name of [...KEEPERS, ...WRITERS, "page"] as const) await this.#start(name);
    for (let step = 0; step < STEPS; step++) {
      await this.#step();
      for (let left = this.#random.int(3); left >= 0; left--) await this.#append(this.#random.pick(WRITERS));
      for (const keeper of KEEPERS) await expect.poll(() => this.#missingAt(keeper)).toEqual([]);
      if (this.#random.chance(0.5)) await this.#readOn();
    }
    await this.#readOn();
    expect(this.#read.length).toBe(this.#count);
    expect(new Set(this.#read).size).toBe(this.#count);
    await this.#network.close();
  }

  async #step(): Promise<void> {
    const keeper = this.#random.pick(KEEPERS);
    const writer = this.#random.pick(WRITERS);
    const backupOf = (folder: string) => `${folder}.backup`;
    const remove = (folder: string) => rmSync(folder, { recursive: true, force: true });
    const replace = (to: string, from: string) => {
      remove(to);
      if (existsSync(from)) cpSync(from, to, { recursive: true });
    };
    const steps = {
      restart: () => this.#restart(this.#random.pick([keeper, writer, "page"])),
      loseDisk: () => this.#restart(keeper, () => this.#foldersOf(keeper).forEach(remove)),
      backUp: async () => {
        for (const folder of this.#foldersOf(writer)) replace(backupOf(folder), folder);
      },
      restore: () =>
        this.#restart(writer, () => {
          const folders = this.#foldersOf(writer);
          if (folders.map(backupOf).some(existsSync)) for (const folder of folders) replace(folder, backupOf(folder));
        }),
    };
    await steps[this.#random.weighted({ restart: 3, loseDisk: 2, backUp: 2, restore: 2 })]();
  }

  /** The bounds come first, so that a copy of them is not ahead of the copy of the logs. */
  #foldersOf(name: Name): string[] {
    return ["ends", "topics"].map((folder) => join(this.#network.directory, name, folder));
  }

  async #start(name: Name): Promise<void> {
    const keep = name.startsWith("office") ? ["sales"] : [];
    const dataDir = join(this.#network.directory, name);
    this.#nodes.set(name, await this.#network.start(name.replace(/\d/, ""), { dataDir, keep }));
  }

  async #restart(name: Name, whileAway = () => {}): Promise<void> {
    await this.#nodes.get(name)!.close();
    whileAway();
    await this.#start(name);
  }

  async #append(writer: Name): Promise<void> {
    const copies = this.#random.int(2);
    const events = Array.from({ length: this.#random.intBetween(1, 5) }, () => `${++this.#count}`);
    await Promise.all(
      events.map((event) => this.#nodes.get(writer)!.append("sales", event, { copies, timeoutMs: 60_000 })),
    );
  }

  async #missingAt(keeper: Name): Promise<string[]> {
    const missing = new Set(Array.from({ length: this.#count }, (_, index) => `${index + 1}`));
    for await (const event of this.#nodes.get(keeper)!.read("sales", { live: false })) missing.delete(event.text());
    return [...missing];
  }

  async #readOn(): Promise<void> {
    for await (const event of this.#nodes.get("page")!.read("sales", { after: this.#position, live: false })) {
      this.#read.push(event.text());
      this.#position = event.position;
    }
  }
}

test.each(Array.from({ length: 20 }, (_, index) => index + 1))("no event is lost or duplicated with seed %i", (seed) =>
  new Shop(seed).run(),
);
