import { expect, test } from "vitest";
import { kindOfPath } from "./kinds.js";

test.each([
  ["identity.json", "identity"],
  ["identity.json.copy", "identity"],
  ["identity.json.412.tmp", "unfinished-write"],
  ["backbone/membership.json", "membership"],
  ["lock.spare", "lock"],
  ["shop.authority", "authority"],
  ["topics/shop/sales/0000000012.3.log", "log"],
  ["topics/shop/@lima/sales.new/lost", "log-lost"],
  ["topics/shop/.restoring/0000000001.log", "unfinished-restore"],
  ["topics/shop/sales/lock", undefined],
  ["inbox/till/report.tmp", "inbox-file"],
  ["console/journal/alerts/17.jsonl", "console-journal"],
  ["notes.txt", undefined],
])("the file %s is of the kind %s", (path, kind) => {
  expect(kindOfPath(path)).toBe(kind);
});

test.each([
  ["shop/sales/0000000001-00ff00ff00ff00ff-0000000000000000-90-1-2", "bucket-object"],
  ["shop/sales/expired-0000000007", "bucket-expired"],
  ["identity.json", undefined],
])("the object %s is of the kind %s", (path, kind) => {
  expect(kindOfPath(path, "bucket")).toBe(kind);
});
