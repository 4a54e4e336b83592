/** Tests that the scrub finds damage that nobody reads, and keeps to its budget. */
import { expect, test, vi } from "vitest";
import { eventually, folderOfTopic, textsOf } from "../../testing/topic-helpers.js";
import { type MachineOptions, VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";
import { FindingsFile } from "./findings.js";
import { Scrub } from "./scrub.js";

const ROUND_MS = 120_000;
const KEY = "shop/sales";
const ALL = Array.from({ length: 20 }, (_, at) => `sale ${at}.`);
const KEEPER: MachineOptions = { keep: ["sales"], fileBytes: 1_000, scrubEveryMs: ROUND_MS };
const ARCHIVIST: MachineOptions = { ...KEEPER, keep: { sales: { archive: true } }, archiveEveryMs: 10_000 };
const FILE = "0000000002.log";
const diskOf = (mesh: VirtualMesh, name: string) => mesh.machine(name).drive.diskAt(folderOfTopic("sales"));
const figuresOf = async ({ events }: VirtualNode) => (await events.figures()).find(({ topic }) => topic === "sales")!;

/** Lets a till write to the keepers of a closed mesh, and leave. */
async function sell(mesh: VirtualMesh, keepers: Record<string, MachineOptions>): Promise<VirtualNode[]> {
  mesh.isClosed = true;
  const nodes = Object.entries(keepers).map(([name, options]) => mesh.start(name, options));
  const till = mesh.start("till");
  for (const text of ALL) await till.append("sales", text, { copies: nodes.length });
  await till.close();
  await mesh.sleep(30_000);
  return nodes;
}

async function rewrite(mesh: VirtualMesh, name: string, change: (bytes: Buffer) => Buffer): Promise<void> {
  const disk = diskOf(mesh, name);
  await (await disk.create(FILE, change(Buffer.from(disk.bytesOf(FILE))))).close();
}
const flip = (bytes: Buffer) => bytes.fill("S", bytes.indexOf("sale "), bytes.indexOf("sale ") + 1);
const cutBetweenBatches = (bytes: Buffer) => bytes.subarray(0, bytes.readUInt32BE(4));

test.each([flip, cutBetweenBatches])("a keeper repairs a log file that nobody reads (%o)", (damage) =>
  VirtualMesh.test(async (mesh) => {
    const [first, second] = await sell(mesh, { first: KEEPER, second: KEEPER });
    await rewrite(mesh, "first", damage);
    await mesh.sleep(ROUND_MS + 20_000);
    await second!.close();
    expect(await figuresOf(first!)).toMatchObject({ damagedFiles: 0, scrub: { found: 1 } });
    expect(await textsOf(first!, "sales").then((texts) => texts.sort())).toEqual(ALL.toSorted());
    expect(await first!.close()).toEqual({ timers: 0, files: 0, streams: 0 });
  }),
);

test("damage in a topic that nobody has opened is reported if no other copy exists", () =>
  VirtualMesh.test(async (mesh) => {
    const [office] = await sell(mesh, { office: { ...KEEPER, keep: ["*"] } });
    await office!.close();
    await rewrite(mesh, "office", flip);
    const { notices } = mesh.start("office");
    await mesh.sleep(ROUND_MS);
    expect(notices).toMatchObject([{ kind: "damaged-file" }]);
  }));

test("a leaf finishes rounds although it loses power often and its clock is wrong, and sends nothing for them", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.start("office", { keep: ["sales"] });
    let till = mesh.start("till", { leaf: {}, fileBytes: 1_000, scrubEveryMs: ROUND_MS });
    for (const text of ALL) await till.append("sales", text, { copies: 1 });
    const checks = vi.spyOn(Scrub.prototype, "checkFile");
    const calls = [vi.spyOn(till.network, "open"), vi.spyOn(till.network, "request")];
    await mesh.sleep(ROUND_MS + 20_000);
    const files = checks.mock.calls.length;
    expect([files > 1, ...calls.map(({ mock }) => mock.calls.length)]).toEqual([true, 0, 0]);
    for (let boot = 0; boot < 7; boot++) {
      till.crash();
      mesh.machine("till").clockErrorMs = -mesh.clock.nowMs();
      till = mesh.start("till");
      await mesh.sleep(ROUND_MS / 3);
    }
    expect(checks.mock.calls.length).toBeGreaterThanOrEqual(2 * files);
    expect(checks.mock.calls.length).toBeLessThanOrEqual(4 * files);
    checks.mockRestore();
  }));

