/**
 * Tests leaves behind NATs, on uplinks with a round trip of 600 ms and 2 % packet loss in each direction. Two of the
 * leaves append throughout. The tests build on each other, and must run in order.
 */
import { Authority } from "@meshwork/node";
import { detectAbilities, Lab, type LabHost, type LinkShape, type Nat, type NatKind } from "meshwork/chaos";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { homeOf, newFleet, spawnFleetHost } from "../kit/fleet-hosts.mjs";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";
import { blockUdp, RELAY_PORT } from "../networks/lab-mesh.mjs";

const MOBILE: LinkShape = { delayMs: 300, lossPercent: 2 };
const TOPIC = "readings";
/**
 * The time limit for a leaf to deliver an event. A leaf notices a dead home after 15 s, and may then need several
 * dials.
 */
const LIMIT_MS = 75_000;
const PREFERRED = { region: "north" };

const abilities = detectAbilities();
const isAble = (["delay", "nat-port-restricted", "nat-symmetric"] as const).every((name) => abilities[name].ok);

class Truck {
  readonly node: HostedNode;
  readonly nat: Nat;
  readonly confirmed: string[] = [];
  #driving: Promise<void> | undefined;
  #failure: unknown;
  #isParked = false;

  constructor(node: HostedNode, nat: Nat) {
    this.node = node;
    this.nat = nat;
  }

  /** Resolves when a keeper has confirmed the event. */
  async append(timeoutMs = LIMIT_MS): Promise<void> {
    const text = `${this.node.id} ${this.confirmed.length}`;
    await this.node.call("appendText", { topic: TOPIC, text, options: { timeoutMs } });
    this.confirmed.push(text);
  }

