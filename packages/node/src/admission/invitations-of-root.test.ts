import { chownSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createInvitation } from "./invitations.js";

const NOBODY = 65_534;

test.runIf(process.geteuid?.() === 0)("an invitation that root writes belongs to the user of the node", () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-invitations-"));
  chownSync(dataDir, NOBODY, NOBODY);
  createInvitation(dataDir, { mesh: "m", role: "member", type: undefined, uses: 1, expiresAtMs: 1_000 }, 0);
  const paths = readdirSync(dataDir, { recursive: true, encoding: "utf8" });
  expect(paths).toHaveLength(3);
  expect(paths.map((path) => statSync(join(dataDir, path)).uid)).toEqual([NOBODY, NOBODY, NOBODY]);
  rmSync(dataDir, { recursive: true });
});
