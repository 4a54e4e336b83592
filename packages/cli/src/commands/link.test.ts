import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Authority, LinksFile } from "@meshwork/node";
import { formatLinkLine, formatTicket } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test } from "vitest";
import { mesh } from "../testing/command.js";

let cwd: string;
let authority: Authority;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), "meshwork-link-"));
  authority = Authority.create(join(cwd, "berlin.authority"), "berlin", "closed");
});
afterEach(() => rmSync(cwd, { recursive: true, force: true }));

const seeds = [{ id: "ab".repeat(32), address: "192.0.2.1:4711" }];
const lineOf = (name: string, digits = "cd") => formatLinkLine({ mesh: name, root: digits.repeat(32), seeds });
const links = () => new LinksFile(authority).links.map(({ name, offers }) => [name, offers]);

test("without a reachable member, the link is saved in a private file of its own, and the exit code is 3", async () => {
  const before = authority.charter.bytes;
  const { exitCode, out, err } = await mesh(["link", lineOf("lima"), "--offer", "Broker,registry"], { cwd });
  expect([exitCode, err]).toEqual([3, expect.stringContaining("linked with lima, which may call: broker, registry")]);
  expect(out).toMatch(/^berlin:[a-z2-7]+\n$/);
  expect(statSync(join(cwd, "berlin.links")).mode & 0o777).toBe(0o600);
  expect(Authority.open(authority.path).charter.bytes).toEqual(before);
});

test("a line without an address needs a call of the other mesh first, which both operators learn", async () => {
  const { out, err } = await mesh(["link"], { cwd });
  expect(err).toContain("No node of berlin could be reached, so the line has no address");
  expect(err).toContain("as soon as a node of a type that you offer has called there");
  expect(err).toContain("run `mesh link` again, and give the other operator the new line");
  Authority.create(join(cwd, "lima.authority"), "lima", "closed");
  const link = (line: string) => mesh(["link", line, "--mesh", "lima", "--offer", "broker"], { cwd });
  expect((await link(out.trim())).err).toContain("Its link code had no address. Your nodes can call it as soon as");
  const complete = formatLinkLine({ mesh: "berlin", root: authority.root, seeds });
  expect((await link(complete)).err).not.toContain("had no address");
});

test("a link keeps its offers and name until they are changed, by the line or by the name", async () => {
  await mesh(["link", lineOf("lima"), "--offer", "broker", "--as", "peru"], { cwd });
  await mesh(["link", lineOf("lima")], { cwd });
  expect(links()).toEqual([["peru", ["broker"]]]);
  await mesh(["link", "peru", "--offer", ""], { cwd });
  expect(links()).toEqual([["peru", []]]);
  expect(JSON.parse((await mesh(["unlink", "PERU", "--json"], { cwd })).out)).toMatchObject({ serial: 4, links: [] });
  expect((await mesh(["unlink", "peru"], { cwd })).err).toContain("MESH_E_UNKNOWN_NAME");
});

test("two meshes of one name need --as", async () => {
  for (const name of ["berlin", "lima"]) {
    await mesh(["link", lineOf("lima", "ef")], { cwd });
    const { exitCode, err } = await mesh(["link", lineOf(name)], { cwd });
    expect([exitCode, err]).toEqual([2, expect.stringContaining("--as NAME")]);
    await mesh(["link", lineOf(name), "--as", `other-${name}`], { cwd });
    expect(links()).toContainEqual([`other-${name}`, []]);
    await mesh(["unlink", `other-${name}`], { cwd });
  }
});

test.each<[string, () => string, string]>([
  ["the mesh's own line", () => formatLinkLine({ mesh: "berlin", root: authority.root, seeds }), "berlin itself"],
  ["half a line", () => lineOf("lima").slice(0, 40), "copy the whole line again"],
  [
    "a ticket",
    () => {
      const grant = { kind: "invitation", secret: new Uint8Array(16) } as const;
      return formatTicket({ mesh: "lima", root: "cd".repeat(32), role: "member", seeds, grant });
    },
    "it is a ticket",
  ],
])("refuses %s", async (_, text, why) => {
  const { exitCode, err } = await mesh(["link", text()], { cwd });
  expect([exitCode, err]).toEqual([1, expect.stringMatching(new RegExp(`MESH_E_BAD_LINK.*${why}`))]);
  expect(links()).toEqual([]);
});

test("a backbone admits a mesh by its line, and the mesh links the backbone with the answer", async () => {
  Authority.create(join(cwd, "backbone.authority"), "backbone", "closed");
  const own = formatLinkLine({ mesh: "berlin", root: authority.root, seeds });
  const admit = (line: string) =>
    mesh(["admit", line, "--mesh", "backbone", "--seed", `${"ab".repeat(32)}@192.0.2.1:1`], { cwd });
  const line = (await admit(own)).out.trim();
  const { exitCode, err } = await mesh(["link", line, "--mesh", "berlin", "--offer", "broker"], { cwd });
  expect([exitCode, err]).toEqual([3, expect.stringContaining("the backbone backbone and its meshes")]);
  expect(new LinksFile(authority).links).toMatchObject([{ name: "backbone", pass: expect.any(Uint8Array) }]);
  // The link holds the pass with which the backbone admitted this mesh. Changing the link's offers must not remove that
  // pass.
  await mesh(["link", "backbone", "--mesh", "berlin", "--offer", "desk"], { cwd });
  expect(new LinksFile(authority).links).toMatchObject([{ offers: ["desk"], pass: expect.any(Uint8Array) }]);
  const others = (await admit(lineOf("lima"))).out.trim();
  const refused = await mesh(["link", others, "--mesh", "berlin"], { cwd });
  expect([refused.exitCode, refused.err]).toEqual([
    1,
    expect.stringMatching("MESH_E_BAD_LINK.*another mesh than berlin"),
  ]);
});
