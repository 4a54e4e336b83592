import { chownSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { NODE_VARIABLES } from "@meshwork/node";
import { COMMAND_VARIABLES } from "@meshwork/node/parts";
import { Command } from "commander";
import { afterEach, beforeEach, expect, test } from "vitest";
import { addNode } from "../commands/node.js";
import { formatEnvLine, parseEnvLines } from "../settings/env-lines.js";
import { FLAGS } from "../settings/flags.js";
import type { CommandContext } from "../terminal/command.js";
import { mesh } from "../testing/command.js";

let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), "meshwork-settings-"));
});
afterEach(() => rmSync(cwd, { recursive: true, force: true }));

const NAMES = "MESH_ID=shop\nMESH_NODE_TYPE=office\n";
const write = (content: string | Uint8Array, name = "mesh.env") => writeFileSync(join(cwd, name), content);
const check = (args: readonly string[] = [], env = {}) => mesh(["node", "--check", ...args], { cwd, env });

/**
 * Runs `mesh node --check`, and returns the settings that it prints. Each key is the name of an environment variable,
 * and each value has the form `value (origin)`.
 */
async function settings(args: readonly string[] = [], env = {}): Promise<Record<string, string>> {
  const { out, err, exitCode } = await check([...args, "--json"], env);
  expect(exitCode, err).toBe(0);
  const rows: Record<string, string>[] = JSON.parse(out).settings;
  return Object.fromEntries(rows.map(({ variable, value, origin }) => [variable, `${value} (${origin})`]));
}

test("an archive is a URL or a path that counts from the file, and its key file is checked", async () => {
  mkdirSync(join(cwd, "etc"));
  write(`${NAMES}MESH_KEEP=sales=archive,sales=10GB\nMESH_ARCHIVE=history\n`, "etc/office.env");
  const config = ["--config", "etc/office.env"];
  expect((await settings(config)).MESH_ARCHIVE).toContain(join(cwd, "etc/history"));
  const bucket = [...config, "--archive", "https://s3.example.org/events", "--archive-key-file", "bucket.key"];
  expect(await check(bucket)).toMatchObject({ exitCode: 1, err: expect.stringContaining("bucket.key") });
  write("AWS_ACCESS_KEY_ID=office\r\nAWS_SECRET_ACCESS_KEY=not-a-real-secret\r\n", "bucket.key");
  expect((await settings(bucket)).MESH_ARCHIVE).toBe("https://s3.example.org/events (--archive)");
  expect((await check([...config, "--archive", ""])).exitCode).toBe(1);
  expect((await check([...config, "--keep", "sales=archive,sales=compact"])).exitCode).toBe(1);
});

test("a variable with 6M causes a warning that M means minutes", async () => {
  write(`${NAMES}MESH_SCRUB_EVERY_MS=6M\n`);
  expect((await check()).err).toContain("MESH_SCRUB_EVERY_MS: 6M is read as 6 minutes");
});

test.each([
  ["sales=1.095d", "1.095 is read as 1.095, because the point is a decimal point"],
  ["sales=1y6M", "6M is read as 6 minutes"],
  ["sales=10GB,archive", "archive is read as a topic; for a limit, write sales=archive"],
  ["sales=30d,50GB", "is read as a topic; for a limit, write sales=50"],
])("--keep %s causes a warning", async (keep, warning) => {
  write(NAMES);
  expect((await check(["--keep", keep])).err).toContain(warning);
  write(`${NAMES}MESH_KEEP=${keep}\n`);
  expect((await check()).err).toContain(warning);
});

test("every setting of `mesh node` has a documented variable", () => {
  const program = new Command();
  addNode(program, { io: { cwd } } as CommandContext);
  const flags = program.commands[0]!.options.filter(({ long }) => long !== "--check" && long !== "--json");
  expect(flags.map(({ long }) => long).sort()).toEqual(FLAGS.map(({ long }) => long).sort());
  const switches = flags.filter(({ required }) => !required).map(({ long }) => long);
  expect(switches.sort()).toEqual(FLAGS.flatMap(({ long, value }) => (value === undefined ? [] : long)).sort());
  const documented = { ...NODE_VARIABLES, ...COMMAND_VARIABLES };
  expect(FLAGS.filter(({ variable }) => !(variable in documented))).toEqual([]);
});

