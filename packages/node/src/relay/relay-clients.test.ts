import { idOf } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { RelayClients } from "./relay-clients.js";
import { DEFAULT_RELAY_LIMITS } from "./relay-limits.js";

const ISSUER = idOf(100);

test("pings of a client that reads no answers take up no memory", () => {
  const clients = new RelayClients(
    { ...DEFAULT_RELAY_LIMITS, maxBufferedBytes: 1_000 },
    () => "stranger",
    () => 0,
  );
  const socket = {
    bufferedAmount: 0,
    send(message) {
      this.bufferedAmount += message.length;
    },
  };
  const client = clients.add("ab".repeat(32), socket, { cork() {}, uncork() {} });
  for (let sent = 0; sent < 1_000; sent++) clients.receive(client, Buffer.alloc(9, 9));
  expect(socket.bufferedAmount).toBeLessThan(1_100);
});

/** Returns a relay's clients on fake sockets. The id `ISSUER` is an issuer, and all others have the given standing. */
function clientsWith(limits, standing) {
  const standingOf = (id) => (id === ISSUER ? "issuer" : standing);
  const clients = new RelayClients({ ...DEFAULT_RELAY_LIMITS, ...limits }, standingOf, () => 0);
  const closed = [];
  const add = (id) => clients.add(id, { send() {}, terminate: () => closed.push(id) }, { cork() {}, uncork() {} });
  return { clients, closed, add };
}

test("a relay that is full refuses further members", () => {
  const { add } = clientsWith({ maxMembers: 2 }, "member");
  expect([1, 2, 3].map((n) => add(idOf(n)) !== undefined)).toEqual([true, true, false]);
});

test("each stranger beyond the limit replaces another one, even before the first socket has closed", () => {
  const { clients, closed, add } = clientsWith({ maxStrangers: 2 }, "stranger");
  for (const n of [1, 2, 3, 4, 5]) add(idOf(n));
  expect([closed, clients.size]).toEqual([[1, 2, 3].map((n) => idOf(n)), 2]);
});

test("a stranger has four connections", () => {
  const { clients, add } = clientsWith({}, "stranger");
  for (let count = 0; count < 5; count++) add(idOf(1));
  expect(clients.size).toBe(4);
});

test("a stranger may send 256 KiB at once and 64 KiB a second, and cannot save up more", () => {
  const { clients, add } = clientsWith({}, "stranger");
  add(ISSUER);
  const stranger = add(idOf(1));
  const forwardedKib = () => {
    const before = clients.counters.bytes;
    for (let sent = 0; sent < 300; sent++)
      clients.receive(stranger, Buffer.concat([Uint8Array.of(4), Buffer.from(ISSUER, "hex")], 1_024));
    return (clients.counters.bytes - before) / 1_024;
  };
  expect(forwardedKib()).toBe(256);
  clients.tend(1_000);
  expect(forwardedKib()).toBe(64);
  clients.tend(60_000);
  expect(forwardedKib()).toBe(256);
});
