import { expect, test } from "vitest";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";

const KEEPER = { keep: { sales: { archive: true } } };
const FOLDER = "shop/mesh.groups.sales";
const HOUR_MS = 3_600_000;

/** Resolves with the events that a named reader has not confirmed before, and confirms them. */
async function bill(node: VirtualNode, reader = "billing"): Promise<string[]> {
  const texts: string[] = [];
  for await (const event of node.read("sales", { reader, live: false })) {
    texts.push(event.text());
    await event.done();
  }
  return texts;
}

/** Starts a worker. The returned list grows with each of its jobs. */
async function check(node: VirtualNode): Promise<string[]> {
  const texts: string[] = [];
  await node.work("sales", { group: "fraud" }, ({ text }) => void texts.push(text()));
  return texts;
}

/** Prepares a bucket that holds the event "tea", which the reader and the group have already processed. */
async function fillBucket(mesh: VirtualMesh): Promise<void> {
  const office = mesh.start("office", KEEPER);
  await office.append("sales", "tea");
  const checked = await check(office);
  await bill(office);
  await mesh.until(() => checked.length > 0);
  await office.close();
}

test.each([
  ["sales", true],
  ["*", false],
])("groups and named readers go on after all keepers of %s have lost their disks (closed: %s)", (name, isClosed) =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = isClosed;
    const keep = { [name]: { archive: true } };
    const keepers = ["a", "b", "c"].map((each) => mesh.start(each, { keep, archiveEveryMs: 20_000 }));
    const till = mesh.start("till");
    await till.appendAll("sales", ["tea", "milk"], { copies: 3 });
    await check(till);
    await bill(till);
    await mesh.sleep(70_000);
    expect(mesh.bucket.namesIn(FOLDER)).toHaveLength(1);
    for (const node of [till, ...keepers]) node.crash();
    mesh.bucket.delayMs = [500, 900];
    mesh.start("new", { keep });
    const page = mesh.start("page");
    await page.append("sales", "rice");
    const [checked, billed] = await Promise.all([check(page), bill(page)]);
    await mesh.sleep(30_000);
    expect({ checked, billed }).toEqual({ checked: ["rice"], billed: ["rice"] });
  }),
);

test("an empty keeper lets no group or reader begin anew while the bucket is unreachable", () =>
  VirtualMesh.test(async (mesh) => {
    await fillBucket(mesh);
    mesh.bucket.outage = "refuses";
    const keeper = mesh.start("new", KEEPER);
    await expect(bill(keeper)).rejects.toMatchObject({ code: "MESH_E_ARCHIVE" });
    const checking = check(keeper);
    await mesh.sleep(20_000);
    mesh.bucket.outage = undefined;
    await keeper.append("sales", "rice");
    await mesh.sleep(60_000);
    expect([await checking, await bill(keeper)]).toEqual([["rice"], ["rice"]]);
  }));

test("a keeper with its own records serves groups while the bucket is silent, and leaves nothing behind", () =>
  VirtualMesh.test(async (mesh) => {
    await fillBucket(mesh);
    mesh.bucket.outage = "silent";
    const office = mesh.start("office");
    await office.append("sales", "rice");
    const checked = await check(office);
    await mesh.sleep(20_000);
    expect(checked).toEqual(["rice"]);
    expect(await office.close()).toEqual({ timers: 0, files: 0, streams: 0 });
  }));

test("a damaged upload does not replace the earlier copy, and the next copy replaces both", () =>
  VirtualMesh.test(async (mesh) => {
    await fillBucket(mesh);
    const office = mesh.start("office");
    await bill(office, "audit");
    mesh.bucket.faultOfUpload = (path) => ({ isDamaged: path.startsWith(FOLDER) });
    await office.close();
    expect(mesh.bucket.namesIn(FOLDER)).toHaveLength(2);
    mesh.bucket.faultOfUpload = undefined;
    const keeper = mesh.start("new", KEEPER);
    expect([await bill(keeper), await bill(keeper, "audit")]).toEqual([[], ["tea"]]);
    await keeper.close();
    expect(mesh.bucket.namesIn(FOLDER)).toHaveLength(1);
  }));

test("a download that is damaged on its way does not make readers begin anew", () =>
  VirtualMesh.test(async (mesh) => {
    await fillBucket(mesh);
    const keeper = mesh.start("new", KEEPER);
    const bucket = keeper.host.bucket!;
    const { get } = bucket;
    bucket.get = async (folder, name, signal) => {
      if (folder !== FOLDER) return get(folder, name, signal);
      bucket.get = get;
      return Buffer.from("damaged");
    };
    expect(await bill(keeper)).toEqual([]);
  }));

test("the copies of keepers that were split add up", () =>
  VirtualMesh.test(async (mesh) => {
    await fillBucket(mesh);
    const keepers = ["a", "b"].map((name) => mesh.start(name, KEEPER));
    mesh.split("a");
    for (const keeper of keepers) expect(await bill(keeper, keeper.name)).toEqual(["tea"]);
    await Promise.all(keepers.map((keeper) => keeper.close()));
    const keeper = mesh.start("new", KEEPER);
    for (const reader of ["a", "b", "billing"]) expect(await bill(keeper, reader)).toEqual([]);
  }));

test("a copy does not grow with the confirmations of a reader, and an idle keeper makes none", () =>
  VirtualMesh.test(async (mesh) => {
    const { bucket } = mesh;
    const office = mesh.start("office", KEEPER);
    await office.appendAll("sales", Array(200).fill("tea"));
    await bill(office);
    await mesh.sleep(2.5 * HOUR_MS);
    expect(bucket.objects.get(`${FOLDER}/${bucket.namesIn(FOLDER)}`)!.body.length).toBeLessThan(1_000);
    const { requestCount } = bucket;
    await mesh.sleep(2 * HOUR_MS);
    expect(bucket.requestCount).toBe(requestCount);
  }));
