/** Injects random faults into the archive simulation. The faults hit machines, disks, the network and the bucket. */
import { backUp, restore, type UploadFault, type VirtualMachine } from "@meshwork/events/testing";
import { archivedText } from "./archived-text.js";
import { BUCKET_FOLDER, type Fault, TOPIC, type World } from "./world.js";

type Files = ReadonlyMap<string, Uint8Array>;

/**
 * The possible delays of an upload. The longest delay exceeds the bucket client's timeout of one minute. The keeper
 * then gives up on the upload, which still reaches the bucket after newer uploads.
 */
const LATE_MS = [300, 2_000, 8_000, 70_000];
/**
 * How long one keeper's upload to the archive is delayed to provoke a race between keepers. In this time, another
 * keeper can take over the uploading.
 */
const RACE_MS = 10_000;
const UPLOAD_TIMEOUT_MS = 60_000;

const tagsIn = (files: Files): string[] =>
  [...files.values()].flatMap(
    (bytes) =>
      Buffer.from(bytes)
        .toString("latin1")
        .match(/<sale \d+>/g) ?? [],
  );

export class Faults {
  readonly #world: World;
  readonly #backups = new Map<VirtualMachine, { readonly files: Files; readonly passes: string | undefined }>();
  /** By this time, all requests that a fault has delayed have completed or failed. */
  #quietAtMs = 0;
  #isSplit = false;

  constructor(world: World) {
    this.#world = world;
    if (world.plan.isRace) world.mesh.split(world.keepers[0]!.name, world.writers[0]!.name);
    world.mesh.bucket.faultOfUpload = (path) => this.#faultOfUpload(path);
  }

