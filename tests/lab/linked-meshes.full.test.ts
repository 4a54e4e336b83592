/**
 * Tests calls between linked meshes when nodes of the called mesh die, and when the caller is revoked. Each case is
 * watched for two minutes.
 */
import { detectAbilities } from "meshwork/chaos";
import { beforeEach, expect, test } from "vitest";
import { hasCommit, hostOfCommit } from "../kit/earlier-version.mjs";
import { callThroughBackbone } from "../networks/backbone-sites.mjs";
import { contactDies, removedDuringSplit, removedWhileOff, throughEarlierVersion } from "../networks/linked-sites.mjs";

/** Version 0.2, the last version without links. */
const EARLIER = "748fcc80";

const abilities = detectAbilities();
beforeEach(({ skip }) => {
  const needed = abilities["nat-port-restricted"];
  if (!needed.ok) skip(needed.detail);
});

test.each([
  ["symmetric", "relay"],
  ["port-restricted", "direct"],
])("the contact dies, and with it the relay between two %s NATs: another gateway takes over", async (nat, kind) => {
  expect(await contactDies(nat)).toEqual({ before: kind, after: kind, lostCalls: 0 });
});

test("a node of an earlier version passes the links on, and guests are not sent to it", async ({ skip }) => {
  if (!hasCommit(EARLIER)) skip(`commit ${EARLIER} is missing`);
  expect(await throughEarlierVersion(await hostOfCommit(EARLIER))).toEqual({ answeredBy: "new" });
});

test("a guest that was removed while a member was off does not get in when that member starts", async () => {
  const { ofRemoved, ofOthers } = await removedWhileOff();
  expect([ofRemoved.answers, ofRemoved.attempts > 50, ofOthers.answers > 50]).toEqual([0, true, true]);
});

test("a guest that was removed during a split is out everywhere when the split ends", async () => {
  const { near, far } = await removedDuringSplit();
  expect([near.answers, far.answers, near.attempts > 50, far.attempts > 50]).toEqual([0, 0, true, true]);
});

test("nodes behind symmetric NATs call each other through a backbone, and still do when the contact there has died", async () => {
  expect(await callThroughBackbone("symmetric")).toEqual({ path: "relay", lostCalls: 0 });
});
