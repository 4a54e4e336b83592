/** Tests that variables, options and files are accepted in the spellings and encodings that users really produce. */
import { X509Certificate } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { pathList, readTextFile } from "@meshwork/base/system";
import { afterAll, expect, test } from "vitest";
import { Authority } from "../admission/authority.js";
import { createSecretKeyFile, secretKeyFileId } from "../identity/secret-key.js";
import { resolveOptions } from "./options.js";

const root = mkdtempSync(join(tmpdir(), "as-typed-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));
const NAMES = { mesh: "m", type: "t" };
const ID = "ab".repeat(32);

test("letter case and outer spaces of names do not matter", () => {
  const wanted = { mesh: "mesh1", type: "broker", observe: ["mesh2", "mesh3"], authorities: [ID] };
  const options = { mesh: " Mesh1", type: "BROKER ", observe: ["Mesh2", " MESH3 "], authority: ID.toUpperCase() };
  expect(resolveOptions(options, {})).toMatchObject(wanted);
  const env = { MESH_ID: "Mesh1 ", MESH_NODE_TYPE: "Broker", MESH_OBSERVE: "Mesh2, MESH3" };
  expect(resolveOptions({}, { ...env, MESH_AUTHORITY: ID.toUpperCase() })).toMatchObject(wanted);
});

test("~ is the home directory", () => {
  const wanted = { dataDir: join(homedir(), "mm"), secretKeyFile: join(homedir(), "key") };
  expect(resolveOptions({ ...NAMES, dataDir: "~/mm", secretKeyFile: "~/key" }, {})).toMatchObject(wanted);
  expect(resolveOptions(NAMES, { MESH_DATA_DIR: "~/mm", MESH_SECRET_KEY_FILE: "~/key" })).toMatchObject(wanted);
});

test("a path in a list may contain a comma", () => {
  const [one, other] = ["a, b.authority", "c.authority"].map((name) => join(root, name)) as [string, string];
  for (const path of [one, other]) writeFileSync(path, "");
  expect(resolveOptions(NAMES, { MESH_AUTHORITY: `${one},${other}` }).authorities).toEqual([one, other]);
  expect(resolveOptions({ ...NAMES, authority: `${other}, ${one}` }, {}).authorities).toEqual([other, one]);
  expect(pathList("a, b.authority,c.authority,none", root)).toEqual(["a, b.authority", "c.authority", "none"]);
});

test.each([
  ["MESH_DRAIN_MS", "60.000", "60 or 60000"],
  ["MESH_MAX_MEMBERS", "1.000", "1 or 1000"],
  ["MESH_STALENESS_MS", "5,000", "5 or 5000"],
  ["MESH_RAM_BUDGET", "500.000", "500 or 500000"],
])("%s=%s is refused as ambiguous", (name, value, both) => {
  expect(() => resolveOptions(NAMES, { [name]: value })).toThrow(new RegExp(`${name}.*${both}`));
});

test("variables take times and sizes with units", () => {
  const env = { MESH_DRAIN_MS: "1 min", MESH_GOSSIP_INTERVAL_MS: "2s", MESH_RAM_BUDGET: "64MB" };
  const wanted = { drainMs: 60_000, gossipIntervalMs: 2_000, ramBudgetBytes: 64e6 };
  expect(resolveOptions(NAMES, env)).toMatchObject(wanted);
});

/** The encodings in which editors and shells on Windows save a text file. */
const SAVED: readonly [string, (text: string) => Uint8Array][] = [
  ["UTF-8 with a byte order mark", (text) => Buffer.from(`\ufeff${text}`)],
  ["UTF-16", (text) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le")],
];

test.each(SAVED)("an authority and a key saved as %s work", (name, save) => {
  const directory = join(root, name);
  mkdirSync(directory);
  const [authority, key] = [join(directory, "m.authority"), join(directory, "node.key")];
  const { root: publicKey } = Authority.create(authority, "m", "closed");
  const id = createSecretKeyFile(key);
  for (const path of [authority, key]) writeFileSync(path, save(readTextFile(path)));
  expect(Authority.open(authority).root).toBe(publicKey);
  expect(secretKeyFileId(key)).toBe(id);
});

test("a certificate may be in PEM or DER format", () => {
  const pem = readTextFile(join(import.meta.dirname, "../../../../tests/native/authority.pem"));
  const { raw } = new X509Certificate(pem);
  const path = join(root, "authority.cer");
  const read = (content: string | Uint8Array) => {
    writeFileSync(path, content);
    return resolveOptions(NAMES, { MESH_RELAY_CA_FILE: path }).network.relayCertificates;
  };
  expect(read(`\ufeff${pem}`)).toEqual([pem]);
  expect(new X509Certificate(read(raw)[0] ?? "").raw).toEqual(raw);
  expect(() => read("a note")).toThrow(/MESH_RELAY_CA_FILE.*no certificate/);
});

test("a token in typographic quotes is refused by name, and not repeated", () => {
  const url = "http://127.0.0.1:1";
  const refused = /^(?=.*MESH_TELEMETRY_TOKEN.*character 1)(?!.*secret)/;
  const env = { MESH_TELEMETRY_URL: url, MESH_TELEMETRY_TOKEN: "“secret”" };
  expect(() => resolveOptions(NAMES, env)).toThrow(refused);
  expect(() => resolveOptions({ ...NAMES, telemetry: { url, token: "“secret”" } }, {})).toThrow(refused);
  const { sinks } = resolveOptions({ ...NAMES, telemetry: { url, token: "secret\n" } }, {});
  expect(sinks[0]?.headers).toEqual({ authorization: "Bearer secret" });
});

test("tags with semicolons between are refused, and a single value may contain one", () => {
  expect(() => resolveOptions(NAMES, { MESH_TAGS: "a=1;b=2" })).toThrow(/MESH_TAGS.*commas/);
  expect(resolveOptions(NAMES, { MESH_TAGS: "a=1;2,b=3" }).tags).toEqual({ a: "1;2", b: "3" });
});

test("localhost is an address to listen on", () => {
  const wanted = { bind: "127.0.0.1:0", network: { relay: "127.0.0.1:3340" } };
  expect(resolveOptions({ ...NAMES, bind: "localhost:0", relay: "localhost:3340" }, {})).toMatchObject(wanted);
  const env = { MESH_BIND_ADDR: "Localhost:0", MESH_RELAY_LISTEN: "localhost:3340" };
  expect(resolveOptions(NAMES, env)).toMatchObject(wanted);
  expect(resolveOptions(NAMES, { MESH_BIND_ADDR: "localhost:1,[::1]:0" }).bind).toBe("127.0.0.1:1,[::1]:0");
});
