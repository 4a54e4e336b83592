/** An office that keeps all topics, a shop's box, and the Wi-Fi through which devices reach the box. */
import { cpSync, lstatSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../../kit/free-port.mjs";
import { temporaryDirectory } from "../../kit/leftovers.mjs";
import { emptyMachine, freeUdpAddress } from "../../kit/shop.mjs";
import { type Defer, startWifi } from "./wifi.js";

export type Shop = Awaited<ReturnType<typeof startShop>>;

async function startSite(defer: Defer, port: number, ticket?: string) {
  const machine = emptyMachine();
  if (ticket !== undefined) writeFileSync(join(machine.cwd, "ticket"), ticket);
  const mesh = ticket === undefined ? ["shop"] : ["--ticket-file", "ticket"];
  await machine.run("init", ...mesh, "--bind", await freeUdpAddress(), "--http", `127.0.0.1:${port}`);
  let node = await machine.start("node");
  const kill = () => node.stop("SIGKILL");
  defer(kill);
  return {
    ...machine,
    name: node.name,
    kill,
    async start() {
      node = await machine.start("node");
    },
    addClient: async (...args: string[]) => (await machine.run("client", "add", ...args, "--origin", "*")).trim(),
    /** Copies the disk, and returns a function that puts the copy back. The node must be down for both. */
    backUp() {
      const copy = temporaryDirectory();
      cpSync(machine.cwd, copy, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
      return () => {
        rmSync(machine.cwd, { recursive: true });
        cpSync(copy, machine.cwd, { recursive: true });
      };
    },
  };
}

export async function startShop(defer: Defer) {
  const [officePort, boxPort] = [await freePort(), await freePort()];
  const office = await startSite(defer, officePort);
  const newBox = async () => startSite(defer, boxPort, await office.run("invite", "--type", "till"));
  const [box, token] = await Promise.all([newBox(), office.addClient("books", "--append", "*", "--read", "*")]);
  async function ask(method: string, path: string, value?: unknown): Promise<string> {
    const init = { method, body: JSON.stringify(value), headers: { authorization: `Bearer ${token}` } };
    const response = await fetch(`http://127.0.0.1:${officePort}${path}`, init);
    if (!response.ok) throw new Error(await response.text());
    return response.text();
  }
  /** Returns the events that the office has. */
  async function kept(topic: string): Promise<{ id: string; at: number; value: unknown }[]> {
    const lines = (await ask("GET", `/topics/${topic}?live=0`)).split("\n").filter(Boolean);
    return lines.map((line) => JSON.parse(line)).map((event) => ({ ...event, value: JSON.parse(event.text) }));
  }
  return { office, box, newBox, ask, kept, wifi: await startWifi(defer, boxPort) };
}