test("the scrub replaces a damaged object with one download of each object in a round", () =>
  VirtualMesh.test(async (mesh) => {
    const [office] = await sell(mesh, { office: { ...ARCHIVIST, scrubEveryMs: 40_000 } });
    await mesh.sleep(30_000);
    const objects = mesh.bucket.namesIn(KEY).filter((name) => /^\d/.test(name));
    mesh.bucket.damage(`${KEY}/${objects[1]}`);
    const { get } = mesh.bucket.requests;
    await mesh.sleep(13 * 40_000);
    expect(office!.notices).toMatchObject([{ kind: "unconfirmed-archive" }, { kind: "repaired" }]);
    expect(mesh.bucket.requests.get - get).toBeLessThan(objects.length + 8);
  }));

test("an outage of the bucket is no finding", () =>
  VirtualMesh.test(async (mesh) => {
    const [office] = await sell(mesh, { office: ARCHIVIST });
    mesh.bucket.outage = "refuses";
    await mesh.sleep(ROUND_MS);
    expect(JSON.stringify(office!.notices.map((each) => "error" in each && `${each.error}`))).toContain("the scrub");
    expect(await figuresOf(office!)).toMatchObject({ scrub: { found: 0 } });
  }));

const PASS_DAMAGES: Record<string, (text: string) => string | undefined> = {
  "a flipped id": (text) => text.replaceAll(/[0-9a-f] /g, "- "),
  "a cut": (text) => text.slice(0, 100),
  "a missing file": () => undefined,
};
function damagePasses(mesh: VirtualMesh, damage: (text: string) => string | undefined): void {
  const texts = mesh.machine("first").drive.textsAt("topics/shop");
  const text = damage(texts.get(".passes")!);
  if (text === undefined) texts.delete(".passes");
  else texts.set(".passes", text);
}

test.each([
  ["a flipped id", "another keeper"],
  ["a cut", "the archive"],
  ["a missing file", "memory"],
])("after %s, a keeper gets its passes from %s", (damage, source) =>
  VirtualMesh.test(async (mesh) => {
    const keepers = { first: source === "the archive" ? ARCHIVIST : KEEPER };
    let [first, second] = await sell(mesh, source === "another keeper" ? { ...keepers, second: KEEPER } : keepers);
    if (source !== "memory") await first!.close();
    damagePasses(mesh, PASS_DAMAGES[damage]!);
    if (source !== "memory") first = mesh.start("first", { ...keepers.first, scrubEveryMs: 0 });
    await eventually(mesh, () => expect(first!.notices).toContainEqual(expect.objectContaining({ kind: "repaired" })));
    await second?.close();
    first!.crash({ losesPower: true });
    mesh.start("first", KEEPER);
    expect(await textsOf(mesh.start("desk"), "sales")).toEqual(ALL);
  }),
);

test("a pass that nobody has is reported to the operator and to readers", () =>
  VirtualMesh.test(async (mesh) => {
    await (await sell(mesh, { first: KEEPER }))[0]!.close();
    damagePasses(mesh, PASS_DAMAGES["a cut"]!);
    const first = mesh.start("first");
    await expect(textsOf(mesh.start("desk"), "sales")).rejects.toMatchObject({ code: "MESH_E_UNPROVEN_EVENTS" });
    expect(await figuresOf(first)).toMatchObject({ damagedFiles: 1, scrub: { missingPasses: 1 } });
    expect(first.notices).toMatchObject([{ error: { code: "MESH_E_UNPROVEN_EVENTS" } }]);
  }));

test("a node repairs the findings of a check at once, or after its next start", () =>
  VirtualMesh.test(async (mesh) => {
    const unscrubbed = { ...KEEPER, scrubEveryMs: 0 };
    const [first, second] = await sell(mesh, { first: unscrubbed, second: unscrubbed });
    const findings = [{ topic: KEY, files: [FILE], objects: [] }];
    await rewrite(mesh, "first", flip);
    expect(await first!.events.repair(findings)).toEqual([{ topic: KEY, events: 0, objects: 0, passes: 0 }]);
    new FindingsFile(second!.host.diskAt("")).add(findings);
    second!.crash();
    await rewrite(mesh, "second", flip);
    const again = mesh.start("second");
    await mesh.sleep(20_000);
    expect(await figuresOf(again)).toMatchObject({ damagedFiles: 0, scrub: { found: 1 } });
    expect(new FindingsFile(again.host.diskAt("")).read()).toEqual([]);
  }));
