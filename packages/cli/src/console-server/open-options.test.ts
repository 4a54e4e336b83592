import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import type { Io } from "../terminal/io.js";
import { pageAddress } from "./listen-address.js";
import { type ConsoleFlags, resolveOpenOptions } from "./open-options.js";
import { readAccess, saveAccess, tokensFor } from "./saved-access.js";

const ID = "ab".repeat(32);
const TOKEN = "t".repeat(16);
const flags: ConsoleFlags = { mesh: ["mesh1"], port: 0, dataDir: ".mesh" };

const directories: string[] = [];
afterEach(() => {
  for (const path of directories.splice(0)) rmSync(path, { recursive: true });
});

function directory(): string {
  const path = mkdtempSync(join(tmpdir(), "meshwork-console-"));
  directories.push(path);
  return path;
}

test("options win over variables", () => {
  const env = {
    MESH_ID: "a",
    MESH_OBSERVE: "b, c",
    MESH_SEED_NODES: `${ID}@127.0.0.1:1`,
    MESH_CONSOLE_TOKEN: `${TOKEN}1`,
  };
  const bare = resolveOpenOptions({ port: 0, dataDir: "x" }, { env, cwd: "/here" });
  expect(bare).toMatchObject({ meshes: ["a", "b", "c"], seeds: env.MESH_SEED_NODES, dataDir: "/here/x" });
  expect(bare.token).toBe(env.MESH_CONSOLE_TOKEN);
  const seed = [`${ID}@[::1]:2`];
  const given = resolveOpenOptions({ ...flags, seed, token: TOKEN }, { env, cwd: "/" });
  expect(given).toMatchObject({ meshes: ["mesh1"], seeds: seed[0], token: TOKEN });
});

test("a token file contains the token and perhaps a line break", () => {
  const cwd = directory();
  writeFileSync(join(cwd, "secret"), `${TOKEN}\n`);
  expect(resolveOpenOptions({ ...flags, tokenFile: "secret" }, { env: {}, cwd }).token).toBe(TOKEN);
});

test("a token in typographic quotes is refused by the name of its option, variable or file", () => {
  const cwd = directory();
  const token = `“${TOKEN}”`;
  writeFileSync(join(cwd, "secret"), token);
  const refused = (more: Partial<ConsoleFlags>, env = {}) =>
    expect(() => resolveOpenOptions({ ...flags, ...more }, { env, cwd }));
  refused({ token }).toThrow(/--token has "“" at character 1/);
  refused({}, { MESH_CONSOLE_TOKEN: token }).toThrow(/MESH_CONSOLE_TOKEN has/);
  refused({ tokenFile: "secret" }).toThrow(/--token-file secret has/);
});

test.each<[string, Partial<ConsoleFlags>, string, string]>([
  ["no mesh", { mesh: [] }, "MESH_E_NO_MESH", "--mesh"],
  ["an invalid mesh", { mesh: ["No Mesh"] }, "MESH_E_BAD_MESH", "No Mesh"],
  ["an invalid seed", { seed: ["here"] }, "MESH_E_BAD_SEED", "here"],
  ["a seed on another host without --bind", { seed: [`${ID}@192.0.2.1:4711`] }, "MESH_E_USAGE", "--bind"],
  ["a short token", { token: "secret" }, "MESH_E_USAGE", "16"],
  ["a token and a file", { token: TOKEN, tokenFile: "x" }, "MESH_E_USAGE", "--token-file"],
  ["a missing token file", { tokenFile: "missing" }, "MESH_E_USAGE", "missing"],
  ["a public address without names", { host: "0.0.0.0" }, "MESH_E_USAGE", "--allow-remote"],
])("%s is refused", (_title, more, code, text) => {
  expect(() => resolveOpenOptions({ ...flags, ...more }, { env: {}, cwd: "/nonexistent" })).toThrow(
    expect.objectContaining({ code, message: expect.stringContaining(text) }),
  );
});

test("with --bind the seed may be on another host", () => {
  const seed = [`${ID}@192.0.2.1:4711`];
  const options = resolveOpenOptions({ ...flags, seed, bind: "0.0.0.0:0" }, { env: {}, cwd: "/" });
  expect(options.bind).toBe("0.0.0.0:0");
});

test("port and token are kept in a file that only the owner can read; a damaged one is repaired or ignored", () => {
  const path = directory();
  expect(readAccess(path)).toBeUndefined();
  const access = { port: 4_711, ...tokensFor({ token: TOKEN }, undefined) };
  saveAccess(path, access);
  expect(readAccess(path)).toEqual(access);
  expect(tokensFor({}, access)).toMatchObject({ token: TOKEN, readToken: access.readToken });
  // A new main token also replaces the read token and the telemetry token.
  const { readToken, telemetryToken } = tokensFor({ token: `${TOKEN}1` }, access);
  expect([access.readToken, access.telemetryToken]).not.toContain(readToken);
  expect([access.readToken, access.telemetryToken]).not.toContain(telemetryToken);
  expect(statSync(join(path, "access.json")).mode & 0o777).toBe(0o600);
  writeFileSync(join(path, "access.json"), "{");
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  expect(readAccess(path)).toEqual(access);
  for (const name of ["access.json", "access.json.copy"]) writeFileSync(join(path, name), "{");
  expect(readAccess(path)).toBeUndefined();
  expect(warned).toHaveBeenCalledTimes(2);
  warned.mockRestore();
});

test("the file of an authority in the current directory admits the console to its mesh, unless a variable names others", () => {
  const cwd = directory();
  writeFileSync(join(cwd, "mesh1.authority"), "");
  const authoritiesOf = (env: Record<string, string>) => resolveOpenOptions(flags, { env, cwd }).authorities;
  expect(authoritiesOf({})).toBe(join(cwd, "mesh1.authority"));
  expect(authoritiesOf({ MESH_AUTHORITY: "other" })).toBe("other");
  expect(resolveOpenOptions({ ...flags, mesh: ["mesh2"] }, { env: {}, cwd }).authorities).toBe("");
});

test("only a terminal gets the token in the page's address", () => {
  const addressFor = (io: Partial<Io>) => pageAddress(io as Io, "http://127.0.0.1:1", "secret", "console.json");
  expect(addressFor({ columns: 80 })).toBe("http://127.0.0.1:1/#token=secret");
  for (const goesToFile of [true, false])
    expect(addressFor({ goesToFile })).toBe("http://127.0.0.1:1/ (token in console.json)");
});
