import { expect, test } from "vitest";
import { textsOf, VirtualMesh } from "../testing/index.js";

const KEEPER = { keep: ["sales"] };
const OTHER = { code: "MESH_E_OTHER_REQUEST" };

test("repeated appends store one event: at the same time, later, and after a power cut", () =>
  VirtualMesh.test(async (mesh) => {
    let office = mesh.start("office", KEEPER);
    const append = (body: string, idempotencyKey: string, key?: string) =>
      office.append("sales", body, { idempotencyKey, key });
    expect(await Promise.all([append("tea", '"1"'), append("tea", '"1"'), append("milk", "1")])).toEqual([1, 1, 2]);
    for (let start = 0; start < 2; start++) {
      expect([await append("tea", '"1"'), await append("milk", "1")]).toEqual([1, 2]);
      await expect(append("rum", "1")).rejects.toMatchObject(OTHER);
      await expect(append("milk", "1", "berlin")).rejects.toMatchObject(OTHER);
      office.crash({ losesPower: true });
      office = mesh.start("office", KEEPER);
    }
    expect(await textsOf(office, "sales")).toEqual(["tea", "milk"]);
  }));

test("appends with and without a key keep their order, and a stop stores them all", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEPER);
    const appends = [
      office.append("sales", "1", { idempotencyKey: "a" }),
      office.append("sales", "2"),
      office.appendAll("sales", ["3", "4"], { idempotencyKey: "b" }),
      office.appendAll("sales", ["3", "4"], { idempotencyKey: "b" }),
      office.appendAll("sales", ["5"]),
      office.append("sales", "6", { idempotencyKey: "c" }),
    ];
    await office.close();
    expect(await Promise.all(appends)).toEqual([1, 2, 2, 2, 1, 6]);
    expect(await textsOf(mesh.start("office", KEEPER), "sales")).toEqual([..."123456"]);
  }));

test("a repeated append waits for its copies again", () =>
  VirtualMesh.test(async (mesh) => {
    const options = { idempotencyKey: "1", copies: 1, timeoutMs: 2_000 };
    let till = mesh.start("till");
    const timedOut = { code: "MESH_E_TIMEOUT" };
    await expect(till.append("sales", "tea", options)).rejects.toMatchObject(timedOut);
    await expect(till.append("sales", "tea", options)).rejects.toMatchObject(timedOut);
    till.crash();
    till = mesh.start("till");
    await expect(till.appendAll("sales", ["tea"], options)).rejects.toMatchObject({ ...timedOut, stored: 1 });
    const office = mesh.start("office", KEEPER);
    expect(await till.append("sales", "tea", { ...options, timeoutMs: 60_000 })).toBe(1);
    expect(await textsOf(office, "sales", { from: "disk" })).toEqual(["tea"]);
    office.crash();
    await till.append("sales", "milk");
    expect(await till.append("sales", "tea", options)).toBe(1);
  }));

test("a repeated appendAll stores only the rest, and refuses other events", () =>
  VirtualMesh.test(async (mesh) => {
    let office = mesh.start("office", KEEPER);
    const options = { idempotencyKey: "import", labels: (event: unknown) => ({ key: `${event}` }) };
    async function* breaking() {
      yield* "ab";
      throw new Error("the source broke");
    }
    await expect(office.appendAll("sales", breaking(), options)).rejects.toThrow("the source broke");
    office.crash();
    office = mesh.start("office", KEEPER);
    expect(await office.appendAll("sales", [..."abc"], options)).toBe(3);
    for (const other of ["ab", "axcd"])
      await expect(office.appendAll("sales", [...other], options)).rejects.toMatchObject(OTHER);
    expect(await textsOf(office, "sales")).toEqual([..."abc"]);
  }));

test("a program may empty its list while appendAll looks up the key", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEPER);
    const batch = ["tea", "milk"];
    const appending = office.appendAll("sales", batch, { idempotencyKey: "1" });
    batch.length = 0;
    expect(await appending).toBe(2);
  }));

test("a key that the node could not recognise again is refused", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEPER);
    const wrong = ["", 7, "x".repeat(257), "\ud800"].map((idempotencyKey) => ({ idempotencyKey }));
    for (const options of [...wrong, { idempotencyKey: "1", headers: { "idempotency-key": "2" } }])
      await expect(office.append("sales", "tea", options as never)).rejects.toMatchObject({
        code: "MESH_E_BAD_OPTION",
      });
  }));

test.each([{ compact: true }, { bytes: 4_000 }])("a key outlasts its event under the limit %j, and restarts", (sales) =>
  VirtualMesh.test(async (mesh) => {
    const start = () => mesh.start("office", { keep: { sales }, fileBytes: 2_000 });
    let office = start();
    const append = (body: string) => office.append("sales", body, { key: "tea", idempotencyKey: "one" });
    const appendAll = () =>
      office.appendAll("sales", [..."ab"], { labels: () => ({ key: "tea" }), idempotencyKey: "all" });
    await append("old");
    await appendAll();
    for (let round = 0; round < 2; round++) {
      office.crash();
      office = start();
      for (let n = 0; n < 12; n++) await office.append("sales", mesh.random.bytes(1_000), { key: "tea" });
      await mesh.sleep(1_000);
    }
    office.crash({ losesPower: true });
    office = start();
    expect([await append("old"), await appendAll()]).toEqual([1, 2]);
    await expect(append("other")).rejects.toMatchObject(OTHER);
    expect((await textsOf(office, "sales")).filter((text) => text.length <= 3)).toEqual([]);
  }),
);