  #count(fault: string, target: string): void {
    this.#world.faults[fault] = (this.#world.faults[fault] ?? 0) + 1;
    this.#world.log(`FAULT ${fault} ${target}`);
  }

  #faultOfUpload(path: string): UploadFault | undefined {
    const { plan, mesh, nowMs } = this.#world;
    const { random } = mesh;
    if (plan.loss === "damage" && random.chance(0.1)) {
      this.#count("damaged-upload", path);
      this.#world.hasDamage = true;
      return { isDamaged: true };
    }
    if (!plan.faults.includes("bad-uploads") || random.chance(plan.isRace ? 0.1 : 0.6)) return undefined;
    const landsAfterMs = (plan.isRace ? RACE_MS : random.pick(LATE_MS)) * random.between(0.5, 1);
    const answer = random.weighted({ late: plan.isRace ? 30 : 4, fails: 5, hangs: 1 });
    this.#count(`upload-${answer}`, path);
    this.#quietAtMs = Math.max(
      this.#quietAtMs,
      nowMs + Math.max(landsAfterMs, answer === "hangs" ? UPLOAD_TIMEOUT_MS : 0),
    );
    return { landsAfterMs, hangs: answer === "hangs", fails: answer === "fails" };
  }

  /** Ends a random subset of the active faults, and may inject a new fault. */
  async next(): Promise<void> {
    const { mesh, plan } = this.#world;
    const { random, bucket } = mesh;
    this.#repair(0.4);
    if (plan.clockErrorMs !== 0 && random.chance(0.5)) this.#jumpClocks();
    if (random.chance(0.5)) await this.#inject(random.pick(plan.faults));
    // Choose objects that may be damaged or removed. The first and the last object are spared. A lost object is
    // detected by a gap in the objects' numbers, and losing the last object would leave no gap.
    const names = plan.loss === "damage" && random.chance(0.1) ? this.#world.objects.slice(1, -1) : [];
    if (names.length === 0) return;
    const path = `${BUCKET_FOLDER}/${random.pick(names)}`;
    const isRemoved = random.chance(0.5);
    this.#count(isRemoved ? "removed-object" : "damaged-object", path);
    this.#world.hasDamage = true;
    if (isRemoved) bucket.objects.delete(path);
    else bucket.damage(path);
  }

  /**
   * Sets the bucket's clock right or wrong. The keepers may jump with it, as they do if the bucket is a directory.
   * Nothing shows that the very first object has too early a time, so clocks go back only once a second object follows it.
   */
  #jumpClocks(): void {
    const { mesh, plan, objects } = this.#world;
    const isWrong =
      mesh.bucket.clockErrorMs === 0 &&
      (plan.clockErrorMs > 0 || objects.some((name) => Number.parseInt(name, 10) > 1));
    const errorMs = isWrong ? plan.clockErrorMs : 0;
    this.#count("clock", `${errorMs}`);
    this.#setClocks(errorMs, mesh.random.pick([0, errorMs]));
  }

  #setClocks(bucketErrorMs: number, keeperErrorMs: number): void {
    this.#world.mesh.bucket.clockErrorMs = bucketErrorMs;
    for (const keeper of this.#world.keepers) keeper.clockErrorMs = keeperErrorMs;
  }

  /** Ends all faults. Resolves when all delayed uploads have reached the bucket. */
  async end(): Promise<void> {
    const { mesh, nowMs } = this.#world;
    mesh.bucket.faultOfUpload = undefined;
    this.#isSplit ||= this.#world.plan.isRace;
    this.#setClocks(0, 0);
    this.#repair(1);
    await mesh.sleep(this.#quietAtMs - nowMs);
  }

  #repair(chance: number): void {
    const world = this.#world;
    const { mesh } = world;
    const { random, bucket } = mesh;
    for (const keeper of world.keepers) if (!keeper.isRunning && random.chance(chance)) world.start(keeper);
    if (bucket.outage !== undefined && random.chance(chance)) {
      if (bucket.outage === "silent") this.#quietAtMs = Math.max(this.#quietAtMs, world.nowMs + UPLOAD_TIMEOUT_MS);
      bucket.outage = undefined;
      world.log("the bucket is back");
    }
    if (this.#isSplit && random.chance(chance)) {
      this.#isSplit = false;
      mesh.heal();
      world.log("the network heals");
    }
  }

  async #inject(fault: Fault): Promise<void> {
    if (fault === "bad-uploads") return;
    const world = this.#world;
    const { mesh, keepers, writers } = world;
    const { random } = mesh;
    const machine = random.pick(fault.startsWith("writer") ? writers : keepers);
    if (!machine.isRunning) return;
    this.#count(fault, fault === "outage" ? "" : machine.name);
    switch (fault) {
      case "kill":
        return machine.node!.crash({ losesPower: random.chance(0.5) });
      case "stop":
        return world.stop(machine);
      case "lost-disk":
        return this.#setDisk(machine, new Map());
      case "replacement":
        await this.#setDisk(machine, new Map());
        keepers[keepers.indexOf(machine)] = world.addKeeper();
        return;
      case "backup":
        return this.#backUpOrRestore(machine);
      case "writer-backup":
        await this.#backUpOrRestore(machine);
        return world.start(machine);
      case "writer-leaves":
        machine.node!.crash();
        writers[writers.indexOf(machine)] = world.add("till");
        return;
      case "split":
        this.#isSplit = true;
        return mesh.split(machine.name, random.pick(writers).name);
      case "outage":
        mesh.bucket.outage ??= random.weighted({ refuses: 4, silent: 1 });
    }
  }

  async #backUpOrRestore(machine: VirtualMachine): Promise<void> {
    const backup = this.#backups.get(machine);
    const texts = machine.drive.textsAt("topics/shop");
    if (backup === undefined) {
      machine.node!.crash();
      this.#backups.set(machine, { files: await this.#filesOf(machine), passes: texts.get(".passes") });
      return;
    }
    await this.#setDisk(machine, backup.files);
    // A backup also has the passes of its writers.
    if (backup.passes !== undefined) texts.set(".passes", `${backup.passes}\n${texts.get(".passes") ?? ""}`);
  }

  #filesOf({ name }: VirtualMachine): Promise<Files> {
    return backUp(this.#world.mesh, name, TOPIC);
  }

  /**
   * Replaces the files of the simulated topic on a machine. An event is added to `destroyed` if afterwards neither a
   * keeper nor a sound bucket has it.
   */
  async #setDisk(machine: VirtualMachine, files: Files): Promise<void> {
    const { mesh, keepers, destroyed } = this.#world;
    machine.node!.crash();
    const before = keepers.includes(machine) ? tagsIn(await this.#filesOf(machine)) : [];
    await restore(mesh, machine.name, TOPIC, files);
    if (files.size === 0) machine.drive.textsAt("topics/shop").clear();
    const left = (await Promise.all(keepers.map((keeper) => this.#filesOf(keeper)))).flatMap(tagsIn);
    const archived = this.#world.plan.loss === "damage" ? "" : archivedText(mesh);
    for (const tag of before) if (!left.includes(tag) && !archived.includes(tag)) destroyed.add(tag);
  }
}
