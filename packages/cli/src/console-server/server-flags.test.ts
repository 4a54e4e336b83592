import { Command } from "commander";
import { expect, test } from "vitest";
import type { Io } from "../terminal/io.js";
import { withServer } from "./server-flags.js";

async function optionsOf(args: string[], env: Record<string, string>) {
  const command = withServer(new Command("up").option("--chaos"), { env } as unknown as Io);
  await command.action(() => {}).parseAsync(args, { from: "user" });
  return command.opts();
}

test("variables stand for options that are not given", async () => {
  const env = {
    MESH_CONSOLE_PORT: " 7080 ",
    MESH_CONSOLE_READ_ONLY: "1",
    MESH_CONSOLE_CHAOS: "0",
    MESH_CONSOLE_MAX_RATE: "",
    MESH_CONSOLE_HOST: "0.0.0.0",
    MESH_CONSOLE_REMOTE_NAMES: "a,b",
    MESH_SYNTHETIC_NODES: "100",
  };
  const expected = { port: 7080, readOnly: true, chaos: false, host: "0.0.0.0", allowRemote: "a,b" };
  expect(await optionsOf([], env)).toEqual(expected);
  expect(await optionsOf(["--port", "1", "--host", "::1"], env)).toEqual({ ...expected, port: 1, host: "::1" });
});

test.each([
  ["MESH_CONSOLE_PORT", "99999"],
  ["MESH_CONSOLE_READ_ONLY", "maybe"],
])("%s=%s is refused with the name of the variable", async (name, value) => {
  await expect(optionsOf([], { [name]: value })).rejects.toMatchObject({
    code: "MESH_E_USAGE",
    message: expect.stringContaining(name),
  });
});
