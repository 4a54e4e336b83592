/**
 * Tests how the transport serves nodes that connect without a pass to redeem a ticket. The tests use an in-process
 * network and a manual clock.
 */
import { encodeFrame } from "@meshwork/protocol";
import { idOf } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { createMemoryTransport } from "../create.js";
import type { LinkConnection, LinkEndpoint } from "../link/link.js";
import { MemoryNetwork } from "../memory/network.js";
import { HANG_LIMIT_MS, helloOf } from "../testing/kit.js";
import { ManualClock, settle } from "../testing/manual-clock.js";
import { ALPN_ADMISSION, ALPN_MESHWORK, type GuestHandler, type Transport } from "../types.js";
import { askAsGuest } from "./guests.js";

const echo: GuestHandler = (_, request) => request;

function issuerWith(handler: GuestHandler = echo, maxGuests = 2) {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  const alpns = [ALPN_MESHWORK, ALPN_ADMISSION];
  const issuer = createMemoryTransport(network, { id: idOf(1), hello: helloOf(1), alpns, limits: { maxGuests } });
  issuer.handleGuests(handler);
  const guest = (number: number) => network.bind({ id: idOf(number), alpns: [] });
  return { clock, issuer, guest };
}

const ask = (guest: LinkEndpoint, issuer: Transport, clock: ManualClock, request = Uint8Array.of(7)) =>
  askAsGuest(guest, clock, { id: issuer.id, addresses: issuer.boundAddresses() }, request, 5_000);

async function connected(guest: LinkEndpoint, issuer: Transport): Promise<LinkConnection> {
  const dial = guest.connect(issuer.id, issuer.boundAddresses(), ALPN_ADMISSION, { timeoutMs: HANG_LIMIT_MS });
  await settle();
  return dial;
}

/** Sends a request and leaves the connection open. */
async function answered(guest: LinkEndpoint, issuer: Transport): Promise<LinkConnection> {
  const link = await connected(guest, issuer);
  const stream = await link.openBi();
  await stream.send.write(encodeFrame(Uint8Array.of(1)));
  await settle();
  expect(await stream.recv.read(10)).toEqual(Uint8Array.of(0, 0, 0, 1, 1));
  return link;
}

test("a guest gets the answer to its request, and never becomes a peer", async () => {
  const asked: string[] = [];
  const { clock, issuer, guest } = issuerWith(({ id }, request) => {
    asked.push(id);
    return Uint8Array.of(...request, 8);
  });
  expect(await ask(guest(2), issuer, clock)).toEqual(Uint8Array.of(7, 8));
  await settle();
  expect(asked).toEqual([idOf(2)]);
  expect([issuer.peers(), issuer.sizes().connections, issuer.sizes().guests]).toEqual([[], 0, 0]);
  expect(clock.pendingTimers).toBe(0);
});

test("a silent guest has ten seconds", async () => {
  const { clock, issuer, guest } = issuerWith();
  const link = await connected(guest(2), issuer);
  await clock.advance(9_900);
  expect(issuer.sizes().guests).toBe(1);
  await clock.advance(200);
  expect((await link.closed).reason).toBe("overCapacity");
  expect([issuer.sizes().guests, clock.pendingTimers]).toEqual([0, 0]);
});

test.each([
  ["silent", connected],
  ["answered, and do not leave", answered],
])(
  "when all places are taken by guests that are %s, the one that has been silent longest gives way",
  async (_, come) => {
    const { clock, issuer, guest } = issuerWith();
    const links = [await come(guest(2), issuer), await come(guest(3), issuer)];
    expect(await ask(guest(4), issuer, clock)).toEqual(Uint8Array.of(7));
    await settle();
    expect(issuer.sizes().guests).toBe(1);
    expect((await links[0]!.closed).reason).toBe("overCapacity");
  },
);

test("a guest whose answer is being written does not give way", async () => {
  let answer: (bytes: Uint8Array) => void = () => {};
  const { clock, issuer, guest } = issuerWith(() => new Promise((resolve) => (answer = resolve)), 1);
  const first = ask(guest(2), issuer, clock);
  await settle();
  await expect(ask(guest(3), issuer, clock)).rejects.toMatchObject({ code: "MESH_E_UNREACHABLE" });
  answer(Uint8Array.of(9));
  expect(await first).toEqual(Uint8Array.of(9));
});

test("an oversized request, none, and a second stream get no answer", async () => {
  const { issuer, guest } = issuerWith();
  for (const bytes of [Uint8Array.of(0, 0xff, 0xff, 0xff, 1), new Uint8Array(0)]) {
    const link = await connected(guest(2), issuer);
    const stream = await link.openBi();
    await stream.send.write(bytes);
    await stream.send.finish();
    expect((await link.closed).reason).toBe("overCapacity");
  }
  expect(issuer.sizes().guests).toBe(0);
});

test("a node that does not answer guests refuses them", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  const node = createMemoryTransport(network, { id: idOf(1), hello: helloOf(1), alpns: [ALPN_ADMISSION] });
  const link = await connected(network.bind({ id: idOf(2), alpns: [] }), node);
  expect((await link.closed).reason).toBe("overCapacity");
  expect(node.sizes().guests).toBe(0);
});

test("an impostor at the issuer's address never sees the request", async () => {
  const clock = new ManualClock();
  const network = new MemoryNetwork({ clock });
  const impostor = network.bind({ id: idOf(9), alpns: [ALPN_ADMISSION] });
  let came = 0;
  void impostor.accept().then((link) => link !== null && came++);
  const guest = network.bind({ id: idOf(2), alpns: [] });
  const target = { id: idOf(1), addresses: impostor.boundAddresses() };
  await expect(askAsGuest(guest, clock, target, Uint8Array.of(7), 5_000)).rejects.toThrow("another key answered");
  await settle();
  expect(came).toBe(0);
});
