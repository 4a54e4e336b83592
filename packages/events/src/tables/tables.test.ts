import { expect, test } from "vitest";
import type { TopicTable } from "../api/types.js";
import { VirtualMesh } from "../testing/index.js";

interface Price {
  readonly cents: number;
}

const keep = ["prices"];

function changed(table: TopicTable<Price>, key: string, cents: number | undefined): Promise<void> {
  return new Promise((resolve) => {
    const check = () => {
      if (table.get(key)?.cents === cents) resolve();
    };
    table.onChange(check);
    check();
  });
}

test("changes and deletions reach the tables of all nodes", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const till = mesh.start("till");
    const [here, there] = [await office.table<Price>("prices"), await till.table<Price>("prices")];
    await here.set("tea", { cents: 350 });
    await changed(there, "tea", 350);
    await there.set("tea", { cents: 360 }, { copies: 1 });
    await there.set("milk", { cents: 1 });
    await changed(here, "milk", 1);
    expect([...here]).toEqual([
      ["tea", { cents: 360 }],
      ["milk", { cents: 1 }],
    ]);
    await here.delete("tea");
    await changed(there, "tea", undefined);
    expect([there.size, [...there.keys()], there.has("tea")]).toEqual([1, ["milk"], false]);
    const late = await mesh.start("late").table<Price>("prices");
    expect([...late.entries()]).toEqual([["milk", { cents: 1 }]]);
  }));

test("a table opens after a restart without a network, and takes from the log what its damaged file lacks", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const till = mesh.start("till");
    const table = await till.table<Price>("prices");
    await (await office.table<Price>("prices")).set("tea", { cents: 350 });
    await changed(table, "tea", 350);
    await Promise.all([till.close(), office.close()]);
    const alone = mesh.start("till");
    const offline = await alone.table<Price>("prices");
    expect(offline.get("tea")).toEqual({ cents: 350 });
    await offline.set("milk", { cents: 2 });
    await alone.close();
    const files = mesh.machine("till").drive.textsAt("tables/shop");
    expect([...files.keys()]).toEqual(["prices.table"]);
    files.set("prices.table", "");
    const again = await mesh.start("till").table<Price>("prices", { from: "disk" });
    expect([...again.keys()]).toEqual(["milk"]);
  }));

test("a table accepts JSON under valid keys, and explains why it refuses other values", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const table = await office.table<unknown>("prices");
    for (const value of ["text", "7", 7, null, false, [1], { a: 1 }]) {
      await table.set("a", value);
      expect(table.get("a")).toEqual(value);
    }
    await expect(table.set("a", Buffer.from("x"))).rejects.toThrow("a table holds JSON");
    await expect(table.set("a", undefined)).rejects.toThrow("delete(key)");
    await expect(table.set("a/#", 1)).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
    await office.append("prices", "plain", { key: "b" });
    await new Promise<void>((resolve) => {
      table.onChange((key) => key === "b" && resolve());
      if (table.has("b")) resolve();
    });
    expect(table.get("b")).toBe("plain");
    await table.close();
    await expect(table.set("a", 1)).rejects.toMatchObject({ code: "MESH_E_CLOSED" });
  }));

test("events have keys and headers, expire, and are read by key from keepers and disks", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const till = mesh.start("till");
    for (let n = 0; n < 30; n++)
      await till.append("prices", n, {
        key: `${n % 2 === 0 ? "berlin" : "paris"}/till-${n % 3}`,
        headers: { n: `${n}` },
      });
    await till.append("prices", "old", { key: "berlin/till-0", expiresMs: 1 });
    await till.append("prices", "plain", { copies: 1 });
    const read = async (node: typeof office, options: object) => {
      const found = [];
      for await (const event of node.read<number>("prices", { live: false, ...options })) found.push(event);
      return found;
    };
    for (const node of [office, till, mesh.start("phone")]) {
      const berlin = await read(node, { key: "berlin/+" });
      expect(berlin.map(({ json }) => json())).toEqual(Array.from({ length: 15 }, (_, n) => 2 * n));
      expect(berlin[0]).toMatchObject({ key: "berlin/till-0", headers: { n: "0" }, missed: 0 });
      expect((await read(node, { key: "paris/till-1", last: 2 })).map(({ json }) => json())).toEqual([19, 25]);
      const rest = await read(node, { key: "berlin/#", after: berlin[9]!.position });
      expect(rest.map(({ json }) => json())).toEqual([20, 22, 24, 26, 28]);
      expect(await read(node, { key: "rome" })).toEqual([]);
      expect((await read(node, {})).at(-1)).toMatchObject({ key: undefined, headers: {} });
    }
    for (const wrong of [{ key: "" }, { key: "a/+" }, { headers: { a: 1 } }, { expiresMs: 0 }, { headers: "a" }])
      await expect(till.append("prices", "x", wrong as object)).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
    await expect(read(till, { key: "#/a" })).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
  }));

test("a table that has never caught up waits for a keeper each time, and opens with all values", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    const early = { timeoutMs: 100 };
    await till.append("prices", { cents: 1 }, { key: "milk" });
    for (let call = 0; call < 2; call++) await expect(till.table("prices", early)).rejects.toThrow("prices");
    const office = mesh.start("office", { keep });
    await office.append("prices", { cents: 2 }, { key: "tea" });
    const table = await till.table("prices");
    expect([...table.keys()].sort()).toEqual(["milk", "tea"]);
  }));

test("a program gets no event that expires while the program is busy, but a table keeps that event", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    for (const expiresMs of [undefined, 300, undefined, 300])
      await office.append("prices", expiresMs ?? 0, { key: "tea", expiresMs });
    const got: [unknown, boolean][] = [];
    for await (const { json, more } of office.read("prices", { live: false })) {
      got.push([json(), more]);
      await mesh.sleep(400);
    }
    expect(got).toEqual([
      [0, true],
      [0, false],
    ]);
    expect((await office.table("prices")).get("tea")).toBe(300);
  }));

test("a listener that throws causes a notice, and the other listeners still get each change", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const table = await office.table<Price>("prices");
    const error = new Error("no display");
    const keys: string[] = [];
    table.onChange(() => {
      throw error;
    });
    table.onChange((key) => keys.push(key));
    await table.set("tea", { cents: 350 });
    await table.set("milk", { cents: 1 });
    expect(keys).toEqual(["tea", "milk"]);
    expect(office.notices).toEqual(Array(2).fill({ kind: "listener-threw", error }));
  }));

test("a program that changes a value which it got does not change the table", () =>
  VirtualMesh.test(async (mesh) => {
    const table = await mesh.start("office", { keep }).table<{ sizes: { cents: number }[] }>("prices");
    const text = '{"sizes":[{"cents":350}],"__proto__":{"a":null}}';
    table.onChange((_, value) => value!.sizes.pop());
    await table.set("tea", JSON.parse(text));
    for (const value of [table.get("tea")!, ...table.values(), ...new Map(table).values()]) value.sizes[0]!.cents--;
    expect(JSON.stringify(table.get("tea"))).toBe(text);
  }));

test("a change right before close leaves the file alone after the table has closed, and is in the next table", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep, followsStored: false });
    const table = await office.table("prices");
    const file = () => mesh.machine("office").drive.textsAt("tables/shop").get("prices.table");
    const [, atClose] = await Promise.all([table.set("tea", 350), table.close().then(file)]);
    await mesh.sleep(1_000);
    expect(file()).toBe(atClose);
    expect((await office.table("prices")).get("tea")).toBe(350);
  }));
