/** Tests the lab's NATs, with plain UDP sockets on both sides. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { detectAbilities, Lab, type LabHost, NAT_KINDS, type Nat, type NatKind, readLedgers } from "meshwork/chaos";
import { afterEach, beforeEach, expect, test } from "vitest";
import { namespacesOf } from "./support/lab-state.js";
import { UdpHost } from "./support/udp-host.js";

const abilities = detectAbilities();
const labs: Lab[] = [];
beforeEach(({ skip }) => {
  for (const kind of NAT_KINDS) if (!abilities[`nat-${kind}`].ok) skip(abilities[`nat-${kind}`].detail);
});
afterEach(async () => {
  for (const lab of labs.splice(0)) expect(await lab.down()).toEqual([]);
});

/** Creates a virtual network with one NAT of the given kind. `inside` lists the indexes of the hosts behind the NAT. */
async function labBehind(kind: NatKind, hosts = 3, inside = [0]) {
  const lab = await Lab.up({ hosts, nats: [{ kind, hosts: inside }], abilities });
  labs.push(lab);
  const [nat] = lab.nats as [Nat];
  return { lab, nat, on: (index: number) => UdpHost.on(lab, lab.hosts[index] as LabHost) };
}

/**
 * The expected behaviour of each kind of NAT: whether a socket keeps its public port for other destinations, and which
 * senders' packets get in. The test counts a packet as dropped if it is still missing when a later packet arrives. That
 * is reliable, because packets on one path arrive in order.
 */
const EXPECTED = {
  "full-cone": { samePort: true, lateSamePort: true, other: true, otherPort: true, stranger: true },
  restricted: { samePort: true, lateSamePort: true, other: true, otherPort: true, stranger: false },
  "port-restricted": { samePort: true, lateSamePort: true, other: true, otherPort: false, stranger: false },
  symmetric: { samePort: false, lateSamePort: false, other: false, otherPort: false, stranger: false },
} as const;

test.each(NAT_KINDS)("%s: the public ports of a socket, and the senders whose packets are accepted", async (kind) => {
  const { lab, nat, on } = await labBehind(kind);
  const [, server, third] = lab.hosts as [LabHost, LabHost, LabHost];
  const inside = await (await on(0)).open();
  const [serverHost, strangerHost] = [await on(1), await on(2)];
  const [first, second, unknown] = [await serverHost.open(), await serverHost.open(), await serverHost.open()];
  const stranger = await strangerHost.open();

  await inside.send("to first", server.address, first.port);
  await inside.send("to second", server.address, second.port);
  const seen = await first.receives("to first");
  const seenBySecond = await second.receives("to second");
  expect([seen.address, seenBySecond.address]).toEqual([nat.router.address, nat.router.address]);

  await stranger.send("stranger", nat.router.address, seen.port);
  await unknown.send("other port", nat.router.address, seen.port);
  await second.send("other", nat.router.address, seen.port);
  await first.send("answer", nat.router.address, seen.port);
  await inside.receives("answer");
  const cameIn = [...inside.texts];

  await inside.send("to stranger", third.address, stranger.port);
  const seenByStranger = await stranger.receives("to stranger");
  await stranger.send("invited", seenByStranger.address, seenByStranger.port);
  expect(await inside.receives("invited")).toMatchObject({ address: third.address, port: stranger.port });

  expect({
    samePort: seenBySecond.port === seen.port,
    lateSamePort: seenByStranger.port === seen.port,
    other: cameIn.includes("other"),
    otherPort: cameIn.includes("other port"),
    stranger: cameIn.includes("stranger"),
  }).toEqual(EXPECTED[kind]);
});

test("no packet is accepted before the host has sent one, nor at its private address", async () => {
  const { lab, nat, on } = await labBehind("full-cone", 2);
  const [hidden, open] = lab.hosts as [LabHost, LabHost];
  const inside = await (await on(0)).open();
  const outside = await (await on(1)).open();
  // Route packets for the private address directly to the router, as a host on the router's outside network could.
  const route = ["route", "add", hidden.address, "via", nat.router.address];
  execFileSync("ip", ["-n", open.namespace, ...route]);
  await outside.send("private", hidden.address, inside.port);
  await outside.send("same port", nat.router.address, inside.port);
  await inside.send("out", open.address, outside.port);
  const seen = await outside.receives("out");
  await outside.send("in", nat.router.address, seen.port);
  await inside.receives("in");
  expect(inside.texts).toEqual(["in"]);
});

test("two hosts behind a NAT have different public ports even if they use the same port", async () => {
  const { lab, nat, on } = await labBehind("full-cone", 3, [0, 1]);
  const server = lab.hosts[2] as LabHost;
  const one = await (await on(0)).open();
  const two = await (await on(1)).open(one.port);
  const outside = await (await on(2)).open();
  for (const [name, socket] of [
    ["one", one],
    ["two", two],
  ] as const) {
    await socket.send(name, server.address, outside.port);
    const seen = await outside.receives(name);
    await outside.send(`for ${name}`, nat.router.address, seen.port);
    await socket.receives(`for ${name}`);
  }
  expect([one.texts, two.texts]).toEqual([["for one"], ["for two"]]);
});

test("when a lab's owner is killed, the next lab removes its NAT", async () => {
  const program = `
    const { Lab } = await import("meshwork/chaos");
    const lab = await Lab.up({ hosts: 1, nats: [{ kind: "symmetric", hosts: [0] }] });
    console.log(lab.id);
    setInterval(() => {}, 1_000);
  `;
  const owner = spawn(process.execPath, ["--input-type=module", "-e", program], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [id] = (await once(createInterface({ input: owner.stdout }), "line")) as [string];
  const ended = once(owner, "exit");
  owner.kill("SIGKILL");
  await ended;
  const router = `mwl${id}n1`;
  expect(readLedgers().find((state) => state.id === id)?.namespaces).toContain(router);
  expect(namespacesOf(id)).toContain(router);
  labs.push(await Lab.up({ abilities }));
  expect(namespacesOf(id)).toEqual([]);
});

test.each([
  [[2], "host 2"],
  [[-1], "host -1"],
  [[0, 0], "behind a NAT already"],
])("NATs for hosts %j of a lab with two hosts are refused before anything is created", async (hosts, words) => {
  const refused = Lab.up({ hosts: 2, nats: [{ kind: "full-cone", hosts }], abilities });
  await expect(refused).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION", message: expect.stringContaining(words) });
  expect(readLedgers().filter(({ owner }) => owner?.pid === process.pid)).toEqual([]);
});
