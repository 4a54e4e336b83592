import { MeshError } from "@meshwork/base";
import type { Notice } from "@meshwork/events";
import { afterEach, expect, test, vi } from "vitest";
import { peerWarnings } from "../logging/peer-warnings.js";
import { warnOnce } from "../logging/warn.js";
import { type Reporter, showNotice } from "./notices.js";

afterEach(() => void vi.restoreAllMocks());

const topic = "shop/sales";
const error = new MeshError("MESH_E_OVERLOADED", "40 MiB are free in /data");

test.each<[Notice, string]>([
  [{ kind: "cannot-keep", error }, "40 MiB are free in /data"],
  [{ kind: "tenant-full", realm: "shop/@acme", error }, "40 MiB are free in /data"],
  [{ kind: "damaged-file", topic, file: "/data/1.log" }, "stored events are damaged: /data/1.log is damaged"],
  [{ kind: "missing-events", topic, count: 3 }, "misses 3 events of shop/sales"],
  [{ kind: "short-history", topic, mainWriter: "till" }, "push out all earlier ones; most are by till"],
  [{ kind: "table-missed-events", topic, keeper: "office" }, "keep the topic with { compact: true }"],
  [{ kind: "copies-not-passed-on", topic, keeper: "branch", reason: "full" }, "branch may lack events of shop/sales"],
  [{ kind: "false-keeper", topic, keeper: "spy" }, "spy says that it keeps shop/sales"],
  [{ kind: "unproven-events", topic, keeper: "office", writer: "till", lacks: "signature" }, "till and no signature"],
  [{ kind: "unproven-events", topic, keeper: "office", writer: "till", lacks: "pass" }, "till and no pass"],
])("the notice $kind becomes one warning that names the cause", (notice, text) => {
  const shown: string[] = [];
  vi.spyOn(process, "emitWarning").mockImplementation((warning) => void shown.push(String(warning)));
  // Bypass the hourly limit on warnings that peers cause, because other tests in this process may have reached that
  // limit.
  vi.spyOn(peerWarnings, "warnOnce").mockImplementation((_kind, _key, { message }) => void shown.push(message));
  showNotice({ name: "shop.notices.aaaaaa", mesh: "shop", dataDir: "/data" } as Reporter, notice);
  expect(shown).toEqual([expect.stringContaining(text)]);
});

test("notices about many topics do not crowd out warnings of other kinds", () => {
  const shown = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const node = { name: "shop.notices.bbbbbb" } as Reporter;
  for (let n = 0; n < 300; n++)
    showNotice(node, { kind: "table-missed-events", topic: `shop/t.${n}`, keeper: "office" });
  expect(shown.mock.calls.length).toBeLessThanOrEqual(100);
  shown.mockClear();
  showNotice(node, { kind: "cannot-keep", error });
  warnOnce("a mistake", error);
  expect(shown).toHaveBeenCalledTimes(2);
});
