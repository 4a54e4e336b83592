import type { PeerInfo, Transport } from "@meshwork/transport";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { SeedAddresses } from "./seed-addresses.js";

const ID = "ab".repeat(32);

beforeEach(() => void vi.spyOn(Math, "random").mockReturnValue(0.5));
afterEach(() => void vi.restoreAllMocks());

/** A transport that knows one peer, which listens at `listening`. */
function setUp(hosts: Record<string, readonly string[] | Error>, listening: () => string) {
  const known = new Set<string>();
  const dialled: string[][] = [];
  const transport = {
    learnAddresses: (_id: string, addresses: readonly string[]) => {
      for (const address of addresses) known.add(address);
    },
    forgetAddresses: () => known.clear(),
    isConnected: () => false,
    connect: async () => {
      dialled.push([...known]);
      if (!known.has(listening())) throw new Error("timed out");
      return { id: ID } as PeerInfo;
    },
  };
  const answersAt = vi.fn(async (_id: string, address: string) => address === listening());
  const lookUp = async (host: string) => {
    const found = hosts[host] ?? new Error(`getaddrinfo ENOTFOUND ${host}`);
    if (found instanceof Error) throw found;
    return found;
  };
  const addresses = new SeedAddresses(transport as unknown as Transport, answersAt, lookUp);
  return { addresses, answersAt, known, dialled, hosts };
}

test("a name that does not resolve yet is looked up again at the next attempt", async () => {
  const { addresses, hosts } = setUp({}, () => "192.0.2.1:4711");
  addresses.add({ id: ID, address: "broker.example:4711" });
  await expect(addresses.connect(ID)).rejects.toMatchObject({
    code: "MESH_E_UNREACHABLE",
    message: expect.stringContaining("broker.example:4711: getaddrinfo ENOTFOUND"),
  });
  hosts["broker.example"] = ["192.0.2.1"];
  expect((await addresses.connect(ID)).id).toBe(ID);
});

test("a seed may change its address, and the old one is forgotten", async () => {
  let address = "192.0.2.1:4711";
  const { addresses, hosts, known } = setUp({ "broker.example": ["192.0.2.1"] }, () => address);
  addresses.add({ id: ID, address: "broker.example:4711" });
  await addresses.connect(ID);
  address = "[2001:db8::7]:4711";
  await expect(addresses.connect(ID)).rejects.toThrow("timed out");
  hosts["broker.example"] = ["2001:db8::7"];
  await addresses.connect(ID);
  expect([...known]).toEqual(["[2001:db8::7]:4711"]);
});

test("of a name that leads to several nodes, only the seed's own address is dialled", async () => {
  const ips = Array.from({ length: 9 }, (_, index) => `10.0.0.${index + 1}`);
  const { addresses, known, answersAt } = setUp({ mesh: [...ips, "fd00::1"] }, () => "[fd00::1]:4711");
  addresses.add({ id: ID, address: "mesh:4711" });
  await addresses.connect(ID);
  expect([...known]).toEqual(["[fd00::1]:4711"]);
  expect(answersAt).toHaveBeenCalledTimes(10);
});

test("a closing node checks no further addresses", async () => {
  const ips = Array.from({ length: 30 }, (_, index) => `10.0.0.${index + 1}`);
  const { addresses, answersAt } = setUp({ mesh: ips }, () => "10.0.1.1:4711");
  addresses.add({ id: ID, address: "mesh:4711" });
  answersAt.mockImplementation(async () => {
    addresses.stop();
    return false;
  });
  await expect(addresses.connect(ID)).rejects.toThrow();
  expect(answersAt.mock.calls.length).toBeLessThanOrEqual(4);
});

test("if none of the addresses is the seed's, the error says so", async () => {
  const { addresses } = setUp({ mesh: ["10.0.0.1", "10.0.0.2"] }, () => "10.0.0.3:4711");
  addresses.add({ id: ID, address: "mesh:4711" });
  await expect(addresses.connect(ID)).rejects.toThrow(`none of the 2 addresses of mesh:4711 answers as ${ID}`);
});

test("a seed can have an address and a name, and either is enough", async () => {
  const { addresses } = setUp({}, () => "192.0.2.1:4711");
  addresses.add({ id: ID, address: "broker.example:4711" });
  addresses.add({ id: ID, address: "192.0.2.1:4711" });
  expect((await addresses.connect(ID)).id).toBe(ID);
});

test("names are bounded", () => {
  const { addresses } = setUp({}, () => "");
  for (let index = 0; index < 100; index++) {
    addresses.add({ id: index.toString(16).padStart(64, "0"), address: "broker.example:4711" });
  }
  expect(addresses.size).toBe(64);
});

test("a seed with a name and an address is reached by either, also after the transport has forgotten it", async () => {
  const { addresses, known } = setUp({ "broker.example": ["192.0.2.9"] }, () => "192.0.2.1:4711");
  addresses.add({ id: ID, address: "broker.example:4711" });
  addresses.add({ id: ID, address: "192.0.2.1:4711" });
  for (let attempt = 0; attempt < 2; attempt++) {
    expect((await addresses.connect(ID)).id).toBe(ID);
    known.clear();
  }
});

test("a seed that moved is dialled only where its name leads now", async () => {
  const { addresses, dialled } = setUp({ "broker-0.mesh": ["10.0.0.7"] }, () => "10.0.0.7:4711");
  // Simulate a seed that has a host name from MESH_SEED_NODES, and an outdated IP address that was saved in
  // membership.json. Another pod has that IP address now.
  addresses.add({ id: ID, address: "broker-0.mesh:4711" });
  addresses.add({ id: ID, address: "10.0.0.5:4711" });
  await addresses.connect(ID);
  expect(dialled).toEqual([["10.0.0.7:4711"]]);
});

test("a seed whose name leads to its new address is reached at once, whatever was stored", async () => {
  const { addresses, answersAt } = setUp({ "broker-0.mesh": ["10.0.0.7"] }, () => "10.0.0.7:4711");
  // Only 10.0.0.7 answers. The check of the other address hangs for ever.
  answersAt.mockImplementation(async (_id, address) => address === "10.0.0.7:4711" || new Promise(() => {}));
  addresses.add({ id: ID, address: "broker-0.mesh:4711" });
  addresses.add({ id: ID, address: "10.0.0.5:4711" });
  expect((await addresses.connect(ID)).id).toBe(ID);
});

test("a seed that only its relay reaches is reached again after it was forgotten", async () => {
  const relay = "https://relay.example.org/";
  const { addresses, known } = setUp({ "home.example": ["192.0.2.7"] }, () => relay);
  addresses.add({ id: ID, address: "home.example:4711", relay });
  addresses.add({ id: ID, address: "192.168.1.5:4711", relay });
  known.clear(); // The transport forgets the addresses of a node that has left or died.
  expect((await addresses.connect(ID)).id).toBe(ID);
});

test("a seed whose host name leads elsewhere is dialled at the address that answers, although its relay is away", async () => {
  const { addresses } = setUp({ "home.example": ["192.0.2.7"] }, () => "192.168.1.5:4711");
  const relay = "https://relay.example.org/";
  addresses.add({ id: ID, address: "home.example:4711", relay });
  addresses.add({ id: ID, address: "192.168.1.5:4711", relay });
  expect((await addresses.connect(ID)).id).toBe(ID);
});
