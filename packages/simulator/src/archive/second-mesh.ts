/**
 * A trial mesh that has the name and the bucket of the simulated mesh, but not its authority. Its keeper tries to
 * upload, to expire objects, and to delete the topic by a rule. This class also judges that keeper (verdict `foreign`).
 */
import { textsOf, VirtualMesh } from "@meshwork/events/testing";
import { ARCHIVE_EVERY_MS, BUCKET_FOLDER, EVENT_BYTES, FILE_BYTES, TOPIC, type World } from "./world.js";

const SHARE_OF_SCHEDULES = 0.3;
const EVENTS = 6;
/** The trial keeper's `days`. They are so short that nearly every object of the real mesh counts as expired. */
const MAX_AGE_MS = 2_000;

export class SecondMesh {
  readonly mesh: VirtualMesh;
  /** Resolves when the trial has ended. Undefined until it has begun. */
  done: Promise<void> | undefined;
  readonly #world: World;
  readonly #isPlanned: boolean;

  constructor(world: World, seed: number) {
    this.#world = world;
    // The trial has its own random numbers, so that it does not change the real mesh's schedule.
    this.mesh = new VirtualMesh(seed + 2 ** 30, world.mesh);
    this.#isPlanned = this.mesh.random.chance(SHARE_OF_SCHEDULES);
    // Two open meshes of one name cannot be told apart, so at least one of the two meshes is closed.
    this.mesh.isClosed = !world.plan.isClosed || this.mesh.random.chance(0.6);
    this.mesh.bucket.onChange = (change, path) => world.find("foreign", `the second mesh has ${change} ${path}`);
  }

  /** Begins the trial at a random step after the real mesh's first upload, and counts it in `counts`. */
  startIfDue(counts: Record<string, number>): void {
    const { random, bucket } = this.mesh;
    if (!this.#isPlanned || this.done !== undefined || this.#world.objects.length === 0 || random.chance(0.5)) return;
    counts["second-mesh"] = 1;
    // An archive of an earlier version has no marker of its owner.
    const isUnmarked = random.chance(0.5);
    this.#world.log(`FAULT second-mesh ${JSON.stringify({ isClosed: this.mesh.isClosed, isUnmarked })}`);
    for (const path of bucket.objects.keys())
      if (isUnmarked && path.startsWith(`${BUCKET_FOLDER}/owner-`)) bucket.objects.delete(path);
    this.done = this.#run().catch((error) => this.#world.find("foreign", `the trial has failed: ${error}`));
  }

  async #run(): Promise<void> {
    const { mesh } = this;
    const find = (what: string) => this.#world.find("foreign", `the second mesh ${what}`);
    const keeper = mesh.start("trial", {
      keep: { [TOPIC]: { archive: true, bytes: FILE_BYTES, days: MAX_AGE_MS / 86_400_000 } },
      fileBytes: FILE_BYTES,
      archiveEveryMs: ARCHIVE_EVERY_MS,
    });
    const texts = Array.from({ length: EVENTS }, (_, at) => `<trial ${at}>`);
    for (const text of texts) {
      await keeper.append(TOPIC, text.padEnd(EVENT_BYTES));
      await mesh.sleep(mesh.random.between(0, ARCHIVE_EVERY_MS));
    }
    const read = (await textsOf(keeper, TOPIC)).map((text) => text.trim());
    if (`${read}` !== `${texts}`) find(`reads ${read}`);
    if (!keeper.notices.some(({ kind }) => kind === "foreign-archive")) find("has not warned");
    if (mesh.isClosed) {
      mesh.signRules([{ topic: TOPIC, isDeleted: true }], keeper.name);
      await mesh.sleep(ARCHIVE_EVERY_MS);
    }
    const left = await keeper.close();
    if (left.timers + left.files + left.streams > 0) this.#world.find("leftovers", `trial: ${JSON.stringify(left)}`);
  }
}