test("flags win over variables, variables over the file, and the file over remembered flags", async () => {
  write(`${NAMES}MESH_KEEP=a,b\nMESH_LABEL=file\nMESH_HTTP=127.0.0.1:1\nMESH_DATA_DIR=data`);
  mkdirSync(join(cwd, "data"));
  write(JSON.stringify({ version: 1, flags: { MESH_LABEL: "old", MESH_DEMO: "0" } }), "data/last-start.json");
  expect(await settings([], { MESH_KEEP: "c", MESH_HTTP: "" })).toMatchObject({
    MESH_KEEP: "c (environment)",
    MESH_HTTP: " (environment)",
    MESH_LABEL: "file (mesh.env, line 4)",
    MESH_DEMO: "0 (last start)",
  });
  const withFlags = await settings(["--keep", "d", "--keep", "e", "--no-authority"], { MESH_KEEP: "c" });
  expect(withFlags).toMatchObject({ MESH_KEEP: "d,e (--keep)", MESH_AUTHORITY: "off (--no-authority)" });
  expect(withFlags).not.toHaveProperty("MESH_DEMO");
});

test("paths in the file count from the file, and other paths from the current directory", async () => {
  mkdirSync(join(cwd, "etc"));
  write(`${NAMES}MESH_INBOX=files`, "etc/office.env");
  expect(await settings(["--config", "etc/office.env"])).toMatchObject({
    MESH_INBOX: `${join(cwd, "etc/files")} (etc/office.env, line 3)`,
    MESH_DATA_DIR: `${join(cwd, "etc/.mesh/shop.office")} (default)`,
  });
  expect(await settings(["--inbox", "in"], { MESH_CONFIG: "etc/office.env", MESH_DATA_DIR: "d" })).toMatchObject({
    MESH_INBOX: `${join(cwd, "in")} (--inbox)`,
    MESH_DATA_DIR: `${join(cwd, "d")} (environment)`,
  });
  expect(readdirSync(cwd, { recursive: true }).sort()).toEqual(["etc", "etc/office.env"]);
});

const CLEAN = `${NAMES}MESH_LABEL=Köln, till 2\nMESH_MQTT=1883\nMESH_MQTT_EXPIRE=cmnd/#=10s\n`;

test.each<[string, string | Uint8Array]>([
  ["a byte order mark", `\uFEFF${CLEAN}`],
  ["CRLF", CLEAN.replaceAll("\n", "\r\n")],
  ["CR", CLEAN.replaceAll("\n", "\r")],
  ["UTF-16 from Notepad", Buffer.from(`\uFEFF${CLEAN.replaceAll("\n", "\r\n")}`, "utf16le")],
  ["big-endian UTF-16", Buffer.from(`\uFEFF${CLEAN}`, "utf16le").swap16()],
  ["export", CLEAN.replace(/^M/gm, "export M")],
  ["double quotes", CLEAN.replace(/=(.*)/g, '="$1"')],
  ["single quotes and comments", CLEAN.replace(/=(.*)/g, "='$1' # why")],
  ["spaces and comments", CLEAN.replace(/^(\w+)=(.*)/gm, "  $1 = $2\t# why")],
  ["names in lower case", CLEAN.replace(/^\w+/gm, (name) => name.toLowerCase())],
  ["a repeated line", `${CLEAN}MESH_ID=shop`],
])("a file with %s gives the same settings as a clean file", async (_, content) => {
  write(CLEAN);
  const clean = await settings();
  expect(clean).toMatchObject({
    MESH_LABEL: "Köln, till 2 (mesh.env, line 3)",
    MESH_MQTT_EXPIRE: "cmnd/#=10s (mesh.env, line 5)",
  });
  write(content);
  expect(await settings()).toEqual(clean);
});

