import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { NODE_VARIABLES } from "@meshwork/node";
import { warnOfUnknownVariables } from "@meshwork/node/known-variables";
import { COMMAND_VARIABLES, readVariable } from "@meshwork/node/parts";
import { expect, test, vi } from "vitest";

const sources = ["cli", "testbed"].flatMap((name) => {
  const root = join(import.meta.dirname, "../../..", name, "src");
  return readdirSync(root, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts") && !path.endsWith(".test.ts"))
    .map((path) => readFileSync(join(root, path), "utf8"));
});

test("every MESH_ variable that is read is in a table, and every one in the table is read", () => {
  const reads = sources.flatMap((text) => [
    ...text.matchAll(/(?:env\)?|settings|values)\.(MESH_[A-Z_]+)/g),
    ...text.matchAll(/readVariable\([^,]+,\s*"(MESH_[A-Z_]+)"/g),
    ...text.matchAll(/variable: "(MESH_[A-Z_]+)"/g),
  ]);
  const read = new Set(reads.map(([, name]) => name as string));
  expect([...read].filter((name) => !(name in NODE_VARIABLES) && !(name in COMMAND_VARIABLES))).toEqual([]);
  expect(Object.keys(COMMAND_VARIABLES).filter((name) => !read.has(name))).toEqual([]);
});

test("an empty variable counts as unset", () => {
  expect(readVariable({ MESH_CONSOLE_URL: "  " }, "MESH_CONSOLE_URL")).toBeUndefined();
  expect(readVariable({ MESH_CONSOLE_URL: " http://x " }, "MESH_CONSOLE_URL")).toBe("http://x");
});

test("the variables of the command are not reported as misspelt", () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  warnOfUnknownVariables(Object.fromEntries(Object.keys(COMMAND_VARIABLES).map((name) => [name, "1"])));
  expect(warned).not.toHaveBeenCalled();
  warned.mockRestore();
});

test("no Kubernetes service changes a setting or causes a warning, whatever its name", () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const names = [...Object.keys(NODE_VARIABLES), ...Object.keys(COMMAND_VARIABLES)];
  // Kubernetes sets variables that begin with each service's name, such as MESH_CONSOLE_PORT for `mesh-console`. Try
  // every service name that could collide with a setting.
  const prefixes = names.flatMap((name) => name.split("_").map((_, end, words) => words.slice(0, end + 1).join("_")));
  const links = Object.fromEntries(
    prefixes.flatMap((prefix) => [
      ...[`${prefix}_SERVICE_HOST`, `${prefix}_PORT_7080_TCP_ADDR`].map((name) => [name, "10.96.12.7"]),
      ...[`${prefix}_SERVICE_PORT`, `${prefix}_SERVICE_PORT_HTTP`].map((name) => [name, "7080"]),
      ...[`${prefix}_PORT`, `${prefix}_PORT_7080_TCP`].map((name) => [name, "tcp://10.96.12.7:7080"]),
      [`${prefix}_PORT_7080_TCP_PROTO`, "tcp"],
      [`${prefix}_PORT_7080_TCP_PORT`, "7080"],
    ]),
  );
  warnOfUnknownVariables(links);
  expect(warned).not.toHaveBeenCalled();
  warned.mockRestore();
  expect(Object.keys(NODE_VARIABLES).filter((name) => name in links)).toEqual([]);
  const commands = Object.keys(COMMAND_VARIABLES) as (keyof typeof COMMAND_VARIABLES)[];
  expect(commands.filter((name) => name in links)).toEqual(["MESH_CONSOLE_PORT"]);
  expect(readVariable(links, "MESH_CONSOLE_PORT")).toBeUndefined();
});
