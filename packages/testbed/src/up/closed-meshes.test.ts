/** Tests the authorities and tickets of `mesh up --closed`, with a fake console. */
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Authority, LinksFile, readMembership, secretKeyFileId } from "@meshwork/node";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ClosedMeshes } from "./closed-meshes.js";

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "meshwork-closed-"));
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

const meshes = ["mesh1", "mesh2"];
const spec = { mesh: "mesh1", type: "gateway", cpuBudgetCores: undefined, ramBudgetBytes: undefined };

test("each mesh gets an authority in mode closed, which the next start keeps, like the console's identity", () => {
  const { consoleVariables } = new ClosedMeshes({ dataDir, meshes });
  const paths = consoleVariables.MESH_AUTHORITY!.split(",");
  const files = paths.map((path) => Authority.open(path));
  expect(files.map(({ mesh, charter }) => [mesh, charter.admission])).toEqual(meshes.map((mesh) => [mesh, "closed"]));
  for (const path of [...paths, consoleVariables.MESH_SECRET_KEY_FILE!])
    expect(statSync(path).mode & 0o777).toBe(0o600);
  const id = secretKeyFileId(consoleVariables.MESH_SECRET_KEY_FILE!);
  files[0]!.change({ admission: "open" });
  const again = new ClosedMeshes({ dataDir, meshes }).consoleVariables;
  expect(again).toEqual(consoleVariables);
  expect(secretKeyFileId(again.MESH_SECRET_KEY_FILE!)).toBe(id);
  const [first] = paths.map((path) => Authority.open(path));
  expect([first!.root, first!.charter.admission]).toEqual([files[0]!.root, "closed"]);
  expect(readMembership(dataDir)).toBeUndefined();
});

test("the meshes are linked once, and links of the user stay", () => {
  const linksOf = () =>
    new ClosedMeshes({ dataDir, meshes }).consoleVariables
      .MESH_AUTHORITY!.split(",")
      .map((path) => new LinksFile(Authority.open(path)));
  const [first, second] = linksOf() as [LinksFile, LinksFile];
  expect([first, second].map(({ links }) => links.map(({ name, offers }) => [name, offers]))).toEqual([
    [["mesh2", ["broker"]]],
    [["mesh1", ["broker"]]],
  ]);
  first.change([...first.links, { mesh: "lima", name: "lima", root: "a".repeat(64), seeds: [], offers: [] }]);
  expect(linksOf().map(({ signed }) => [signed?.serial, signed?.links.length])).toEqual([
    [2, 2],
    [1, 1],
  ]);
});

test("a node gets a ticket for its mesh", async () => {
  const closed = new ClosedMeshes({ dataDir, meshes });
  await expect(closed.ticketsFor(spec)).rejects.toThrow("has not started");
  const call = async (operation: string, order: unknown) => `${operation} ${JSON.stringify(order)}`;
  closed.attach({ call } as never);
  expect(await closed.ticketsFor(spec)).toEqual(['invite {"mesh":"mesh1","type":"gateway","observer":false}']);
});
