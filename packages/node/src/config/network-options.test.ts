import type { Ticket } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { bindOfTicket, networkOptions } from "./network-options.js";
import { settingsOf } from "./settings.js";

test("relays and discovery are read from options and variables", () => {
  expect(networkOptions(settingsOf({}, {}))).toMatchObject({
    relay: undefined,
    relays: undefined,
    discovery: [],
    allowOpen: false,
  });
  const env = {
    MESH_RELAY_LISTEN: "0.0.0.0:3340",
    MESH_RELAY_PUBLIC_URL: "https://Relay.example.org",
    MESH_RELAY_URLS: " http://a.example.org:3340 , https://b.example.org ",
    MESH_DISCOVERY: "dht",
    MESH_MDNS_ENABLE: "true",
    MESH_ALLOW_OPEN: "1",
  };
  expect(networkOptions(settingsOf({}, env))).toEqual({
    relay: "0.0.0.0:3340",
    relayUrl: "https://relay.example.org/",
    relays: ["http://a.example.org:3340/", "https://b.example.org/"],
    relayCertificates: [],
    discovery: [{ kind: "dht", bootstrap: undefined }, { kind: "mdns" }],
    allowOpen: true,
  });
  expect(networkOptions(settingsOf({ relays: "off" }, env)).relays).toEqual([]);
});

test.each([
  ["MESH_RELAY_LISTEN", "3340"],
  ["MESH_RELAY_URLS", "relay.example.org"],
  ["MESH_RELAY_PUBLIC_URL", "ftp://relay.example.org"],
  ["MESH_DISCOVERY", "bluetooth"],
  ["MESH_RELAY_CA_FILE", "/missing.pem"],
])("%s=%s is refused, and the message names both", (name, value) => {
  expect(() => networkOptions(settingsOf({}, { [name]: value }))).toThrow(new RegExp(`${name}.*${value}`));
});

test("a node without an address listens everywhere only if the seeds or relays of its ticket are on other machines", () => {
  const bindFor = (address: string, relay?: string) =>
    bindOfTicket([{ seeds: [{ id: "ab".repeat(32), address, relay }] } as unknown as Ticket], "/nowhere");
  const local = [undefined, "http://127.0.0.1:3340/", "http://localhost:3340/", "http://[::1]:3340/"];
  expect(local.map((relay) => bindFor("127.0.0.1:4711", relay))).toEqual(local.map(() => undefined));
  expect(bindFor("127.0.0.1:4711", "http://relay.example.org/")).toBe("0.0.0.0:0,[::]:0");
  expect(bindFor("192.0.2.1:4711")).toBe("0.0.0.0:0,[::]:0");
});
