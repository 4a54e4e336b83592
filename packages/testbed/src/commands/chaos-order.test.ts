import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { orderFromFlags } from "./chaos-order.js";

test.each(["utf8", "utf16le"] as const)("a spec may be saved with a byte order mark, as %s", (encoding) => {
  const cwd = mkdtempSync(join(tmpdir(), "spec-"));
  try {
    const specs = [{ action: "kill-node", duration: "1 min" }];
    writeFileSync(join(cwd, "spec.json"), `\ufeff${JSON.stringify(specs)}`, encoding);
    expect(orderFromFlags([], { spec: "spec.json" }, cwd).specs).toEqual(specs);
  } finally {
    rmSync(cwd, { recursive: true });
  }
});
