/** The machines of one run with Kafka ports, and all records that programs have written in it. */
import type { KeepLimits } from "@meshwork/events";
import { folderOfTopic, type VirtualDrive } from "@meshwork/events/testing";
import type { TestRecord } from "@meshwork/kafka/testing";
import { Random } from "@meshwork/protocol/testing";
import { archivedText } from "../archive/archived-text.js";
import { batchesOn } from "../events/damages.js";
import type { Disturbance } from "../events/history.js";
import { Stage } from "../events/stage.js";
import { drawPlan, type KafkaPlan } from "./plan.js";
import { Site } from "./site.js";

export const TOPIC = "sales";
const ARCHIVE_EVERY_MS = 2_000;
/** This limit holds about a third of the records of a run. */
const KEPT_BYTES = 3_000;

/** A record from a producer, or an event from `append`. */
export interface Written extends TestRecord {
  /** The value and a header hold this number, so that it can be found in a fetched record and on a disk. */
  readonly serial: number;
  readonly key: string | Buffer | null;
  readonly site: Site;
  readonly atMs: number;
  /** These two fields are set for a producer's record. */
  readonly producer?: string;
  readonly partition?: number;
  acknowledgedAtMs?: number;
}

export const serialsIn = (text: string): number[] =>
  [...text.matchAll(/"serial":(\d+)/g)].map(([, digits]) => Number(digits));

export const serialsOn = (drive: VirtualDrive): number[] =>
  batchesOn(drive.diskAt(folderOfTopic(TOPIC))).flatMap(({ batch }) => serialsIn(batch.bytes.toString("latin1")));

export class KafkaWorld extends Stage<KafkaPlan> {
  readonly mainTopic = TOPIC;
  readonly sites: Site[] = [];
  /** The index of each entry is its serial number. */
  readonly written: Written[] = [];
  /** Counts what the judges have checked, to show that they had something to judge. */
  readonly counts: Record<string, number> = {};
  hasAcceptedLoss = false;

  constructor(seed: number, isTraced: boolean, changes: Partial<KafkaPlan> = {}) {
    const random = new Random(seed, "kafka");
    super(seed, random, drawPlan(random, changes), isTraced);
    const { keepers, shop, policy, fileBytes, partitions, copies } = this.plan;
    const limits: Record<typeof policy, KeepLimits> = {
      keep: {},
      compact: { compact: true },
      retention: { bytes: KEPT_BYTES },
      archive: { archive: true, bytes: KEPT_BYTES / 2 },
    };
    const keep = { [TOPIC]: limits[policy] };
    for (let n = 1; n <= keepers; n++)
      this.addMachine(`keeper${n}`, { keep, fileBytes, archiveEveryMs: ARCHIVE_EVERY_MS });
    if (shop === "writer") this.addMachine("shop", { fileBytes });
    if (shop === "leaf") this.addMachine("shop", { fileBytes, leaf: {} }).drive.syncEveryMs = random.pick([0, 5_000]);
    const settings = { partitions: new Map([[TOPIC, partitions]]), copies };
    for (const machine of this.mesh.machines) this.sites.push(new Site(this, machine, settings));
  }

  isKeeper(machine: string): boolean {
    return machine.startsWith("keeper");
  }

  topicToDamage(): string {
    return TOPIC;
  }

  siteOf(machine: string): Site {
    return this.sites.find(({ name }) => name === machine)!;
  }

  override start(machine: Site["machine"]): void {
    const site = this.siteOf(machine.name);
    if (machine.isRunning || this.phase === "over") return;
    if (site.offUntilMs > this.nowMs) this.mesh.clock.after(site.offUntilMs - this.nowMs, () => this.start(machine));
    else {
      super.start(machine);
      site.start(machine.node!);
    }
  }

  /** Records that a fault has just taken these records from the machine's log. */
  override onDamage(machine: string, serials: readonly number[]): void {
    const site = this.siteOf(machine);
    const left = new Set(this.mesh.machines.flatMap(({ drive }) => serialsOn(drive)));
    site.note("log");
    for (const serial of serials) {
      site.lost.add(serial);
      if (!left.has(serial)) this.casualtiesOf(TOPIC).destroyed.add(serial);
    }
  }

  /** Whether a fault has taken any copy of the record. */
  isHarmed({ serial }: Written): boolean {
    return this.sites.some(({ lost }) => lost.has(serial));
  }

  /** Whether a fault has taken the record's last copy on a disk, and the archive lacks the record too. */
  isDestroyed({ serial }: Written): boolean {
    return this.casualtiesOf(TOPIC).destroyed.has(serial) && !serialsIn(archivedText(this.mesh)).includes(serial);
  }

  /** Without a site, a disturbance of any machine counts. */
  hasHad(kind: Disturbance["kind"], site: Site | undefined, sinceMs = 0): boolean {
    return this.history.since(sinceMs).some((each) => each.kind === kind && (!site || each.machine === site.name));
  }

  count(name: string, by = 1): void {
    this.counts[name] = (this.counts[name] ?? 0) + by;
  }
}
