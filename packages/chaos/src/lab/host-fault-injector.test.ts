/**
 * Tests which calls from another process `LabFaultInjector` accepts, and which it refuses. tests/lab checks the effects
 * of the calls.
 */
import { expect, test } from "vitest";
import {
  callFaultInjector,
  type HostFaultInjector,
  LabFaultInjector,
  remoteFaultInjector,
} from "./host-fault-injector.js";
import type { Lab } from "./lab.js";

const refused = { code: "MESH_E_BAD_OPTION" };

/**
 * Returns a fault injector for a fake network lab with one host. Any change to the lab's network links or services
 * fails the test.
 */
function injectorOf(host = { name: "h1", namespace: "mwl0000h1", address: "10.77.0.1" }) {
  const links = { uplink: () => Promise.reject(new Error("a link was changed")) };
  const lab = { hosts: [host], links, directory: "/nowhere", hub: { namespace: "mwl0000hub", address: "" } };
  const services = { set: () => Promise.reject(new Error("the services were changed")) };
  return new LabFaultInjector(lab as unknown as Lab, services, () => undefined);
}

test("a remote injector passes on each call with its arguments and returns the result", async () => {
  const done: unknown[] = [];
  const local = {
    shape: async (...args: unknown[]) => done.push(["shape", ...args]),
    unblockInboundUdp: async (host: string) => (host === "h1" ? 7 : 0),
  } as unknown as HostFaultInjector;
  const wire = async (call: string, args: readonly unknown[]) =>
    callFaultInjector(local, ...(JSON.parse(JSON.stringify([call, args])) as [unknown, unknown]));
  const remote = remoteFaultInjector(wire);
  await remote.shape(["h1"], ["h2"], { lossPercent: 20 });
  expect(done).toEqual([["shape", ["h1"], ["h2"], { lossPercent: 20 }]]);
  expect(await remote.unblockInboundUdp("h1")).toBe(7);
});

test("methods that are not fault injections are refused", async () => {
  for (const call of ["mountDisk", "makeClock", "undoAll", "tidy", "constructor", "toString", 7, undefined])
    await expect(callFaultInjector(injectorOf(), call, [])).rejects.toMatchObject(refused);
  await expect(callFaultInjector(injectorOf(), "unblockInboundUdp", "h1")).rejects.toMatchObject(refused);
});

test.each([
  ["an unknown host", "shape", [["h9"], ["h1"], { cut: true }]],
  ["an unknown peer host", "shape", [["h1"], ["../h1"], { cut: true }]],
  ["too much loss", "shape", [["h1"], [], { lossPercent: 101 }]],
  ["a delay that is text", "shape", [["h1"], [], { delayMs: "1ms; reboot" }]],
  ["the address of an unknown host", "shiftAddress", ["h9"]],
  ["a port that is text", "blockInboundUdp", ["h1", "22; reboot"]],
  ["a port out of range", "blockInboundUdp", ["h1", 65_536]],
  ["a disk that does not exist", "fillDisk", ["h1"]],
  ["a clock rate that is text", "setClock", ["h1", 0, "1\n"]],
  ["a host without a node", "limitCpu", ["h1", 0.5]],
] as const)("%s is refused before anything is done", async (_, call, args) => {
  const injector = injectorOf();
  await expect(callFaultInjector(injector, call, args)).rejects.toMatchObject(refused);
  expect(injector.harmed()).toEqual([]);
});
