/** Tests how a node answers `mesh.directory` requests that have a filter, or an invalid body. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { Directories } from "../directory/directories.js";
import { decodeRemoteDirectory, MAX_FOUND, readFilter } from "../directory/remote-directory.js";
import { directoryOf, idOf, signedRecord } from "../testing/directory.js";
import { sample } from "../values/sample.js";
import { DirectoryAnswers } from "./directory-answers.js";

/**
 * Returns a simulated node's answer to a directory request. The node's mesh, "mesh1", has twenty brokers and one
 * registry that uses a relay. The node also observes a second mesh.
 */
function ask(body: unknown, mayRead = true) {
  const own = directoryOf(
    "mesh1",
    Array.from({ length: 20 }, (_, index) => index + 1),
  );
  const relayUrl = "https://relay.example/";
  own.apply(signedRecord(30, { type: "registry", tags: { zone: "a" }, relayUrl }), {}, 0);
  const machines = [own, directoryOf("mesh2", [40])];
  const directories = new Directories("n", idOf(0), new Map(machines.map((machine) => [machine.mesh, machine])));
  const views = { of: () => ({ isWhole: mayRead, hasMesh: () => mayRead, hasNode: () => mayRead }) };
  const answers = new DirectoryAnswers({
    mesh: "mesh1",
    directories,
    views: views as never,
    links: undefined as never,
  });
  const request = { from: { id: idOf(99) }, json: () => body } as Parameters<typeof answers.answer>[0];
  return decodeRemoteDirectory((answers.answer(request) as { body: string }).body);
}

test("an answer to a filter has at most eight members of the node's own mesh, with tags and relay", () => {
  expect(ask({ type: "broker" })).toHaveLength(MAX_FOUND);
  expect(ask({}).every(({ mesh }) => mesh === "mesh1")).toBe(true);
  const registry = { id: idOf(30), tags: { zone: "a" }, relayUrl: "https://relay.example/" };
  for (const filter of [{ type: "registry" }, { tags: { zone: "a" } }, { id: idOf(30) }])
    expect(ask(filter)).toMatchObject([registry]);
  expect([ask({ tags: { zone: "b" } }), ask({ type: "nobody" }), ask({}, false)]).toEqual([[], [], []]);
});

test("without a filter, the answer is the whole directory, as earlier versions expect", () => {
  expect(ask(null).length).toBeGreaterThan(MAX_FOUND);
  expect(ask(null).some(({ mesh }) => mesh === "mesh2")).toBe(true);
});

test("any body is either a filter or MESH_E_BAD_ARGUMENT", () => {
  const invalid = expect.objectContaining({ code: "MESH_E_BAD_ARGUMENT" });
  for (const body of [1, "broker", { type: 1 }, { type: "?" }, { id: "xyz" }, { tags: "a" }])
    expect(() => readFilter(body)).toThrow(invalid);
  fc.assert(
    fc.property(fc.jsonValue(), (body) => {
      try {
        readFilter(body);
      } catch (error) {
        expect(error).toEqual(invalid);
      }
    }),
    { seed: 20_260_101 },
  );
});

test("a sample has each item at most once", () => {
  expect(sample([1, 2, 3], 5, () => 0.5).sort()).toEqual([1, 2, 3]);
  expect(sample([1, 2, 3], 2, () => 0)).toEqual([1, 2]);
});
