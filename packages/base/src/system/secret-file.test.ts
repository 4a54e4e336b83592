import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { SecretFile } from "./secret-file.js";

const directory = mkdtempSync(join(tmpdir(), "mesh-secret-"));
const file = new SecretFile("the password file", "db.key", directory);
afterAll(() => rmSync(directory, { recursive: true }));

test("each call returns the secret that the file has now, however it was saved", () => {
  for (const [at, saved] of [
    "one 0 ",
    "one 1 \n",
    "\ufeffone 2 \r\n",
    Buffer.from("\ufeffone 3 \r\n", "utf16le"),
  ].entries()) {
    writeFileSync(`${file.path}.new`, saved);
    renameSync(`${file.path}.new`, file.path);
    expect(file.line()).toBe(`one ${at} `);
  }
});

test.each([
  ["", "one line"],
  ["hidden\nhidden", "one line"],
  ["hidden".repeat(200_000), "too large"],
])("a wrong file is refused without being shown (%#)", (content, why) => {
  writeFileSync(file.path, content);
  expect(() => file.line()).toThrow(new RegExp(`^(?!.*hidden).*the password file .*db.key.*${why}`));
});

test("a refusal names the restart only if systemd has copied the file", () => {
  vi.stubEnv("CREDENTIALS_DIRECTORY", `${directory}-other`);
  expect(file.hintForRefusal("check it")).toBe("check it");
  vi.stubEnv("CREDENTIALS_DIRECTORY", directory);
  expect(file.hintForRefusal("check it")).toMatch(/^check it; .*restart the service/);
  vi.unstubAllEnvs();
});
