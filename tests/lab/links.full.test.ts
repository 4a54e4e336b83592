/** Tests how the lab's virtual network limits the size, the order and the rate of datagrams. */
import { execFileSync } from "node:child_process";
import { createInterface } from "node:readline";
import { detectAbilities, Lab, type LabHost, type LinkShape } from "meshwork/chaos";
import { afterEach, expect, test } from "vitest";
import { startOnHost } from "./support/start-on-host.js";
import { UdpHost, type UdpSocket } from "./support/udp-host.js";

const abilities = detectAbilities();
const labs: Lab[] = [];
afterEach(async () => {
  for (const lab of labs.splice(0)) expect(await lab.down()).toEqual([]);
});

/** Opens a socket on each of two hosts. */
async function labOfTwo() {
  const lab = await Lab.up({ hosts: 2, abilities });
  labs.push(lab);
  const [a, b] = lab.hosts as [LabHost, LabHost];
  const [from, to] = await Promise.all([a, b].map(async (host) => (await UdpHost.on(lab, host)).open()));
  return { lab, a, b, from: from as UdpSocket, to: to as UdpSocket };
}

const HEADERS_BYTES = 28;
const numbered = (count: number) => Array.from({ length: count }, (_, index) => `${index}`);

for (const [how, delay, needs] of [
  ["in the kernel", {}, abilities.mtu],
  ["with a delay", { delayMs: 5 }, abilities.delay],
] as const) {
  test(`a link drops packets above its MTU, in one direction: ${how}`, async ({ skip }) => {
    for (const { ok, detail } of [abilities.mtu, needs]) if (!ok) skip(detail);
    const { lab, a, b, from, to } = await labOfTwo();
    const send = (text: string, packetBytes: number) =>
      from.send(text, b.address, to.port, packetBytes - HEADERS_BYTES);
    await lab.links.shape(a, b, { mtuBytes: 1_300, ...delay });
    await send("above", 1_301);
    await send("full", 1_300);
    await to.receives("full");
    expect(to.texts).toEqual(["full"]);
    await to.send("back", a.address, from.port, 1_400);
    await from.receives("back");
    await lab.links.shape(a, b, delay);
    await send("wide again", 1_301);
    await to.receives("wide again");
  });
}

test("the MTU applies to packets on the wire, so a TCP stream passes although the kernel merges packets", async ({
  skip,
}) => {
  if (!abilities.mtu.ok) skip(abilities.mtu.detail);
  const { lab, a, b } = await labOfTwo();
  await lab.links.both(a, b, { mtuBytes: 1_300 });
  // Set the receiver's TCP segment size to 1,240 bytes, so that the sender's IP packets have 1,280 bytes and fit the
  // MTU.
  const route = ["route", "change", "10.77.0.0/16", "dev", "eth0", "advmss", "1240"];
  execFileSync("ip", ["-n", b.namespace, ...route]);
  const lines = linesOf(lab, b, RECEIVER);
  const port = (await lines.next()).value;
  linesOf(lab, a, `require("node:net").connect(${port}, "${b.address}").end(Buffer.alloc(1_000_000))`);
  expect(await lines.next()).toMatchObject({ value: "1000000 bytes" });
  // Check that the lab has dropped no packet for exceeding the MTU, as it would if the kernel merged packets. The
  // transfer above would succeed despite such drops, because TCP would resend the dropped packets one by one.
  const hub = ["netns", "exec", lab.hub.namespace, "nft", "list", "table", "bridge", "lab"];
  expect(execFileSync("ip", hub, { encoding: "utf8" })).toMatch(/ip length > 1300 counter packets 0 /);
});

/** Prints its port, and then the number of bytes that it received. */
const RECEIVER = `
  const server = require("node:net").createServer((socket) => {
    let bytes = 0;
    socket.on("data", (chunk) => { bytes += chunk.length; }).on("end", () => console.log(bytes + " bytes"));
  }).listen(0, () => console.log(server.address().port));
`;

