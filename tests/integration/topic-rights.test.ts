/**
 * Tests the commands with which operators grant access to a topic, both to node types of a closed mesh and to a linked
 * mesh.
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { mesh } from "../kit/mesh-command.mjs";
import { eventually } from "../kit/wait.mjs";
import { codeOf, Site } from "./sites.js";

const [chain, partner] = [new Site("chain"), new Site("partner")];
const cache = temporaryDirectory();
let url: string;
beforeAll(async () => {
  for (const site of [chain, partner])
    await site.run("authority", "create", site === chain ? "chain" : "partner", "--closed");
  url = `127.0.0.1:${await freePort()}`;
  await chain.gateway({ MESH_KEEP: "toys=writers:till,toys=readers:desk,secrets" });
  await partner.gateway({ MESH_HTTP: url });
});
afterAll(() => Promise.all([chain.close(), partner.close()]));

/** Runs a command as if on the partner's machine, where no node of the mesh `chain` runs. */
const atPartner = (...args: string[]) => mesh(args, { XDG_CACHE_HOME: cache }, partner.home);

test("a topic is for some types of its mesh, and for a linked mesh while it is offered", async () => {
  const [till, office] = [await chain.node("till"), await chain.node("office")];
  await till.append("toys", { bear: 3 }, { copies: 1 });
  await till.append("secrets", "hidden", { copies: 1 });
  expect(await codeOf(office.append("toys", "x"))).toBe("MESH_E_NOT_ADMITTED");
  expect(await codeOf(office.read("toys").next())).toBe("MESH_E_NOT_ADMITTED");

  const reader = await partner.node("reader");
  await partner.run("link", await chain.run("link", await partner.run("link"), "--offer", "topic:toys"));
  const token = await partner.run("client", "add", "page", "--read", "chain/*");
  const get = async (topic: string) => {
    const headers = { authorization: `Bearer ${token}` };
    const answer = await fetch(`http://${url}/topics/${topic}?mesh=chain&live=false&timeout=5s`, { headers });
    return [answer.status, await answer.text()] as const;
  };
  await eventually("the topic is offered", async () => (await get("toys"))[1].includes("bear"));
  expect((await atPartner("read", "toys", "--mesh", "chain")).stdout).toContain('{"bear":3}');
  expect(await get("secrets")).toEqual([403, expect.stringContaining("MESH_E_NOT_ADMITTED")]);
  const refused = await atPartner("read", "secrets", "--mesh", "chain");
  expect(refused).toMatchObject({
    code: 1,
    stdout: "",
    stderr: expect.stringContaining("--offer topic:toys,topic:secrets"),
  });
  expect((await atPartner("append", "toys", "--mesh", "chain", "--data", "x")).stderr).toContain("only read");

  const events = reader.read("toys", { mesh: "chain" });
  expect((await events.next()).value?.json()).toEqual({ bear: 3 });
  const ended = codeOf(events.next());
  await chain.run("link", "partner", "--offer", "");
  expect(await ended).toBe("MESH_E_NOT_ADMITTED");
});
