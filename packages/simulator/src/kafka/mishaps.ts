/** Injects the faults that end a process, and then change its disk or its options. */
import { folderOfTopic, type VirtualDrive } from "@meshwork/events/testing";
import { END_DAMAGES } from "@meshwork/log/testing";
import { type Backup, backUpDrive, restoreDrive } from "../disks/drive-backup.js";
import { isUsable } from "../events/stage.js";
import type { Mishap } from "./plan.js";
import type { Site } from "./site.js";
import { type KafkaWorld, serialsOn, TOPIC } from "./world.js";

const LOG_FOLDER = folderOfTopic(TOPIC);
const PORT_FOLDER = "kafka";
/** An epoch counts seconds, and a real restore takes at least a few of them. */
const RESTORE_MS = 3_000;

const filesIn = (drive: VirtualDrive, folder: string, pattern: RegExp): [folder: string, name: string][] =>
  [...drive.diskAt(folder).names, ...drive.textsAt(folder).keys()]
    .filter((name) => pattern.test(name))
    .map((name) => [folder, name]);

const ledgerFilesOn = (drive: VirtualDrive) => [
  ...filesIn(drive, LOG_FOLDER, /^offsets/),
  ...filesIn(drive, PORT_FOLDER, /^ranges/),
];

const showsEarlierRange = (drive: VirtualDrive): boolean =>
  filesIn(drive, LOG_FOLDER, /^(followed|offsets(\.copy)?)$/).length > 0 ||
  (`${[...drive.textsAt(PORT_FOLDER).values()]}`.includes(TOPIC) && serialsOn(drive).length > 0);

async function remove(drive: VirtualDrive, [folder, name]: readonly [string, string]): Promise<void> {
  if (!drive.textsAt(folder).delete(name)) await drive.diskAt(folder).remove(name);
}

export class Mishaps {
  readonly counts: Record<string, number> = {};
  readonly #world: KafkaWorld;
  /** Holds the first backup that has succeeded, by its machine. */
  readonly #backups = new Map<Site, Backup>();

  constructor(world: KafkaWorld) {
    this.#world = world;
  }

  step(): void {
    const { random, plan, sites } = this.#world;
    const mishap = random.pick(plan.mishaps);
    const site = this.#pick(mishap === "restore" ? [...this.#backups.keys()] : sites);
    if (site !== undefined) void this.#inject(mishap, site);
  }

  /** Begins a backup if the run may need one. */
  backUp(): void {
    const { plan, sites } = this.#world;
    const site = plan.mishaps.includes("restore") && this.#backups.size === 0 ? this.#pick(sites) : undefined;
    if (site !== undefined) void this.#backUp(site);
  }

  /** Prefers the first site, which is a keeper. */
  #pick(sites: readonly Site[]): Site | undefined {
    const { random } = this.#world;
    const usable = sites.filter(({ machine }) => isUsable(machine.node!));
    return usable[random.chance(0.5) ? 0 : random.int(usable.length)];
  }

  async #inject(mishap: Mishap, site: Site): Promise<void> {
    const world = this.#world;
    const { random } = world;
    const { drive } = site.machine;
    const node = site.machine.node!;
    const end = random.pick(["stop", "crash", "power"] as const);
    world.log(`fault: ${mishap} after ${end} at ${site.name}`);
    if (end === "stop") void world.stop(node, 0);
    else node.crash({ losesPower: end === "power" });
    await node.ended;
    if (world.phase !== "faults") return;
    this.counts[mishap] = (this.counts[mishap] ?? 0) + 1;
    const before = serialsOn(drive);
    await this.#changes[mishap](site, drive);
    if (!showsEarlierRange(drive)) site.note("no-trace");
    const after = new Set(serialsOn(drive));
    const lost = new Set(before.filter((serial) => !after.has(serial)));
    if (lost.size === 0) return;
    world.log(`${site.name} loses ${[...lost]}`);
    world.onDamage(site.name, [...lost]);
  }

  /** Copies the disk of a running node, as `mesh backup` does. */
  async #backUp(site: Site): Promise<void> {
    const { mesh, random } = this.#world;
    const { drive, node } = site.machine;
    this.#world.log(`a backup of ${site.name} begins`);
    const pause = async () => void (random.chance(0.1) && (await node!.life.sleep(random.int(30))));
    const copying = backUpDrive(drive, { pause, sleep: (ms) => mesh.sleep(ms) }).catch(() => undefined);
    const backup = await Promise.race([copying, node!.ended]);
    if (backup?.faults.length === 0 && this.#backups.size === 0) this.#backups.set(site, backup);
    this.#world.log(`the backup of ${site.name} ends with ${backup?.faults.length} faults`);
  }

  /** The node can take the loss of the end of its log for an interrupted write, unless it has recorded that end. */
  #harmLog(site: Site, isAtEnd: boolean): void {
    const { history, nowMs } = this.#world;
    const isUnclean = history.since(nowMs).some(({ kind, machine }) => machine === site.name && kind !== "stopped");
    site.note("log");
    if (isAtEnd && isUnclean) site.note("setback");
  }

  readonly #changes: Record<Mishap, (site: Site, drive: VirtualDrive) => unknown> = {
    "no-port": (site) => {
      site.startsWithoutPort = true;
    },
    "ledger-damage": async (site, drive) => {
      const { random } = this.#world;
      site.note("ledger");
      for (const [folder, name] of random.sample(ledgerFilesOn(drive), random.intBetween(1, 3))) {
        const [disk, texts] = [drive.diskAt(folder), drive.textsAt(folder)];
        const how = random.pick(["flipped", "cut", "removed"]);
        const text = texts.get(name);
        const at = random.int(text?.length ?? disk.bytesOf(name).length);
        this.#world.log(`${name} is ${how} at ${at}`);
        if (how === "removed") await remove(drive, [folder, name]);
        else if (text !== undefined)
          texts.set(name, text.slice(0, at) + (how === "cut" ? "" : `?${text.slice(at + 1)}`));
        else if (how === "cut") disk.cut(name, random.next());
        else disk.damage(name, at);
      }
    },
    "lost-ledger": async (site, drive) => {
      const { random } = this.#world;
      const isWhole = random.chance(0.3);
      site.note("ledger");
      for (const file of filesIn(drive, LOG_FOLDER, /^offsets/)) await remove(drive, file);
      for (const file of isWhole ? filesIn(drive, PORT_FOLDER, /./) : []) await remove(drive, file);
    },
    "lost-log-file": async (site, drive) => {
      const files = filesIn(drive, LOG_FOLDER, /\.log$/).sort();
      if (files.length === 0) return;
      const file = this.#world.random.pick(files);
      this.#world.log(`${file[1]} is removed, of ${files.length} files`);
      this.#harmLog(site, file === files.at(-1));
      await remove(drive, file);
    },
    "damaged-log": (site, drive) => {
      const how = this.#world.random.pick(END_DAMAGES);
      this.#world.log(`the end of ${drive.diskAt(LOG_FOLDER).damageEnd(how)} is ${how}`);
      this.#harmLog(site, how !== "flipped bit");
    },
    restore: (site, drive) => {
      const { nowMs } = this.#world;
      site.note("log", "ledger", "setback");
      site.offUntilMs = nowMs + RESTORE_MS;
      restoreDrive(drive, this.#backups.get(site)!);
    },
  };
}