test.each<[string | Uint8Array, string]>([
  ["MESH_KEPP=sales", "did you mean MESH_KEEP?"],
  ["KEEP=sales", "did you mean MESH_KEEP?"],
  ["MESH_KEEP: sales", "not of the form NAME=value"],
  ["MESH_ID=other", "another value in line 1"],
  ['MESH_LABEL="Paris', "closing quote"],
  ["MESH_LABEL=“Paris”", "typographic quote"],
  ["MESH_LABEL=Till #2", "put the value in quotes"],
  [Buffer.from("MESH_LABEL=Köln", "latin1"), "save the file as UTF-8"],
  ["MESH_DATA_DIR=/x/$USER/data", "refers to a variable"],
  ["MESH_DATA_DIR=$HOME/data", "refers to a variable"],
  ["MESH_KEEP=a,\\\nb", "continues on the next line"],
  ["MESH_KEEP=sales=soon", "must be days such as 30d"],
  ["MESH_SEED_NODES=office", "MESH_E_BAD_SEED"],
  ["MESH_BIND_ADDR=everywhere", "MESH_BIND_ADDR"],
  ["MESH_HTTP=everywhere", "MESH_HTTP"],
  ["MESH_MQTT=192.0.2.1:1883", "unencrypted"],
  ["MESH_MQTT_KEY=gone.pem\nMESH_MQTT=1883", "must be given together"],
  ["MESH_HTTP_CERTIFICATE=gone.pem\nMESH_HTTP_KEY=gone.pem\nMESH_HTTP=8080", "MESH_HTTP_CERTIFICATE: ENOENT"],
  ["MESH_DEMO=maybe", "must be 0 or 1"],
  ["MESH_TICKET_FILE=gone.txt", "ENOENT"],
  ["MESH_AUTHORITY=gone.authority", "gone.authority"],
  [`MESH_LABEL=${"ö".repeat(33)}`, "has 66 bytes in UTF-8; shorten it to at most 64"],
  ["MESH_LABEL=a\tb", "contains a control character"],
])("the line %s is refused with its number and its cause", async (line, cause) => {
  write(Buffer.concat([Buffer.from(NAMES), Buffer.from(line)]));
  const { exitCode, err } = await check();
  expect(exitCode).not.toBe(0);
  expect(err).toContain("mesh.env, line 3: ");
  expect(err).toContain(cause);
});

test("a variable of another program and a file with Notepad's suffix cause warnings", async () => {
  write(NAMES, "mesh.env.txt");
  expect((await check()).err).toContain("mesh.env.txt is not read");
  write(`${NAMES}NODE_OPTIONS=--trace-warnings`);
  expect(await check()).toMatchObject({ exitCode: 0, err: expect.stringContaining("line 3: NODE_OPTIONS is not") });
});

test("`--config off` reads no file, and a named file must exist", async () => {
  write(NAMES);
  expect((await check(["--config", "off"])).err).toContain("MESH_E_NO_MESH");
  expect((await check(["--config", "gone.env"])).err).toContain("gone.env cannot be read");
});

test.runIf(process.getuid?.() === 0)("the file of another user is read only if it is named", async () => {
  write(NAMES);
  chownSync(join(cwd, "mesh.env"), 65_534, 65_534);
  expect((await check()).err).toContain("belongs to another user");
  expect((await check(["--config", "mesh.env"])).exitCode).toBe(0);
});

test("the check prints no secret", async () => {
  write(`${NAMES}MESH_TELEMETRY_TOKEN=hunter2hunter2hunter2\nMESH_SERVE=price=http://127.0.0.1:5000/p?key=hunter2`);
  const { out, err } = await check();
  expect(out.match(/\(secret\)/g)).toHaveLength(2);
  expect(out + err).not.toContain("hunter2");
});

