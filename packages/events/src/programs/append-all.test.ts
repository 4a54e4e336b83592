import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/virtual-mesh.js";

const keep = ["visits"];

test("a list, a generator and an async generator are stored in their order, whatever the events are", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const till = mesh.start("till");
    const marked = Buffer.from("e3915c0f7ad826b4ff", "hex");
    const large = "x".repeat(200_000);
    const list = ["tea", Buffer.from("milk"), { item: "sugar" }, 7, marked, "", large, "é€😀"];
    expect(await till.appendAll("visits", list, { copies: 1 })).toBe(list.length);
    function* numbers() {
      for (let number = 0; number < 20_000; number++) yield `visit ${number}`;
    }
    const before = till.append("visits", "before");
    expect(await till.appendAll("visits", numbers())).toBe(20_000);
    expect(await before).toBe(list.length + 1);
    async function* letters() {
      yield* ["a", "b"];
    }
    expect(await till.appendAll("visits", letters())).toBe(2);
    expect(await till.append("visits", "last")).toBe(20_000 + list.length + 4);
    const texts: string[] = [];
    for await (const { text, body } of office.read("visits")) {
      texts.push(body.length === marked.length && body[0] === 0xe3 ? "marked" : text());
      if (texts.at(-1) === "last") break;
    }
    expect(texts.slice(0, 9)).toEqual(["tea", "milk", '{"item":"sugar"}', "7", "marked", "", large, "é€😀", "before"]);
    expect([texts[9], texts[20_008], ...texts.slice(-3)]).toEqual(["visit 0", "visit 19999", "a", "b", "last"]);
  }));

test("the events of one call can have keys, and a value that cannot be an event is refused", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await office.appendAll("visits", [{ id: "a" }, { id: "b" }], {
      labels: (event) => ({ key: (event as { id: string }).id }),
    });
    const keys: (string | undefined)[] = [];
    for await (const { key } of office.read("visits", { live: false })) keys.push(key);
    expect(keys).toEqual(["a", "b"]);
    for (const wrong of ["text", Buffer.from("bytes"), 7, undefined])
      await expect(office.appendAll("visits", wrong as never)).rejects.toMatchObject({ code: "MESH_E_BAD_ARGUMENT" });
    await expect(office.appendAll("visits", ["c", Promise.resolve(1)])).rejects.toThrow(
      "the first 1 events are stored",
    );
  }));
