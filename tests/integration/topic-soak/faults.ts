/**
 * The faults that the soak test injects. The test's random seed decides which fault comes when, which member it
 * affects, and how long it lasts.
 */
import { cp, open, readdir, rm, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import { Random } from "@meshwork/protocol/testing";
import { sleep } from "../../kit/wait.mjs";
import type { Member } from "./member.js";

/** The operations that a fault can perform on members. */
export interface Ground {
  note(text: string): void;
  kill(member: Member): Promise<void>;
  /** Starts a member, and resolves when it runs. On a full disk, the start is retried until there is room. */
  start(member: Member): Promise<void>;
  /**
   * Damages or replaces a member's files, but only if other members have all of its events. The caller must kill or
   * freeze the member first. `change` alters the files, and returns a description for the test's log. `noticedInMs` is
   * how long a member that was only frozen may keep writing to a file that `change` has deleted.
   */
  changeDisk(member: Member, change: () => Promise<string>, noticedInMs?: number): Promise<void>;
}

type Fault = (ground: Ground, member: Member, random: Random) => Promise<void>;

export type FaultName = keyof typeof WEIGHTS;

/** How often each fault comes, compared with the others. */
const WEIGHTS = { kill: 6, freeze: 4, leave: 2, backup: 3, restore: 5, file: 4, bit: 4, disk: 2, full: 2 };
const MAX_PAUSE_MS = 5_000;
const MAX_BACKUPS = 2;
/**
 * How long a running node gets to notice that its newest file was deleted, and to write the file again. Killing the
 * node earlier would lose the newest events.
 */
const NOTICE_MS = 5_000;
const NO_FILE = "it has no events yet";

export interface PlannedFault {
  /** The pause after the previous fault. */
  readonly pauseMs: number;
  readonly name: FaultName;
  readonly member: Member;
  readonly random: Random;
}

/** Yields an endless sequence of faults, chosen from `names`. */
export function* plannedFaults(
  seed: number,
  members: readonly Member[],
  names: readonly string[] = Object.keys(WEIGHTS),
): Generator<PlannedFault> {
  const random = new Random(seed, "faults");
  for (;;) {
    const name = random.weighted(WEIGHTS);
    if (!names.includes(name)) continue;
    const struck = members.filter((member) => canStrike(name, member));
    const pauseMs = random.int(MAX_PAUSE_MS);
    const own = random.fork();
    if (struck.length > 0) yield { pauseMs, name, member: own.pick(struck), random: own };
  }
}

function canStrike(name: FaultName, { hasLog, smallDisk }: Member): boolean {
  if (name === "kill" || name === "freeze" || name === "leave") return true;
  return name === "full" ? smallDisk !== undefined : hasLog;
}

export const FAULTS: Readonly<Record<FaultName, Fault>> = {
  async kill(ground, member, random) {
    await ground.kill(member);
    await away(random);
    await ground.start(member);
  },

  async freeze(ground, member, random) {
    const ms = random.int(15_000);
    ground.note(`${member.name} freezes for ${ms} ms`);
    member.freeze();
    await sleep(ms);
    member.thaw();
  },

  async leave(ground, member, random) {
    ground.note(`${member.name} leaves`);
    await member.leave();
    await away(random);
    await ground.start(member);
  },

  async backup(ground, member, random) {
    const isStopped = random.chance(0.5);
    if (isStopped) await ground.kill(member);
    const backup = join(member.directory, `backup-${Date.now()}`);
    await copy(member.dataDir, backup);
    ground.note(`${member.name} gets a backup while it ${isStopped ? "is stopped" : "runs"}`);
    member.backups.push(backup);
    if (member.backups.length > MAX_BACKUPS) await rm(member.backups.shift()!, { recursive: true });
    if (isStopped) await ground.start(member);
  },

  /** Restores the member's oldest backup. If there is no backup yet, it takes one instead. */
  async restore(ground, member, random) {
    const [backup] = member.backups;
    if (backup === undefined) return FAULTS.backup(ground, member, random);
    await damage(ground, member, random, async () => {
      await rm(member.dataDir, { recursive: true });
      await copy(backup, member.dataDir);
      return `the backup ${backup.slice(member.directory.length + 1)} replaces its directory`;
    });
  },

  async file(ground, member, random) {
    await damageFile(ground, member, random, async () => {
      const path = await pickFile(member, random);
      if (path === undefined) return NO_FILE;
      const how = random.pick(["is deleted", "is cut in half", "is emptied"]);
      if (how === "is deleted") await rm(path);
      else await truncate(path, how === "is emptied" ? 0 : Math.floor((await sizeOf(path)) / 2));
      return `${path.slice(member.dataDir.length + 1)} ${how}`;
    });
  },

  async bit(ground, member, random) {
    await damageFile(ground, member, random, async () => {
      const path = await pickFile(member, random);
      if (path === undefined) return NO_FILE;
      const size = await sizeOf(path);
      const [at, bit] = [random.int(size), random.int(8)];
      const file = await open(path, "r+");
      const byte = Buffer.alloc(1);
      await file.read(byte, 0, 1, at);
      await file.write(Buffer.from([byte[0]! ^ (1 << bit)]), 0, 1, at);
      await file.close();
      return `bit ${bit} of byte ${at} of ${path.slice(member.dataDir.length + 1)} flips`;
    });
  },

  async disk(ground, member, random) {
    await damage(ground, member, random, () => loseDisk(member));
  },

  async full(ground, member, random) {
    ground.note(`the disk of ${member.name} is full`);
    member.smallDisk!.fill();
    await sleep(random.int(10_000));
    let started = Promise.resolve();
    if (random.chance(0.5)) {
      await ground.kill(member);
      started = ground.start(member);
    }
    await sleep(random.int(10_000));
    member.smallDisk!.makeRoom();
    ground.note(`the disk of ${member.name} has room again`);
    await started;
  },
};

async function damage(ground: Ground, member: Member, random: Random, change: () => Promise<string>): Promise<void> {
  await ground.kill(member);
  await ground.changeDisk(member, change);
  await away(random);
  await ground.start(member);
}

/**
 * Damages a file. In half of the cases, the node is killed first and restarted afterwards. Otherwise the node keeps
 * running and has to notice the damage.
 */
async function damageFile(...[ground, member, random, change]: Parameters<typeof damage>): Promise<void> {
  if (random.chance(0.5)) return damage(ground, member, random, change);
  member.freeze();
  await ground.changeDisk(member, async () => `${await change()} while the node runs`, NOTICE_MS);
  member.thaw();
  await sleep(NOTICE_MS);
}

export async function loseDisk(member: Member): Promise<string> {
  await rm(member.dataDir, { recursive: true, force: true });
  return "its directory is lost";
}

/**
 * Waits for a random downtime of up to 20 s, which is usually short. For comparison, the other nodes need up to 5 s to
 * notice that a node is down.
 */
async function away(random: Random): Promise<void> {
  await sleep(random.length(20_000));
}

async function pickFile(member: Member, random: Random): Promise<string | undefined> {
  const names = (await readdir(member.logDir).catch(() => [])).filter((name) => name.endsWith(".log")).sort();
  return names.length === 0 ? undefined : join(member.logDir, random.pick(names));
}

const sizeOf = async (path: string) => (await stat(path)).size;

/** Copies a directory without its sockets. */
async function copy(from: string, to: string): Promise<void> {
  await cp(from, to, { recursive: true, filter: (path) => !path.endsWith(".sock") });
}
