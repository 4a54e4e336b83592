/** Restarts a node while its disk is full, so that it cannot save its next generation. The nodes run on an in-process network. */
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { replaceFileFunctions } from "@meshwork/log/testing";
import { MemoryNetwork } from "@meshwork/transport";
import { afterAll, afterEach, beforeEach, expect, test, vi } from "vitest";
import type { MeshNode } from "../api/types.js";
import { loadIdentity } from "../identity/identity.js";
import { type BootHooks, bootNode } from "./boot.js";

afterAll(replaceFileFunctions((fs) => ({ openSync: vi.fn(fs.openSync) })));

let base = "";
const nodes: MeshNode[] = [];
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), "meshwork-full-disk-"));
});
afterEach(async () => {
  vi.resetAllMocks();
  vi.restoreAllMocks();
  await Promise.all(nodes.splice(0).map((node) => node.close()));
  rmSync(base, { recursive: true, force: true });
});

const fillDisk = () => {
  const open = vi.mocked(openSync).getMockImplementation() as typeof openSync;
  vi.mocked(openSync).mockImplementation((path, flags) => {
    if (flags === "r") return open(path, flags);
    throw Object.assign(new Error("ENOSPC: no space left on device"), { code: "ENOSPC" });
  });
};

test("A node that starts with an older generation than its last one takes a higher one, even if its disk is full", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const network = new MemoryNetwork();
  const boot = async (name: string, seeds: readonly string[] = [], onStep: BootHooks["onStep"] = () => {}) => {
    const options = { mesh: "mesh1", type: "broker", dataDir: join(base, name), seeds };
    const bindEndpoint = (id: string) => network.bind({ id, alpns: [] });
    const node = await bootNode(options, { env: {}, bindEndpoint, onStep });
    nodes.push(node);
    return node;
  };
  const file = join(base, "node", "identity.json");
  const keepGeneration = (generation: number) =>
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), generation, checksum: undefined }));
  const { id, release } = loadIdentity(join(base, "node"));
  release();
  const witness = await boot("witness");
  const listed = () => witness.directory.entries().find((entry) => entry.id === id)?.record.generation;

  keepGeneration(7);
  const last = await boot("node", [witness.seed]);
  await expect.poll(listed).toBe(8);
  network.kill(id);
  await last.close();

  keepGeneration(1);
  const node = await boot("node", [witness.seed], (step) => void (step === "endpoint_created" && fillDisk()));
  await expect.poll(listed).toBe(9);
  expect(warned.mock.calls).toEqual([[expect.stringContaining("ENOSPC"), { code: "MESH_E_DATA_DIR" }]]);
  expect(JSON.parse(readFileSync(file, "utf8"))).toMatchObject({ generation: 2 });
  vi.mocked(openSync).mockReset();
  await node.close();
  expect(JSON.parse(readFileSync(file, "utf8"))).toMatchObject({ generation: 9 });
});
