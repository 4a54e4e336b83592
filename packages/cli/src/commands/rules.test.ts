import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Authority, RulesFile } from "@meshwork/node";
import { afterEach, beforeEach, expect, test } from "vitest";
import { mesh } from "../testing/command.js";

let cwd: string;
let authority: Authority;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), "meshwork-rules-"));
  authority = Authority.create(join(cwd, "shop.authority"), "shop", "closed");
});
afterEach(() => rmSync(cwd, { recursive: true, force: true }));

const rules = (...args: string[]) => mesh(["rules", ...args], { cwd });
const signed = () => new RulesFile(authority).rules;

test("without a reachable member, the rule is saved in a private file of its own, and the exit code is 3", async () => {
  const { exitCode, out, err } = await rules("sales", "--writers", "Till", "--keepers", "office", "--days", "30");
  expect([exitCode, err]).toEqual([3, expect.stringContaining("It is not known which types have written")]);
  expect(out).toMatch(/sales +till +all +office +30/);
  expect(statSync(join(cwd, "shop.rules")).mode & 0o777).toBe(0o600);
});

test("a flag changes only its part, and types that lose a right are recorded until they get it back", async () => {
  await rules("sales", "--writers", "till", "--keepers", "office", "--days", "30", "--mqtt");
  await rules("sales", "--writers", "kiosk", "--keepers", "cloud");
  const lists = { topic: "sales", keepers: ["cloud"], formerKeepers: ["office"] };
  expect(signed()).toEqual([
    { ...lists, writers: ["kiosk"], formerWriters: ["office", "till"], days: 30, isMqtt: true },
  ]);
  await rules("sales", "--writers", "till,kiosk", "--days", "forever", "--no-mqtt");
  expect(signed()).toEqual([{ ...lists, writers: ["kiosk", "till"], formerWriters: ["office"] }]);
  await rules("sales", "--writers", "", "--keepers", "");
  expect(signed()).toEqual([{ topic: "sales" }]);
  expect(JSON.parse((await rules("sales", "--writers", "", "--json")).out)).toMatchObject({ serial: 4 });
});

test("a new rule keeps the rights of the pattern that covered it, and a cleared rule leaves its history to the pattern", async () => {
  await rules("*", "--writers", "boss");
  await rules("sales", "--days", "7");
  expect(signed()[1]).toEqual({ topic: "sales", writers: ["boss"], days: 7 });
  await rules("sales", "--writers", "till");
  await rules("sales", "--clear");
  expect(signed()).toEqual([{ topic: "*", writers: ["boss"], formerWriters: ["till"] }]);
});

test("a deletion asks once, and the name stays refused until the rule is cleared", async () => {
  const questions: string[] = [];
  const confirm = async (question: string) => questions.push(question) > 1;
  expect((await mesh(["rules", "trial", "--delete"], { cwd, confirm })).exitCode).toBe(1);
  expect(signed()).toEqual([]);
  await mesh(["rules", "trial", "--delete"], { cwd, confirm });
  expect([signed(), questions.length]).toEqual([[{ topic: "trial", isDeleted: true }], 2]);
  expect((await rules("trial", "--days", "1")).err).toContain("mesh rules trial --clear");
  const cleared = await rules("trial", "--clear");
  expect(cleared).toMatchObject({ out: "shop has no rules\n", err: expect.stringContaining("backup") });
});

test("a mesh that is not closed gets days, but no lists of types", async () => {
  authority.change({ admission: "open" });
  expect((await rules("sales", "--readers", "billing")).err).toContain("a node can claim any type");
  await rules("sales", "--days", "0.5");
  expect(signed()).toEqual([{ topic: "sales", days: 0.5 }]);
});

test.each([
  [["--days", "1"], "needs a topic"],
  [["sa les", "--days", "1"], "neither a topic nor a pattern"],
  [["mesh.groups.sales", "--days", "1"], "belongs to the mesh itself"],
  [["sales", "--days", "0"], "It must be a number"],
  [["sales", "--writers", "a b"], "MESH_E_BAD_TYPE"],
  [["logs.*", "--delete"], "exact name"],
  [["sales", "--delete", "--days", "1"], "--delete takes no lists"],
  [["sales", "--clear", "--delete"], "--clear removes the whole rule"],
  [["sales", "--clear"], "no rule of its own"],
])("mesh rules %j signs nothing, and says why", async (args, why) => {
  expect((await rules(...args)).err).toContain(why);
  expect(new RulesFile(authority).signed).toBeUndefined();
});

test("a change that opens a restricted topic says so, also after a deletion", async () => {
  const restrict = () => rules("wages", "--readers", "hr", "--writers", "hr", "--keepers", "office");
  await restrict();
  expect((await rules("wages", "--delete")).err).not.toContain("Every member");
  expect((await rules("wages", "--clear")).err).toContain(
    "Every member may then write, read and keep wages. To restrict it again, run: mesh rules wages --writers hr --readers hr --keepers office\n",
  );
  await restrict();
  expect(JSON.parse((await rules("wages", "--readers", "", "--json")).out).opened).toEqual(["read"]);
  await rules("*", "--writers", "till", "--keepers", "office");
  expect((await rules("wages", "--clear")).err).toContain(
    "By the rule of *, these types may then write wages too: till",
  );
});
