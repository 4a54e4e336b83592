/**
 * Lets shops open more streams than a keeper with little processor time can accept within their timeout. The keeper must
 * work through them, instead of spending its time on streams that the shops have given up.
 */
import { textsOf, type VirtualMesh, type VirtualNode } from "@meshwork/events/testing";

/** A shop may open each stream this often: once with each timeout that is too short for the keeper, and once more. */
const MAX_ATTEMPTS = 4;

/** Resolves with the number of streams that the keeper got. Rejects with the finding if a promise is broken. */
export async function overloadKeeper(mesh: VirtualMesh, hasLeaves: boolean): Promise<number> {
  const { random } = mesh;
  const office = mesh.start("office", { keep: ["*"] });
  const shops = ["paris", "rome"].map((name) => mesh.start(name, hasLeaves ? { leaf: {} } : {}));
  await mesh.sleep(5_000);
  const topics = ["sales", "stock", "staff"];
  const streams = 2 * shops.length * topics.length;
  const { processor } = office.network;
  processor.openingMs = random.intBetween(15_000, 45_000) / streams;

  let done = 0;
  const use = async (shop: VirtualNode, topic: string) => {
    await shop.append(topic, "sold");
    for await (const _ of shop.read(topic, { live: true, key: "office" })) if (++done === streams / 2) return;
  };
  for (const topic of topics) await office.append(topic, "opened", { key: "office" });
  for (const shop of shops) for (const topic of topics) void use(shop, topic).catch(() => {});
  const withinMs = (MAX_ATTEMPTS + 1) * streams * processor.openingMs;
  const countStored = async () => (await Promise.all(topics.map((topic) => textsOf(office, topic)))).flat().length;
  const isDone = async () => done === streams / 2 && (await countStored()) === (shops.length + 1) * topics.length;
  for (const endMs = mesh.clock.nowMs() + withinMs; !(await isDone()); await mesh.sleep(5_000))
    if (mesh.clock.nowMs() > endMs) throw new Error(`${done} readers are served after ${processor.openings} streams`);
  if (processor.openings > MAX_ATTEMPTS * streams)
    throw new Error(`the keeper got ${processor.openings} streams for ${streams}`);
  return processor.openings;
}
