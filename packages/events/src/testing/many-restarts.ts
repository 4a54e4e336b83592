/**
 * A test scenario in which one writer restarts very often, and is occasionally restored from an old backup.
 *
 * Two keepers store the writer's events, and restart in turns. A reader stores its position at long intervals. At the
 * end, a new keeper replaces both keepers, and the reader resumes from each position that it has ever stored.
 */
import { backUp, listEachOther, restore, textsOf } from "./topic-helpers.js";
import { VirtualMesh } from "./virtual-mesh.js";
import type { VirtualNode } from "./virtual-node.js";

const TOPIC = "sales";
const WRITER = "till";
const KEEPERS = ["office-1", "office-2"] as const;
/** Log files are small, so that the writer's incarnations are spread over many files. */
const MACHINE = { fileBytes: 64 * 1024 };
const KEEPER = { ...MACHINE, keep: [TOPIC] };
const KEEPER_RESTARTS = 20;
const CHECKPOINTS = 10;
const BACKUPS_PER_RESTORE = 5;
/**
 * The fraction of the writer's runs that wait for a keeper's confirmation. The other runs end before they have found a
 * keeper.
 */
const WAITING_SHARE = 0.2;
const COPY_TIMEOUT_MS = 120_000;

export interface RestartsOptions {
  readonly seed: number;
  readonly restarts: number;
  readonly restores: number;
}

export interface RestartsReport {
  /** The number of events that must not be lost. */
  readonly confirmed: number;
  /**
   * How many events reuse the sequence number `n` of an earlier event. That happens only after the writer was restored
   * from a backup.
   */
  readonly repeatedNumbers: number;
  /** The number of events on the writer's longest branch. */
  readonly longestBranch: number;
  /** Each entry names a read that lost or duplicated events. */
  readonly faults: readonly string[];
}

/** The reader's position at one moment, with the events that it had read by then. */
interface Checkpoint {
  readonly position: string;
  readonly texts: readonly string[];
}

export async function runRestarts(options: RestartsOptions): Promise<RestartsReport> {
  let report: RestartsReport | undefined;
  await VirtualMesh.test(async (mesh) => {
    report = await new Schedule(mesh).run(options);
  }, options.seed);
  return report!;
}

class Schedule {
  readonly #mesh: VirtualMesh;
  readonly #confirmed: string[] = [];
  /** These events may be only on the writer's disk, so a restored backup may erase them. */
  #unconfirmed: string[] = [];
  readonly #backups: Map<string, Uint8Array>[] = [];
  readonly #checkpoints: Checkpoint[] = [{ position: "", texts: [] }];
  readonly #numbers = new Set<number>();
  readonly #faults: string[] = [];

  constructor(mesh: VirtualMesh) {
    this.#mesh = mesh;
  }

  async run({ restarts, restores }: RestartsOptions): Promise<RestartsReport> {
    const mesh = this.#mesh;
    for (const name of KEEPERS) mesh.start(name, KEEPER);
    let restored = 0;
    for (let round = 1; round <= restarts; round++) {
      /**
       * Whether an action is due in this round. The action runs `times` times at even intervals, and never in the last
       * round.
       */
      const isDue = (times: number) => round < restarts && (round * (times + 1)) % restarts <= times;
      await this.#runWriter(round, round === restarts || mesh.random.chance(WAITING_SHARE));
      if (isDue(restores)) await this.#restoreBackup(++restored === restores);
      if (round === 1 || isDue(BACKUPS_PER_RESTORE * restores)) await this.#backUp();
      if (isDue(KEEPER_RESTARTS)) await this.#restartKeeper();
      if (isDue(CHECKPOINTS)) await this.#readOn();
    }
    await this.#readOn();
    await this.#replaceKeepers();
    await this.#resumeFromEachCheckpoint();
    return {
      confirmed: this.#confirmed.length,
      repeatedNumbers: this.#checkpoints.at(-1)!.texts.length - this.#numbers.size,
      longestBranch: Math.max(...this.#numbers),
      faults: this.#faults,
    };
  }

  /**
   * Runs the writer once. A keeper's confirmation of the last event also covers all earlier events on the writer's
   * disk, because those are pushed first.
   */
  async #runWriter(round: number, waitsForCopy: boolean): Promise<void> {
    const writer = this.#mesh.start(WRITER, MACHINE);
    const count = this.#mesh.random.intBetween(1, 2);
    for (let index = 1; index <= count; index++) {
      const text = `${round}.${index}`;
      const copies = waitsForCopy && index === count ? 1 : 0;
      await writer.append(TOPIC, text, { copies, timeoutMs: COPY_TIMEOUT_MS });
      this.#unconfirmed.push(text);
    }
    if (waitsForCopy) this.#confirmed.push(...this.#unconfirmed.splice(0));
    await this.#end(writer);
  }