function linesOf(lab: Lab, host: LabHost, program: string): AsyncIterator<string> {
  const child = startOnHost(lab, host, ["-e", program], { stdio: ["ignore", "pipe", "inherit"] });
  return createInterface({ input: child.stdout as NodeJS.ReadableStream })[Symbol.asyncIterator]();
}

test("only the requested share of packets overtakes others", async ({ skip }) => {
  if (!abilities.reordering.ok) skip(abilities.reordering.detail);
  const { lab, a, b, from, to } = await labOfTwo();
  const overtakers = async (shape: LinkShape) => {
    to.received.length = 0;
    await lab.links.shape(a, b, shape);
    await from.send(numbered(200), b.address, to.port);
    await to.receivesCount(200);
    const order = to.texts.map(Number);
    return order.filter((number, index) => order.slice(index).some((later) => later < number)).length;
  };
  expect(await overtakers({ delayMs: 1_000 })).toBe(0);
  const count = await overtakers({ delayMs: 1_000, reorderPercent: 25 });
  // 25 % of 200 packets should overtake others. The bounds are seven standard deviations of the binomial distribution
  // around that mean.
  expect(count).toBeGreaterThan(7);
  expect(count).toBeLessThan(93);
  await expect(lab.links.shape(a, b, { reorderPercent: 25 })).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
});

for (const [how, delay, needs] of [
  ["alone", {}, abilities.rate],
  ["with a delay", { delayMs: 5 }, abilities.delay],
] as const) {
  test(`a link keeps to its rate: ${how}`, async ({ skip }) => {
    for (const { ok, detail } of [abilities.rate, needs]) if (!ok) skip(detail);
    const { lab, a, b, from, to } = await labOfTwo();
    const spanMs = async (shape: LinkShape) => {
      to.received.length = 0;
      await lab.links.shape(a, b, shape);
      await from.send(numbered(50), b.address, to.port, 1_000 - HEADERS_BYTES);
      await to.receivesCount(50);
      return (to.received.at(-1)?.atMs ?? Number.NaN) - (to.received[0]?.atMs ?? Number.NaN);
    };
    // 50 packets of 1,000 bytes take 4 s at 100 kbit/s. The test demands only 3 s, because the rate limiter lets the
    // first few packets pass at once.
    const ratedMs = await spanMs({ rateKbit: 100, ...delay });
    expect(ratedMs).toBeGreaterThan(3_000);
    expect(await spanMs({ ...delay })).toBeLessThan(ratedMs);
  });
}

test("a host behind a NAT uses the links of its router", async ({ skip }) => {
  if (!abilities["nat-port-restricted"].ok) skip(abilities["nat-port-restricted"].detail);
  const lab = await Lab.up({ hosts: 2, nats: [{ kind: "port-restricted", hosts: [0] }], abilities });
  labs.push(lab);
  const [hidden, open] = lab.hosts as [LabHost, LabHost];
  const router = hidden.router as LabHost;
  await expect(lab.links.shape(hidden, open, { cut: true })).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
  const [inside, outside] = await Promise.all([hidden, open].map(async (host) => (await UdpHost.on(lab, host)).open()));
  const roundTripsMs: number[] = [];
  for (const shape of [{}, { delayMs: 1_000 }]) {
    const name = JSON.stringify(shape);
    await lab.links.both(router, open, shape);
    const sentAtMs = performance.now();
    await inside!.send(name, open.address, outside!.port);
    const { address, port } = await outside!.receives(name);
    expect(address).toBe(router.address);
    await outside!.send(`${name} back`, address, port);
    await inside!.receives(`${name} back`);
    roundTripsMs.push(performance.now() - sentAtMs);
  }
  const [direct, delayed] = roundTripsMs as [number, number];
  expect(delayed).toBeGreaterThan(2_000);
  expect(direct).toBeLessThan(delayed);
  await lab.links.shape(router, open, { cut: true });
  await inside!.send("cut", open.address, outside!.port);
  await lab.links.shape(router, open, {});
  await inside!.send("mended", open.address, outside!.port);
  await outside!.receives("mended");
  expect(outside!.texts).not.toContain("cut");
});
