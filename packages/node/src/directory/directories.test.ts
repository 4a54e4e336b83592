/**
 * Tests that `Directories` merges the directories of several meshes. The test uses real `Directory` state machines and
 * forwards their changes, as the membership protocol does.
 */

import { processProblems } from "@meshwork/base/system";
import type { Directory } from "@meshwork/protocol";
import { expect, test, vi } from "vitest";
import { declareDead, directoryOf, idOf, signedRecord } from "../testing/directory.js";
import { Directories } from "./directories.js";

function over(...machines: readonly Directory[]) {
  const directories = new Directories(
    "n",
    idOf(0),
    new Map(machines.map((machine) => [machine.mesh, machine])),
    processProblems,
  );
  const carry = () => {
    for (const machine of machines) for (const change of machine.takeChanges()) directories.changed(change);
  };
  carry();
  return { directories, carry };
}

test("a member that was declared dead cannot be resolved by name until it returns", () => {
  const machine = directoryOf("mesh1", [1, 2, 3]);
  const { directories, carry } = over(machine);
  const name = `mesh1.broker.${idOf(1).slice(0, 6)}`;
  expect(directories.resolve(name).id).toBe(idOf(1));
  declareDead(machine, 1, [2, 3], 1_000);
  carry();
  expect(() => directories.resolve(name)).toThrow(expect.objectContaining({ code: "MESH_E_UNKNOWN_NAME" }));
  expect(directories.entries().map(({ id }) => id)).not.toContain(idOf(1));
  machine.apply(signedRecord(1, { sequence: 2 }), {}, 2_000);
  carry();
  expect(directories.resolve(name).id).toBe(idOf(1));
  expect(directories.departed()).toEqual([]);
});

test("a suspected member stays in the directory and can be resolved", () => {
  const machine = directoryOf("mesh1", [1, 2]);
  const { directories, carry } = over(machine);
  machine.suspect(idOf(1), 500);
  carry();
  expect(directories.resolve(idOf(1)).suspectedSinceMs).toBe(500);
  expect(directories.size).toBe(3);
});

test("the departed members of all meshes form one list, newest first, which can be filtered", () => {
  const [one, two] = [directoryOf("mesh1", [1, 2, 3]), directoryOf("mesh2", [4, 5])];
  const { directories } = over(one, two);
  declareDead(one, 1, [2, 3], 1_000);
  two.apply(signedRecord(4, { mesh: "mesh2", sequence: 2, status: "leaving" }), {}, 2_000);
  one.apply(signedRecord(2, { type: "broker", sequence: 2, status: "leaving" }), {}, 3_000);
  const departures = (filter?: Parameters<typeof directories.departed>[0]) =>
    directories.departed(filter).map(({ entry, state, sinceMs }) => [entry.id, state, sinceMs]);
  expect(departures()).toEqual([
    [idOf(2), "left", 3_000],
    [idOf(4), "left", 2_000],
    [idOf(1), "dead", 1_000],
  ]);
  expect(departures({ mesh: "mesh2" })).toEqual([[idOf(4), "left", 2_000]]);
  expect(departures({ type: "gateway" })).toEqual([]);
  expect(directories.departed()[2]?.by).toEqual([idOf(2), idOf(3)]);
});

test("the index of names is correct again after changes were dropped", () => {
  const machine = directoryOf("mesh1", [1, 2]);
  const { directories } = over(machine);
  machine.apply(signedRecord(1, { sequence: 2, status: "leaving" }), {}, 1_000);
  machine.apply(signedRecord(3), {}, 1_000);
  machine.takeChanges();
  directories.changed({ kind: "lagged", missed: 2, atMs: 1_000 });
  expect(() => directories.resolve(idOf(1))).toThrow(expect.objectContaining({ code: "MESH_E_UNKNOWN_NAME" }));
  expect(directories.resolve(idOf(3)).id).toBe(idOf(3));
});

test("loops over changes end when the node closes, and so do those that start later", async () => {
  const { directories } = over(directoryOf("mesh1", [1]));
  const open = directories.changes().next();
  directories.stop();
  expect([await open, await directories.changes().next()]).toEqual([
    { value: undefined, done: true },
    { value: undefined, done: true },
  ]);
  directories.onChange(() => {});
  expect(directories.sizes()).toEqual({ directoryListeners: 0 });
});

test("a listener that fails is reported and disturbs no other", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const machine = directoryOf("mesh1", []);
  const { directories, carry } = over(machine);
  const seen: string[] = [];
  directories.onChange(() => {
    throw new Error("thrown");
  });
  directories.onChange((() => Promise.reject("rejected")) as () => void);
  directories.onChange((change) => seen.push(change.kind));
  machine.apply(signedRecord(1), {}, 0);
  carry();
  expect(seen).toEqual(["joined"]);
  await vi.waitFor(() => expect(warned).toHaveBeenCalledTimes(2));
  expect(warned.mock.calls.map(([text]) => String(text).split(": ").at(-1))).toEqual(["thrown", "rejected"]);
  warned.mockRestore();
});

test("a node that restarted with another type is resolved by its new name only", () => {
  const machine = directoryOf("mesh1", [1, 2, 3]);
  const { directories, carry } = over(machine);
  machine.apply(signedRecord(1, { generation: 2, sequence: 1, type: "resizer" }), {}, 1_000);
  carry();
  const digits = idOf(1).slice(0, 6);
  expect(directories.resolve(`mesh1.resizer.${digits}`).id).toBe(idOf(1));
  expect(() => directories.resolve(`mesh1.broker.${digits}`)).toThrow();
});
