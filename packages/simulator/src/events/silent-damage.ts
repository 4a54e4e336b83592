/**
 * Tests the scrub in a small simulated mesh of its own. One of two copies of a topic is damaged, and nobody reads it.
 * The keeper restarts at random, with a wrong clock. Much later the other copy is lost, and a reader must still get
 * all events.
 */
import { type MachineOptions, textsOf, VirtualMesh } from "@meshwork/events/testing";

const TOPIC = "sales";
const FOLDER = `shop/${TOPIC}`;
const ROUND_MS = 20_000;
const YEAR_MS = 365 * 86_400_000;
/** How long the damage lies unread. A power cut loses up to half of a run, and an archive's round is 13 times as long. */
const UNREAD_MS = { logs: 6 * ROUND_MS, passes: 6 * ROUND_MS, objects: 30 * ROUND_MS };

type Damaged = keyof typeof UNREAD_MS;

/** Resolves with a description of what was lost, or with undefined. */
export async function silentDamage(seed: number, damaged: Damaged): Promise<string | undefined> {
  let loss: string | undefined;
  await VirtualMesh.test(async (mesh) => {
    const { random } = mesh;
    mesh.isClosed = damaged === "passes" || random.chance(0.5);
    // A keeper with a small disk has to get the events of a damaged object from their writer.
    const bytes = damaged === "objects" && random.chance(0.5) ? 2_000 : undefined;
    const keep = { [TOPIC]: damaged === "objects" ? { archive: true, bytes } : {} };
    const options: MachineOptions = { keep, fileBytes: 1_000, archiveEveryMs: 10_000 };
    let keeper = mesh.start("keeper", { ...options, scrubEveryMs: ROUND_MS });
    const other = damaged === "objects" ? undefined : mesh.start("other", options);
    const till = mesh.start("till");
    const sales = Array.from({ length: random.intBetween(15, 25) }, (_, n) => `sale ${n}`);
    for (const text of sales) await till.append(TOPIC, text, { copies: other === undefined ? 1 : 2 });
    if (bytes === undefined) await till.close();
    await mesh.sleep(random.between(30_000, 40_000));
    const how = await DAMAGES[damaged](mesh);
    for (const endMs = mesh.clock.nowMs() + UNREAD_MS[damaged]; mesh.clock.nowMs() < endMs; ) {
      if (random.chance(0.3)) {
        if (random.chance(0.5)) await keeper.close();
        else keeper.crash();
        mesh.machine("keeper").clockErrorMs = random.pick([0, 0, -mesh.clock.nowMs(), -YEAR_MS, YEAR_MS]);
        keeper = mesh.start("keeper");
      }
      await mesh.sleep(random.between(2, 4) * ROUND_MS);
    }
    for (const node of [keeper, other, till]) node?.crash();
    const last = damaged === "objects" ? mesh.start("successor", options) : mesh.start("keeper", options);
    // Read through another node, because a keeper does not check the passes of the events on its own disk.
    const desk = mesh.start("desk");
    const found = await textsOf(desk, TOPIC).catch((error: Error) => error);
    const lost = found instanceof Error ? [found.message] : sales.filter((text) => !found.includes(text));
    if (lost.length > 0) loss = `after ${how}: ${lost.join(", ")}`;
    for (const node of [desk, last]) await node.close();
  }, seed);
  return loss;
}

/** Each function damages the keeper's copy, and says how. */
const DAMAGES: Record<Damaged, (mesh: VirtualMesh) => Promise<string>> = {
  async logs(mesh) {
    const { random } = mesh;
    const disk = mesh.machine("keeper").drive.diskAt(`topics/${FOLDER}`);
    // The newest file is spared, because damage at the end of a log is the business of recovery.
    const name = random.pick(
      (await disk.list())
        .filter((each) => each.endsWith(".log"))
        .sort()
        .slice(0, -1),
    );
    const how = random.pick(["a flipped bit in", "a flipped bit in", "a cut of"]);
    if (how === "a cut of") disk.cut(name, random.next());
    else disk.damage(name, random.int(disk.bytesOf(name).length));
    return `${how} ${name}`;
  },
  async passes(mesh) {
    const { random } = mesh;
    const texts = mesh.machine("keeper").drive.textsAt("topics/shop");
    const text = texts.get(".passes")!;
    const at = random.int(text.length);
    const how = random.pick(["a flipped bit in", "a cut of", "the loss of"]);
    const flipped = `${text.slice(0, at)}${String.fromCharCode(text.charCodeAt(at) ^ 1)}${text.slice(at + 1)}`;
    if (how === "the loss of") texts.delete(".passes");
    else texts.set(".passes", how === "a cut of" ? text.slice(0, at) : flipped);
    return `${how} the passes`;
  },
  async objects({ random, bucket }) {
    const path = `${FOLDER}/${random.pick(bucket.namesIn(FOLDER).filter((name) => /^\d/.test(name)))}`;
    const how = random.pick(["a flipped bit in", "the loss of"]);
    if (how === "the loss of") bucket.objects.delete(path);
    else bucket.damage(path);
    return `${how} ${path}`;
  },
};
