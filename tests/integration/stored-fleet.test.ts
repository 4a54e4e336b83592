/**
 * Tests that this version opens the files of a closed mesh that a released version has written, and goes on from them.
 * The script tests/stored/record-fleet.mjs has recorded these files. The tests share one office, and run in order.
 */
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { Authority } from "@meshwork/node";
import { type MeshNode, type NodeOptions, startNode } from "meshwork";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { PHOTOS, startMember } from "../stored/fleet.mjs";
import { readAll } from "../stored/shop.mjs";
import { RECORDED_FLEETS, unpackFleet } from "../stored/unpack-fleet.mjs";
import { codeOf } from "./sites.js";

const HOUR_MS = 3_600_000;
const timeoutMs = 120_000;
const sale = (item: string) => JSON.stringify({ item });
const SALES = [...["from the stolen till", "from the lost till", "tea"].map(sale), "not JSON", sale("cake")];

describe.for(RECORDED_FLEETS)("the closed mesh in %s", (archive) => {
  /** Since version 0.6.0, `mesh init` writes one more setting and two more rules. */
  const hasNewerDefaults = archive !== "2699efa6.tgz";
  let fleet: ReturnType<typeof unpackFleet>;
  let office: Awaited<ReturnType<typeof fleet.office.start>>;
  let billing: MeshNode;
  let recordedIndexes: object[];

  /** Returns the content and the time of change of the indexes of the two full log files. */
  const indexes = () =>
    ["0000000001.index", "0000000002.index"].map((name) => {
      const path = join(fleet.office.cwd, ".mesh/fleet.office/topics/fleet/photos", name);
      return { content: readFileSync(path, "hex"), changedMs: statSync(path).mtimeMs };
    });

  beforeAll(() => {
    fleet = unpackFleet(archive);
    vi.spyOn(Date, "now").mockImplementation(fleet.now);
    recordedIndexes = indexes();
  });
  afterAll(() => vi.restoreAllMocks());

  const start = (name: string, options?: NodeOptions) => startMember(startNode, fleet.directory, name, options);

  async function startForTest(name: string, options?: NodeOptions) {
    const node = await start(name, options);
    onTestFinished(() => node.close());
    return node;
  }

  const json = async (machine: typeof fleet.office, ...args: string[]) =>
    JSON.parse(await machine.run(...args, "--json"));
  const read = (topic: string, options = {}) => readAll(billing, topic, { timeoutMs, ...options });

  test("a till enforces its stored rules while the office is off", async () => {
    const node = await startForTest("till");
    expect(node.id).toBe(fleet.ids.till);
    expect(await codeOf(node.append("readings", 1))).toBe("MESH_E_NOT_ADMITTED");
    expect(await codeOf(node.append("trial", 1))).toBe("MESH_E_REFUSED");
  });

  test("the office has the settings of mesh.env and the flags of its last start", async () => {
    const rows: Record<string, string>[] = (await json(fleet.office, "node", "--check")).settings;
    const stored = rows.filter(({ source }) => source !== "environment");
    expect(Object.fromEntries(stored.map(({ variable, value, source }) => [variable, [value, source]]))).toEqual({
      MESH_ARCHIVE: [expect.stringMatching(/office.bucket$/), "file"],
      MESH_DATA_DIR: [expect.stringMatching(/office.\.mesh.fleet\.office$/), "file"],
      MESH_DEMO: ["0", "file"],
      MESH_ID: ["fleet", "file"],
      MESH_KEEP: ["*,sales=archive,photos=8MiB", "file"],
      MESH_LABEL: ["Depot north", "remembered"],
      MESH_NODE_TYPE: ["office", "file"],
      MESH_REQUIRE_PASS: ["1", "file"],
      ...(hasNewerDefaults && { MESH_REMOTE_ADMIN: ["clients,invitations", "file"] }),
    });
  });

  describe("while the office runs", () => {
    beforeAll(async () => {
      office = await fleet.office.start("node");
      const ticket = (await fleet.office.run("invite", "--type", "billing")).trim();
      billing = await start("billing", { type: "billing", ticket });
      await billing.joined({ type: "office", timeoutMs });
    });
    afterAll(async () => {
      await billing?.close();
      await office?.stop();
    });

    test("the office has its identity, and knows the port of its last start", () => {
      expect(office.seed.split("@")[0]).toBe(fleet.ids.office);
      expect(office.output()).toContain(`no longer listens on ${fleet.address}`);
    });

    test("the roster has its sites, labels, expectations and watermarks", async () => {
      const { ids, completeAtMs } = fleet;
      const { sites, types } = await billing.sites.list();
      expect(types).toEqual([{ type: "till", withinMs: 14 * HOUR_MS, writes: ["sales"] }]);
      expect(Object.fromEntries(sites.map((site) => [site.id, site]))).toMatchObject({
        [ids.office!]: { type: "office", label: "Depot north", state: "present" },
        [ids.till!]: { label: "Berlin", state: "stopped", expectMs: 14 * HOUR_MS, writes: ["sales"] },
        [ids.truck!]: { label: "Truck 1", state: "stopped", expectMs: 72 * HOUR_MS, isLeaf: true },
        [ids.stolen!]: { label: "stolen", state: "retired" },
        [ids.lost!]: { label: "lost", state: "retired" },
        ["ab".repeat(32)]: { type: "van" },
      });
      // The till is off, so only its stored watermark can show that it is complete.
      await expect
        .poll(() => billing.sites.completeness("sales", { until: completeAtMs }))
        .toMatchObject({ isComplete: true, writers: 1, complete: 1 });
    });

    test("the office passes its stored rules on to a new node", async () => {
      await expect.poll(() => codeOf(read("trial"))).toBe("MESH_E_REFUSED");
      expect(await codeOf(billing.append("sales", 1))).toBe("MESH_E_NOT_ADMITTED");
    });

    test.for(["stolen", "lost"])("the office refuses the %s till, which was revoked", async (name) => {
      const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
      onTestFinished(() => warn.mockRestore());
      await startForTest(name, { seeds: [office.seed] });
      await expect.poll(() => warn.mock.calls.join()).toContain(`removed this node: ${fleet.ids.office} refused`);
    });

    test("searches use the stored indexes, and do not build them again", async () => {
      const numbers = async (options: object) => (await read("photos", options)).map(Number);
      for (const n of [3, 15, 23]) expect(await numbers({ key: `camera/${n}` })).toEqual([n]);
      expect(await numbers({ last: 4 })).toEqual([20, 21, 22, 23]);
      expect(await numbers({})).toEqual([...PHOTOS.keys()]);
      expect(indexes()).toEqual(recordedIndexes);
    });

    test("the leaf starts as a leaf, finds its home, and delivers the event that waited", async () => {
      expect(await read("readings")).toEqual(["delivered"]);
      // The leaf needs the seed only if the office has had to take another port.
      Object.assign(fleet.truck.env, { MESH_SEED_NODES: office.seed });
      const leaf = await fleet.truck.start("node");
      onTestFinished(() => leaf.stop());
      await expect.poll(() => read("readings")).toEqual(["delivered", "waiting"]);
      await expect
        .poll(async () => (await billing.sites.list()).sites.find(({ id }) => id === fleet.ids.truck))
        .toMatchObject({ isLeaf: true, home: office.name });
      expect(leaf.output()).toContain("--send-every 1s");
      expect(leaf.output()).not.toMatch(/warn|MESH_E_/i);
    });

    test("the till goes on with its pass, and the sales of revoked tills stay readable", async () => {
      const node = await startForTest("till", { seeds: [office.seed] });
      await node.append("sales", { item: "milk" }, { copies: 1, timeoutMs });
      expect(await read("sales")).toEqual([...SALES, sale("milk")]);
    });

    test("the operator has all revocations, and signs a further rule", async () => {
      const authority = Authority.open(join(fleet.operator.cwd, "fleet.authority"));
      expect([authority.revokedCount, authority.revocations.has(fleet.ids.lost!)]).toEqual([181, true]);
      await fleet.operator.run("rules", "photos", "--readers", "desk", "--seed", office.seed);
      await expect.poll(() => codeOf(read("photos", { last: 1 }))).toBe("MESH_E_NOT_ADMITTED");
      const keepers = ["office"];
      const newerRules = [
        { topic: "console.changes", keepers, writers: ["console"], readers: ["console"] },
        { topic: "devices", keepers: ["hub", "office"] },
      ];
      expect((await json(fleet.operator, "rules", "--seed", office.seed)).rules).toEqual([
        { topic: "*", keepers },
        ...(hasNewerDefaults ? newerRules : []),
        { topic: "logs.*", keepers, days: 7 },
        { topic: "mesh.sites", keepers, writers: ["office"] },
        { topic: "photos", keepers, readers: ["desk"] },
        { topic: "readings", keepers, writers: ["truck"] },
        { topic: "sales", keepers, writers: ["till"], readers: ["billing"] },
        { topic: "trial", keepers, isDeleted: true },
      ]);
    });
  });

  test("the office has continued the archive, and a keeper with an empty disk serves all of it", async () => {
    const figures = await json(fleet.office, "archive", "check", "sales");
    expect(figures).toMatchObject({ isIntact: true, objects: 3, events: 6, writers: 3 });
    const node = await startForTest("successor", {
      type: "office",
      authority: join(fleet.operator.cwd, "fleet.authority"),
      archive: { url: join(fleet.office.cwd, "bucket") },
      keep: { sales: { archive: true } },
    });
    expect(await readAll(node, "sales", { timeoutMs })).toEqual([...SALES, sale("milk")]);
  });
});
