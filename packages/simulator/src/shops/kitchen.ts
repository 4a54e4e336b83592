/** A till and all kinds of kitchen display share one node, whose keeper comes and goes. */
import type { VirtualMesh, VirtualNode } from "@meshwork/events/testing";
import { HttpPort } from "../hubs/http-port.js";
import { DISPLAYS, ORDERS } from "./displays.js";

export const OUTAGES = ["never seen", "dead", "cut off", "frozen"] as const;

export interface Kitchen {
  readonly outage: (typeof OUTAGES)[number];
  readonly isLeaf: boolean;
  /** Whether the displays are switched on during the first outage, and not before it. */
  readonly startsOffline: boolean;
}

/** A display shows an order within this time. A named reader may first wait a second for its last confirmation. */
const SHOWN_MS = { plain: 1_000, named: 2_000 };
/** A display that starts may wait this long for a silent keeper. */
const START_MS = 7_000;
const OUTAGE_MS = 40_000;
/** A leaf finds its keeper again within this time. */
const RETURN_MS = 600_000;

export function portOf({ random }: VirtualMesh, node: VirtualNode, findings: string[]): HttpPort {
  const find = (_: string, what: string): void => void findings.push(what);
  return new HttpPort({ log: () => {}, find, call: (_node, _what, work) => work }, random, node);
}

/** Resolves with the broken promises. */
export async function runKitchen(mesh: VirtualMesh, { outage, isLeaf, startsOffline }: Kitchen): Promise<string[]> {
  const { random, clock } = mesh;
  const findings: string[] = [];
  let office = mesh.start("office", { keep: [ORDERS] });
  mesh.machine("shop", isLeaf ? { leaf: { sendEveryMs: random.pick([0, 20_000]) } } : {});
  if (outage === "never seen") mesh.split("shop");
  const node = mesh.start("shop");
  const madeAtMs = new Map<string, number>();
  const order = async (at: VirtualNode, age: "old" | "new"): Promise<void> => {
    const name = `${at.name}-${age}-${madeAtMs.size}`;
    madeAtMs.set(name, clock.nowMs());
    await at.append(ORDERS, { order: name }, { key: `order/${name}` });
  };
  const fail = (): void => {
    if (outage === "dead") office.crash();
    else if (outage === "frozen") office.freeze(OUTAGE_MS);
    else mesh.split("shop");
  };
  for (const at of [node, office, node, office, node, office]) await order(at, "old");
  await mesh.sleep(25_000);
  if (startsOffline) fail();

  const shop = { node, port: portOf(mesh, node, findings), openedMs: node.host.clock.wallMs() };
  const screens = Object.entries(DISPLAYS).map(([name, display]) => {
    const shown: string[] = [];
    const show = (made: string): void => {
      const tookMs = clock.nowMs() - madeAtMs.get(made)!;
      if (made.startsWith("shop-new") && tookMs > SHOWN_MS[display.isNamed ? "named" : "plain"])
        findings.push(`${name} shows ${made} after ${tookMs} ms`);
      shown.push(made);
    };
    display.run(shop, show).catch((error) => findings.push(`${name} fails: ${error}`));
    return { ...display, name, shown };
  });
  await mesh.sleep(START_MS);

  const sell = async (): Promise<void> => {
    for (let left = 4; left > 0; left--) {
      await order(node, "new");
      await mesh.sleep(random.pick([0, 30, 1_500, 8_000]));
    }
  };
  for (const isDown of [startsOffline, false]) {
    if (!isDown) fail();
    await Promise.all([sell(), mesh.sleep(OUTAGE_MS)]);
    if (outage === "dead") office = mesh.start("office");
    mesh.heal();
    await Promise.all([sell(), order(office, "new")]);
    const lacking = () =>
      screens.flatMap(({ name, shown, history, isLocal }) =>
        [...madeAtMs.keys()]
          .filter((made) => (history === undefined || made.includes("new")) && (!isLocal || made.startsWith("shop")))
          .flatMap((made) => (shown.includes(made) ? [] : `${name} never shows ${made}`)),
      );
    for (const endMs = clock.nowMs() + RETURN_MS; lacking().length > 0 && clock.nowMs() < endMs; )
      await mesh.sleep(5_000);
    findings.push(...lacking());
    await mesh.sleep(25_000);
  }

  for (const { name, shown, history = Number.POSITIVE_INFINITY } of screens) {
    const own = shown.filter((made) => made.startsWith("shop"));
    const isInOrder = `${own}` === `${[...madeAtMs.keys()].filter((made) => own.includes(made))}`;
    const old = shown.filter((made) => made.includes("old"));
    if (!isInOrder || new Set(shown).size < shown.length || old.length > history)
      findings.push(`${name} shows ${shown}`);
  }
  return findings;
}
