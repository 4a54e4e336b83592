/** Tests that readers and keepers in a closed mesh accept only events from writers that had a pass. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { encodePosition, Log, NodeDisk, Position } from "@meshwork/log";
import { encodeTopicGive, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ClosedMesh, listEachOther } from "../admission/testing/closed-mesh.js";
import { loadIdentity } from "../identity/identity.js";
import { provenTextsOf, textsOf } from "../testing/topic-texts.js";

let mesh: ClosedMesh;
beforeEach(() => {
  mesh = new ClosedMesh();
});
afterEach(() => mesh.close());

const keep = ["sales"];

test("events of a writer that was removed, and whose issuer was removed, stay readable everywhere", async () => {
  const first = await mesh.issuer({ keep });
  const other = await mesh.issuer();
  const ticket = await vi.waitFor(() => other.admission.invite(), 30_000);
  const till = await mesh.join(ticket);
  await till.append("sales", "tea", { copies: 1 });
  await till.close();
  await other.close();
  mesh.revoke(first, till.id);
  mesh.revoke(first, other.id);
  const second = await mesh.join(first.admission.invite(), { keep });
  await listEachOther([first, second]);
  await expect.poll(() => textsOf(second, "sales")).toEqual(["tea"]);
  await first.append("sales", "milk", { copies: 1 });
  const page = await mesh.join(first.admission.invite());
  await first.close();
  expect(await textsOf(page, "sales")).toEqual(["tea", "milk"]);
});

test("a keeper cannot invent a writer", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const dataDir = join(mesh.nodes.directory, "keeper");
  const nobody = loadIdentity(join(mesh.nodes.directory, "nobody"));
  const directory = join(dataDir, "topics", "m", "sales");
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const log = await Log.open({ disk: new NodeDisk(directory), topic: "m/sales", id: nobody.id, sign: nobody.sign });
  await log.append(Buffer.from("invented"));
  await log.close();
  nobody.release();
  const keeper = await mesh.issuer({ keep, dataDir });
  await keeper.append("sales", "real");
  const page = await mesh.join(keeper.admission.invite());
  expect(await provenTextsOf(page, "sales")).toEqual(["real"]);
  const second = await mesh.join(keeper.admission.invite(), { keep });
  await expect.poll(() => provenTextsOf(second, "sales")).toEqual(["real"]);
  expect(warned.mock.calls.some(([message]) => message.includes(nobody.id))).toBe(true);
  warned.mockRestore();
});

test("a keeper stores the pass of a writer with its first event", async () => {
  const keeper = await mesh.issuer({ keep });
  const till = await mesh.join(keeper.admission.invite());
  await listEachOther([keeper, till]);
  const passes = () => readFileSync(join(keeper.dataDir, "topics/m/.passes"), { encoding: "utf8", flag: "a+" });
  const body = encodeTopicGive({ topic: "sales", position: encodePosition(new Position()) });
  const stream = await till.openStream(keeper.id, TOPIC_OPERATIONS.give, { body });
  stream.end();
  await stream.toArray();
  expect(passes()).not.toContain(till.id);
  await till.append("sales", "tea", { copies: 1 });
  expect(passes()).toContain(till.id);
});
