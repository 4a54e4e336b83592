/** Tests when a keeper pauses while it packs an object. */
import { afterEach, expect, test, vi } from "vitest";
import { eventually } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import { objectsIn } from "./names.js";
import { batchesIn, openObject } from "./object-format.js";
import { INLINE_PACKER } from "./packer.js";

const EVENT = Buffer.alloc(32 * 1024, "tea");
const EVENTS_IN_OBJECT = 32;
const KEEPER = { keep: { sales: { archive: true } }, fileBytes: EVENTS_IN_OBJECT * EVENT.length };

afterEach(() => void vi.restoreAllMocks());

/** Starts a keeper. For each object that it packs, `packings` lists the virtual times at which it compresses a piece. */
function startKeeper(mesh: VirtualMesh, onPiece = () => {}) {
  const keeper = mesh.start("office", KEEPER);
  const packings: number[][] = [];
  const { compressAll } = INLINE_PACKER;
  async function* recorded(pieces: AsyncIterable<Uint8Array>) {
    const times: number[] = [];
    for await (const piece of pieces) {
      times.push(mesh.clock.nowMs());
      onPiece();
      yield piece;
    }
    packings.push(times);
  }
  vi.spyOn(INLINE_PACKER, "compressAll").mockImplementation((pieces) => compressAll(recorded(pieces)));
  const append = async (count: number) => {
    for (let n = 0; n < count; n++) await keeper.append("sales", EVENT);
  };
  const appendAtOnce = (count: number) => Promise.all(Array.from({ length: count }, () => append(1)));
  const untilPacked = (count: number) => eventually(mesh, () => expect(packings.length).toBeGreaterThanOrEqual(count));
  return { keeper, packings, append, appendAtOnce, untilPacked };
}

async function archivedNumbers({ bucket }: VirtualMesh): Promise<number[]> {
  const numbers: number[] = [];
  for (const object of objectsIn(bucket.namesIn("shop/sales").map((name) => ({ name, bytes: 0, storedAtMs: 0 })))) {
    const open = await openObject(object, bucket.objects.get(`shop/sales/${object.name}`)!.body, INLINE_PACKER);
    for (const { first } of batchesIn((await open.body()).batches)) numbers.push(first);
  }
  return numbers;
}

const upTo = (count: number) => Array.from({ length: count }, (_, at) => at + 1);

test("a keeper without a backlog pauses after each slice", () =>
  VirtualMesh.test(async (mesh) => {
    const { keeper, packings, append, untilPacked } = startKeeper(mesh);
    await append(EVENTS_IN_OBJECT);
    await untilPacked(1);
    const times = packings[0]!;
    expect(times).toHaveLength(EVENTS_IN_OBJECT);
    expect(Math.min(...times.slice(1).map((ms, at) => ms - times[at]!))).toBeGreaterThanOrEqual(8);
    await keeper.close();
    expect(await archivedNumbers(mesh)).toEqual(upTo(EVENTS_IN_OBJECT));
  }));

test("a keeper with a backlog packs whole chunks of its log", () =>
  VirtualMesh.test(async (mesh) => {
    const { packings, appendAtOnce, untilPacked } = startKeeper(mesh);
    await appendAtOnce(3 * EVENTS_IN_OBJECT);
    await untilPacked(2);
    for (const times of packings.slice(0, 2)) expect(times.length).toBeLessThanOrEqual(5);
  }));

test.each(["many events arrive", "it closes"])("a keeper stops pausing when %s", (cause) =>
  VirtualMesh.test(async (mesh) => {
    let interruption: Promise<unknown> | undefined;
    const { keeper, packings, append, appendAtOnce, untilPacked } = startKeeper(mesh, () => {
      interruption ??= cause === "it closes" ? keeper.close() : appendAtOnce(EVENTS_IN_OBJECT);
    });
    await append(EVENTS_IN_OBJECT);
    await untilPacked(1);
    await interruption;
    expect(packings[0]!.length).toBeLessThan(EVENTS_IN_OBJECT / 2);
  }),
);

test("a keeper that pauses reports a damaged batch, and leaves it out of the object", () =>
  VirtualMesh.test(async (mesh) => {
    const { keeper, append, untilPacked } = startKeeper(mesh);
    await append(EVENTS_IN_OBJECT - 1);
    const disk = mesh.machine("office").drive.diskAt("topics/shop/sales");
    disk.damage(disk.names.find((name) => name.endsWith(".log"))!, 4.5 * EVENT.length);
    await append(2);
    await untilPacked(1);
    await keeper.close();
    expect(keeper.notices.map(({ kind }) => kind)).toContain("damaged-file");
    expect(await archivedNumbers(mesh)).toEqual(upTo(EVENTS_IN_OBJECT + 1).filter((n) => n !== 5));
  }));