  /** Ends a process in one of three ways: it closes, it is killed, or its machine loses power. */
  async #end(node: VirtualNode): Promise<void> {
    const { random } = this.#mesh;
    if (random.chance(0.1)) await node.close();
    else node.crash({ losesPower: random.chance(0.5) });
  }

  /** Only the first backup and the newest backup are kept. */
  async #backUp(): Promise<void> {
    this.#backups.splice(1, 1, await backUp(this.#mesh, WRITER, TOPIC));
  }

  /**
   * Normally restores the newest backup. That backup includes the most incarnations, so the writer's chain of
   * incarnations keeps growing. Only the last restore of the test uses the first backup.
   */
  async #restoreBackup(isLast: boolean): Promise<void> {
    const backup = this.#backups.at(isLast ? 0 : -1)!;
    await restore(this.#mesh, WRITER, TOPIC, backup);
    this.#unconfirmed = [];
  }

  async #restartKeeper(): Promise<void> {
    const name = this.#mesh.random.pick(KEEPERS);
    await this.#end(this.#nodeOf(name));
    this.#mesh.start(name);
  }

  /** The reader starts, continues from its last position, and stores a new position. */
  async #readOn(): Promise<void> {
    const reader = this.#mesh.start("desk");
    await listEachOther(this.#mesh, reader, ...KEEPERS.map((name) => this.#nodeOf(name)));
    const last = this.#checkpoints.at(-1)!;
    const texts = [...last.texts];
    let { position } = last;
    for await (const event of reader.read(TOPIC, { after: position, live: false })) {
      texts.push(event.text());
      position = event.position;
      this.#numbers.add(event.n);
    }
    this.#check(`the read up to checkpoint ${this.#checkpoints.length}`, texts);
    this.#checkpoints.push({ position, texts });
    await reader.close();
  }

  /** The writer stays switched off, so the new keeper gets all events from the old keepers. */
  async #replaceKeepers(): Promise<void> {
    const keeper = this.#mesh.start("office-3", KEEPER);
    const { length } = this.#checkpoints.at(-1)!.texts;
    await this.#mesh.sleep(60_000);
    const copied = await textsOf(keeper, TOPIC, { from: "disk" });
    this.#check("the disk of the new keeper", copied);
    if (copied.length < length) this.#faults.push(`the new keeper has ${copied.length} of ${length} events`);
    for (const name of KEEPERS) await this.#nodeOf(name).close();
    // Restart the new keeper, so that it has to learn the writer's incarnations from its own files.
    await keeper.close();
    this.#mesh.start("office-3");
  }

  async #resumeFromEachCheckpoint(): Promise<void> {
    for (const [index, { position, texts }] of this.#checkpoints.entries()) {
      // Each read uses a new process, which has learned nothing from the earlier reads.
      const reader = this.#mesh.start("desk");
      const rest = await textsOf(reader, TOPIC, { after: position });
      this.#check(`the read from checkpoint ${index} at the new keeper`, [...texts, ...rest]);
      await reader.close();
    }
  }

  /** Records a fault unless `texts` holds each confirmed event, and holds no event twice. */
  #check(what: string, texts: readonly string[]): void {
    const distinct = new Set(texts);
    const lost = this.#confirmed.filter((text) => !distinct.has(text));
    if (lost.length > 0) this.#faults.push(`${what} lacks ${lost.length} confirmed events, first ${lost[0]}`);
    if (distinct.size < texts.length) this.#faults.push(`${what} duplicates ${texts.length - distinct.size} events`);
  }

  #nodeOf(name: string): VirtualNode {
    return this.#mesh.machine(name).node!;
  }
}
