import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { settingsOf } from "@meshwork/node/parts";
import { afterAll, expect, test } from "vitest";
import { postgresPart } from "./postgres-part.js";

const cwd = mkdtempSync(join(tmpdir(), "meshwork-sink-"));
afterAll(() => rmSync(cwd, { recursive: true }));

const sinksOf = (env: Record<string, string>) =>
  postgresPart.plan(settingsOf({}, { MESH_SINK: "sales", MESH_SINK_URL: "postgres://me@db/shop", ...env }), cwd)!.sinks;

test("each topic gets a table", () => {
  const env = {
    MESH_SINK: "sales.fraud.failed, prices=Reports.prices",
    MESH_SINK_URL: "postgresql://a%40b:pw@[::1]:6/x",
  };
  expect(sinksOf(env)).toMatchObject([
    { table: { schema: undefined, name: "sales_fraud_failed" }, database: { host: "::1", port: 6, user: "a@b" } },
    { topic: "prices", table: { schema: "Reports", name: "prices" } },
  ]);
});

test.each([
  ...["me:s3cret@db/shop", "mysql://me:s3cret@db/shop"].map((url) => ["MESH_SINK_URL", url]),
  ...[
    "me:1/s3cret@db/shop",
    "me:1#s3cret@db/shop",
    "me:s3cret%@db/shop",
    "me:s3cret@db",
    "db/shop?password=s3cret",
    "db/shop?sslmode=s3cret",
  ].map((rest) => ["MESH_SINK_URL", `postgres://${rest}`]),
  ...[
    "postgres://me:s3cret@db/shop",
    "a=postgres://me:s3cret@db/shop",
    "*",
    "a=",
    "a=b.c.d",
    "a=t,b=t",
    "a=mesh_sinks",
    `a=${"ä".repeat(32)}`,
  ].map((list) => ["MESH_SINK", list]),
])("%s=%s is refused without showing a password", (name, value) => {
  expect(() => sinksOf({ [name]: value })).toThrow(name);
  expect(() => sinksOf({ [name]: value })).not.toThrow("s3cret");
});

test.each(["sslrootcert", "sslcert", "sslkey"])("%s must be in PEM format", (name) => {
  writeFileSync(join(cwd, "wrong.pem"), "<html>Not found</html>");
  expect(() => sinksOf({ MESH_SINK_URL: `postgres://me@db/shop?${name}=wrong.pem` })).toThrow(`${name} must name`);
});

test("the password file is read for each connection, as any editor saves it", () => {
  const [env, path] = [{ MESH_SINK_PASSWORD_FILE: "db.key" }, join(cwd, "db.key")];
  expect(() => sinksOf(env)).toThrow("the password file cannot be read");
  writeFileSync(path, "old");
  const { database } = sinksOf(env)[0]!;
  for (const content of ["pä ss ", "pä ss \n", "\ufeffpä ss \r\n", Buffer.from("\ufeffpä ss \r\n", "utf16le")]) {
    writeFileSync(path, content);
    expect(database.secrets().password).toBe("pä ss ");
  }
  writeFileSync(path, "user\npassword\n");
  expect(database.secrets).toThrow("one line");
});
