/**
 * Tests `ChaosResources` without a network lab, where it provides only a telemetry collector.
 * tests/lab/attached.full.test.ts tests it with a lab.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ChaosResources } from "./chaos-resources.js";

let directory: string;
let resources: ChaosResources | undefined;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "meshwork-chaos-resources-"));
});
afterEach(async () => {
  expect(await resources?.close()).toEqual([]);
  resources = undefined;
  rmSync(directory, { recursive: true, force: true });
});

const open = async (hasCollector: boolean) => {
  resources = await ChaosResources.open({ lab: false, hasCollector, directory, pidOf: () => undefined });
  return resources;
};
const post = (url: string, timeoutMs = 110_000) =>
  fetch(`${url}/v1/traces`, { method: "POST", body: "x", signal: AbortSignal.timeout(timeoutMs) }).then(
    ({ status }) => status,
    ({ name }: Error) => name,
  );

test("nodes export to the launcher's collector, the console does not; the collector can hang, stop and return at the same address", async () => {
  const { obstacles, injector, lab } = await open(false);
  expect([obstacles, injector, lab]).toEqual([{}, undefined, undefined]);
  expect(resources?.placeFor("console", directory)).toEqual({ prefix: [], env: {} });
  const place = resources?.placeFor("n1", directory);
  const url = place?.env.OTEL_EXPORTER_OTLP_ENDPOINT ?? "";
  expect(place?.prefix).toEqual([]);
  expect(await post(url)).toBe(200);
  await resources?.setCollector("hanging");
  expect(await post(url, 300)).toBe("TimeoutError");
  await resources?.setCollector("gone");
  expect(await post(url)).toBe("TypeError");
  expect(await resources?.undo()).toEqual([]);
  expect(await post(url)).toBe(200);
});

test("undoing faults while closing does not restart the collector", async () => {
  await open(false);
  const url = resources?.placeFor("n1", directory).env.OTEL_EXPORTER_OTLP_ENDPOINT ?? "";
  const undone = resources?.undo();
  const closed = resources?.close();
  expect(await Promise.all([undone, resources?.undo(), closed])).toEqual([[], [], []]);
  expect(await post(url)).toBe("TypeError");
});

test("the user's own collector is left alone, so collector faults are not possible", async () => {
  const { obstacles } = await open(true);
  expect(Object.keys(obstacles)).toEqual(["collector-gone", "collector-hanging"]);
  expect(resources?.placeFor("n1", directory).env).toEqual({});
  await expect(resources?.setCollector("gone")).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
  expect(await resources?.undo()).toEqual([]);
});

test("without a lab, nodes cannot run under special conditions; a node without a data directory cannot be duplicated", async () => {
  await open(false);
  expect(() => resources?.settle("n1", "small-disk")).toThrow(expect.objectContaining({ code: "MESH_E_BAD_OPTION" }));
  const nobody = { mesh: "m", type: "t", observes: [], slot: "n1", seeds: [] };
  await expect(resources?.startTwin(nobody)).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
  expect(resources?.harmed()).toEqual([]);
});
