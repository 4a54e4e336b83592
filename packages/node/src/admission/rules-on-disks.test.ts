/** Tests that retention periods and deletions in signed rules take effect on the disks of real nodes. */
import { existsSync, mkdtempSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Rule } from "@meshwork/protocol";
import { afterEach, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { RulesFile } from "./rules-file.js";
import { ClosedMesh } from "./testing/closed-mesh.js";

let mesh: ClosedMesh;
afterEach(() => mesh.close());

const sign = (node: MeshNode, ...rules: Rule[]) =>
  node.admission.publish(new RulesFile(mesh.authority).change(rules).bytes);
const newDataDir = () => mkdtempSync(join(mesh.nodes.directory, "data-"));

async function onDisk(node: MeshNode, topic: string): Promise<string[]> {
  const texts: string[] = [];
  for await (const event of node.read(topic, { live: false, from: "disk" })) texts.push(event.text());
  return texts;
}

test("a deleted topic leaves the disks, also of a node that was off, and works again after the rule is cleared", async () => {
  mesh = new ClosedMesh();
  const [officeDir, dataDir] = [newDataDir(), newDataDir()];
  const office = await mesh.issuer({ keep: ["trial"], dataDir: officeDir });
  const ticket = office.admission.invite();
  let till = await mesh.join(ticket, { dataDir });
  await (await till.table("trial")).set("tea", 3, { copies: 1 });
  await till.close();
  expect(readdirSync(join(dataDir, "tables/m"))).toEqual(["trial.table"]);
  const reading = office.read("trial", { last: 0 }).next();
  const refused = { code: "MESH_E_REFUSED", message: expect.stringContaining("mesh rules trial --clear") };
  sign(office, { topic: "trial", isDeleted: true });
  await expect(reading).rejects.toMatchObject(refused);
  till = await mesh.join(ticket, { dataDir });
  for (const directory of [officeDir, dataDir])
    await expect.poll(() => existsSync(join(directory, "topics/m/trial"))).toBe(false);
  expect(readdirSync(join(dataDir, "tables/m"))).toEqual([]);
  await expect(till.append("trial", "late")).rejects.toMatchObject(refused);
  sign(office);
  await expect.poll(() => till.append("trial", "anew", { copies: 1 }).then(Boolean, () => false)).toBe(true);
  expect(await onDisk(office, "trial")).toEqual(["anew"]);
});

test("the days of a rule hold at the keeper and at the writer", async () => {
  mesh = new ClosedMesh();
  const office = await mesh.issuer({ keep: ["logs"] });
  const till = await mesh.join(office.admission.invite());
  await till.append("logs", "old", { copies: 1 });
  // A writer applies retention every 10 s, and at once when the rule changes. To avoid the wait, each poll switches the
  // retention period between 1 s and 2 s.
  let seconds = 1;
  const hasOld = async () => {
    seconds = 3 - seconds;
    sign(office, { topic: "logs", days: seconds / 86_400 });
    await till.append("logs", "new", { copies: 1 });
    return [...(await onDisk(office, "logs")), ...(await onDisk(till, "logs"))].includes("old");
  };
  await expect.poll(hasOld, { interval: 300 }).toBe(false);
  expect(await onDisk(office, "logs")).toContain("new");
});