  drive(): void {
    const loop = async () => {
      while (!this.#isParked) await this.append();
    };
    this.#driving = loop().catch((error) => {
      this.#failure = error;
    });
  }

  /**
   * Waits until a keeper has confirmed three more events of this leaf. One confirmation would prove nothing, because it
   * may have been sent before the fault.
   */
  async delivers(): Promise<void> {
    const count = this.confirmed.length + 3;
    await eventually("the leaf delivers", () => this.confirmed.length >= count || this.#failure);
    expect(this.#failure, JSON.stringify((await this.node.stats()).leaf)).toBeUndefined();
  }

  async park(): Promise<void> {
    this.#isParked = true;
    await this.#driving;
    expect(this.#failure).toBeUndefined();
  }

  /** Returns this leaf's events that are on the keeper's own disk. */
  async storedAt(keeper: HostedNode): Promise<string[]> {
    const texts: string[] = await keeper.call("readTexts", { topic: TOPIC, options: { from: "disk" } });
    return texts.filter((text) => text.startsWith(this.node.id));
  }
}

describe.skipIf(!isAble)("Leaves on bad mobile uplinks", () => {
  const hosts = new Hosts();
  let lab: Lab;
  let cloud: readonly LabHost[];
  let authority: string;
  /** This node issues tickets, runs a relay and calls the leaves. It keeps no topics, so it is never a leaf's home. */
  let desk: HostedNode;
  let north: HostedNode;
  let south: HostedNode;
  let direct: Truck;
  let relayed: Truck;
  let stolen: Truck;

  const start = async ({ namespace }: LabHost, options: Record<string, unknown>) =>
    (await spawnFleetHost(hosts, namespace)).start({ bind: "0.0.0.0:4711", ...options });
  const join = async (host: LabHost, type: string, options: Record<string, unknown>) =>
    start(host, { type, ticket: await desk.invite({ type }), ...options });
  const call = (from: HostedNode, { node }: Truck) => from.request(node.id, "hello", { timeoutMs: 30_000 });
  const settlesAt = (keeper: HostedNode, { node }: Truck) =>
    eventually(`${node.name} is at ${keeper.name}`, async () => (await homeOf(node, 0)) === keeper.name, LIMIT_MS);

  beforeAll(async () => {
    lab = await Lab.up({ hosts: 3, abilities });
    cloud = [...lab.hosts];
    const kinds: NatKind[] = ["symmetric", "port-restricted", "port-restricted"];
    for (const kind of kinds) await lab.links.uplink(lab.addNat(kind).router, cloud, MOBILE);
    blockUdp(lab.nats[1]!.router);
    const fleet = newFleet();
    authority = fleet.authority;
    desk = await start(cloud[0]!, { ...fleet, type: "desk", relay: `0.0.0.0:${RELAY_PORT}` });
    north = await join(cloud[1]!, "office", { keep: [TOPIC], tags: PREFERRED });
    south = await join(cloud[2]!, "office", { keep: [TOPIC] });
    const trucks = lab.nats.map(async (nat) => {
      const truck = new Truck(await join(lab.addHost(nat), "truck", { leaf: true, homeTags: PREFERRED }), nat);
      await settlesAt(north, truck);
      await truck.append();
      return truck;
    });
    [direct, relayed, stolen] = (await Promise.all(trucks)) as [Truck, Truck, Truck];
    direct.drive();
    relayed.drive();
  });

  afterAll(async () => {
    await hosts.stop();
    expect(await lab.down()).toEqual([]);
  });

  test("only the leaf whose UDP is blocked uses the relay", async () => {
    expect((await direct.node.stats()).leaf).toMatchObject({ isRelayed: false });
    expect((await relayed.node.stats()).leaf).toMatchObject({ isRelayed: true });
  });

  test("the home and another member call a leaf", async () => {
    for (const caller of [north, desk]) expect(await call(caller, direct)).toBe("hello");
  });

  test("the home and another member call a leaf through the relay", async () => {
    for (const caller of [north, desk]) expect(await call(caller, relayed)).toBe("hello");
  });

  test("a leaf delivers and is called after its NAT has forgotten its ports", async () => {
    await eventually(
      "the NAT drops a packet for a forgotten port",
      async () => {
        direct.nat.forget();
        await Promise.allSettled([call(north, direct), direct.delivers()]);
        return direct.nat.dropped > 0;
      },
      LIMIT_MS,
    );
    await direct.delivers();
    expect(await call(north, direct)).toBe("hello");
  });

  test("a leaf that was revoked while it was offline does not get in", async () => {
    await lab.links.uplink(stolen.nat.router, cloud, { ...MOBILE, cut: true });
    const charter = Authority.open(authority).revoke(stolen.node.id);
    await desk.publish(charter);
    const { serial } = await desk.admission();
    for (const keeper of [north, south])
      await eventually("the keeper has the charter", async () => (await keeper.admission()).serial === serial);
    await expect(stolen.append(1_000)).rejects.toThrow();
    await lab.links.uplink(stolen.nat.router, cloud, MOBILE);
    const isRefused = async () =>
      void expect((await stolen.node.call("failure")) ?? (await stolen.node.stats()).leaf?.trouble).toMatch(
        /revoked|not.admitted/i,
      );
    await eventually("the leaf has dialled and was refused", () => isRefused().then(() => true), LIMIT_MS);
    expect(await stolen.storedAt(north)).toEqual(stolen.confirmed);
    await expect(north.request(stolen.node.id, "hello", { timeoutMs: 3_000 })).rejects.toThrow();
  });

  test("the leaves move when their home is killed", async () => {
    // Cut off the keeper `south`, so that the leaves' home, `north`, confirms events that no other keeper has. After
    // `north` is killed, only the leaves can resend these events.
    await lab.links.uplink(cloud[2]!, [cloud[0]!, cloud[1]!], { cut: true });
    await direct.delivers();
    await north.host.kill();
    await lab.links.uplink(cloud[2]!, [cloud[0]!, cloud[1]!], {});
    for (const truck of [direct, relayed]) {
      await settlesAt(south, truck);
      await truck.delivers();
    }
    expect(await call(desk, direct)).toBe("hello");
  });

  test("the remaining keeper has each confirmed event once, and no later event of the revoked leaf", async () => {
    for (const truck of [direct, relayed, stolen]) {
      await truck.park();
      await expect.poll(() => truck.storedAt(south), { timeout: 30_000, interval: 500 }).toEqual(truck.confirmed);
    }
  });
});