test.each(["Berlin, till 2", "Till #2", `Joe's "bar" $(x) \\`, "$HOME", "*"])(
  "the value %s survives the file",
  (value) => {
    expect(parseEnvLines(formatEnvLine("MESH_LABEL", value), "mesh.env")).toEqual([
      { name: "MESH_LABEL", value, line: 1 },
    ]);
  },
);

test("a node of another mesh or type does not get the data directory in the file", async () => {
  write(`${NAMES}MESH_DATA_DIR=data`);
  const other = ["--mesh", "other", "--type", "sensor"];
  for (const refused of [await check(other), await check(["--type", "till"]), await check([], { MESH_ID: "other" })])
    expect(refused).toMatchObject({ exitCode: 2, err: expect.stringContaining("add --config off") });
  expect((await check(["--mesh", "shop"])).exitCode).toBe(0);
  expect((await check([...other, "--config", "off"])).exitCode).toBe(0);
  mkdirSync(join(cwd, "till"));
  write(JSON.stringify({ version: 1, mesh: "shop", type: "till", meshes: {} }), "till/membership.json");
  expect((await check(["--data-dir", "till"])).err).toContain("has till");
  write(NAMES);
  expect((await check(other)).exitCode).toBe(0);
});

test.each([
  [`${NAMES}MESH_KEEP=sales # 30 days`, "line 3: systemd takes the comment"],
  [`${NAMES}MESH_KEEP="sales" # 30 days`, "line 3: systemd takes the comment"],
  [`${NAMES}export MESH_KEEP=sales`, "line 3: systemd does not set"],
  [`${NAMES}mesh_keep=sales`, "line 3: systemd does not set"],
  [`${NAMES}MESH_LABEL=a\\b`, "line 3: systemd removes the backslash"],
  [`${NAMES}MESH_INBOX=~/in`, "line 3: a service would look"],
  [`\uFEFF${NAMES}`, "line 1: systemd cannot read"],
  [`${NAMES}\u00a0MESH_KEEP=sales`, "line 3: systemd does not set MESH_KEEP"],
  [`${NAMES}MESH_KEEP\u2003=sales`, "line 3: systemd does not set MESH_KEEP"],
  [`${NAMES}MESH_LABEL=\u00a0"Till"`, "line 3: systemd keeps the quotes"],
  [
    `${NAMES}# was in D:\\shop\\\nMESH_KEEP=sales`,
    "line 4: systemd does not set MESH_KEEP, because it reads this line as",
  ],
  [`${NAMES}SHARE=nas\\\nOTHER=a\\\nMESH_KEEP=sales`, "as a part of line 3"],
  [`${NAMES}\u00a0# old='a\n\nMESH_KEEP=sales`, "as a part of line 3"],
])("the check finds what systemd would misread in %j", async (content, cause) => {
  mkdirSync(join(cwd, "etc/meshwork"), { recursive: true });
  for (const name of ["etc/meshwork/shop.env", "svc.env", "mesh.env"]) write(content, name);
  const err = expect.stringContaining(cause);
  expect(await check(["--config", "etc/meshwork/shop.env"])).toMatchObject({ exitCode: 1, err });
  const elsewhere = await check(["--config", "svc.env"]);
  expect(elsewhere).toMatchObject({ exitCode: 0, err });
  expect(elsewhere.err).toContain("not for a systemd unit");
  expect((await check()).err).not.toContain("systemd");
});

test("a file that follows the manual suits systemd and `node --env-file`", async () => {
  const content = `# Till's D:\\\\\n# C:\\\r\n${NAMES}MESH_LABEL='Till #2 "a"'\nMESH_AUTHORITY=off\nMESH_DATA_DIR='${cwd}'\n`;
  write(content, "svc.env");
  expect((await check(["--config", "svc.env"])).err).toMatch(/^The settings are valid\./);
  const lines = parseEnvLines(content, "svc.env").map(({ name, value }) => [name, value]);
  expect({ ...parseEnv(content) }).toEqual(Object.fromEntries(lines));
});
