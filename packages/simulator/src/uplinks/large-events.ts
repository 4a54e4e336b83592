/**
 * Moves large events over an uplink that fails before one of them has passed. Each event must arrive once and unchanged,
 * and the uplink must carry little more than the events themselves.
 */
import type { VirtualMesh, VirtualNode } from "@meshwork/events/testing";

const TOPIC = "photos";
const KEEPER = { keep: [TOPIC] };
const MAX_OUTAGES = 20;
/** An outage may waste the data that is under way, and the messages that open new streams. */
const WASTE_BYTES = 10_000;

/** What the shop does over its uplink. */
export const TRANSFERS = ["push", "live read", "read", "read of a key", "table", "pull", "job"] as const;
type Transfer = (typeof TRANSFERS)[number];

interface LargeEvents {
  readonly transfer: Transfer;
  readonly isLeaf: boolean;
}

/** Resolves with the number of outages. Rejects with the finding if a promise is broken. */
export async function moveLargeEvents(mesh: VirtualMesh, { transfer, isLeaf }: LargeEvents): Promise<number> {
  const { random } = mesh;
  const compression = random.pick(["on", "off"] as const);
  const office = mesh.start("office", { ...KEEPER, compression });
  const role = transfer === "pull" ? KEEPER : isLeaf && transfer !== "job" ? { leaf: {} } : {};
  const shop = mesh.start("shop", { ...role, compression });
  const uplink = mesh.linkOf(shop, office);
  await mesh.sleep(5_000);

  // Base64 shrinks by a quarter, so frames are deflated, and yet a large event stays large.
  const textOf = (bytes: number) => JSON.stringify(Buffer.from(random.bytes((3 * bytes) / 4)).toString("base64"));
  const largeBytes = 4_000 * random.intBetween(30, 50);
  const texts = [40, largeBytes, 40, 40].map(textOf);
  // The uplink lasts for 45 s, and carries a third of the large event in that time.
  const upMs = 45_000;
  uplink.bytesPerMs = largeBytes / 3 / upMs;
  if (transfer !== "push") mesh.split("shop");
  for (const [n, text] of texts.entries())
    await (transfer === "push" ? shop : office).append(TOPIC, text, { key: `photo/${n}` });
  const arrived = receive(mesh, transfer, transfer === "push" ? office : shop);
  const hasAll = async () => (await arrived()).length >= texts.length;

  let outages = 0;
  for (mesh.heal(); !(await hasAll()); outages++) {
    if (outages === MAX_OUTAGES) throw new Error(`the events have not arrived after ${uplink.carriedBytes} bytes`);
    await mesh.sleep(upMs);
    // In some outages only the shop notices that its streams are dead.
    if (random.chance(0.3)) for (const end of uplink.ends) end.life === shop.life && end.fail("no answer");
    else {
      mesh.split("shop");
      await mesh.sleep(random.intBetween(20_000, 60_000));
      mesh.heal();
    }
  }
  if (`${await arrived()}` !== `${texts}`) throw new Error("events are changed, repeated or out of order");
  // A table that is not current reads on two streams. A keeper gets the office's events by a push and by a pull.
  const allowedBytes =
    (transfer === "table" || transfer === "pull" ? 2 : 1) * (largeBytes + (outages + 1) * WASTE_BYTES);
  if (uplink.carriedBytes! > allowedBytes)
    throw new Error(`${uplink.carriedBytes} bytes were sent for ${largeBytes} bytes, in ${outages} outages`);
  return outages;
}

/** Starts the program that receives the events. Returns a function that lists the events that it has got so far. */
function receive(mesh: VirtualMesh, transfer: Transfer, node: VirtualNode): () => Promise<readonly string[]> {
  if (transfer === "push" || transfer === "pull")
    return async () => {
      const texts: string[] = [];
      for await (const event of node.read(TOPIC, { live: false, from: "disk" })) texts.push(event.text());
      return texts;
    };
  const texts: string[] = [];
  let after: string | undefined;
  const read = async () => {
    const key = transfer === "read of a key" ? "photo/+" : undefined;
    for await (const event of node.read(TOPIC, { live: transfer === "live read", after, key })) {
      texts.push(event.text());
      after = event.position;
    }
  };
  let values = (): readonly string[] => texts;
  const open = async () => {
    const table = await node.table(TOPIC);
    values = () => [...table.keys()].sort().map((key) => JSON.stringify(table.get(key)));
  };
  const work = async () => void (await node.work(TOPIC, { group: "print" }, (event) => void texts.push(event.text())));
  const start = (): Promise<void> =>
    (transfer === "table" ? open() : transfer === "job" ? work() : read()).catch(() => mesh.sleep(1_000).then(start));
  void start();
  return async () => values();
}
