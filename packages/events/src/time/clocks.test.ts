import { describe, expect, test } from "vitest";
import { tellingNoTime } from "../testing/topic-helpers.js";
import { recordTraffic } from "../testing/traffic.js";
import { type MachineOptions, VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";

const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000];
const UNSET_MS = -1.5e12;
const OFFICE = { keep: ["*"] };

function toolsOf(mesh: VirtualMesh) {
  const settle = () => mesh.sleep(30_000);
  return {
    mesh,
    boot: async (name: string, clockErrorMs: number, options?: MachineOptions) => {
      mesh.machine(name).node?.crash({ losesPower: true });
      Object.assign(mesh.machine(name), { clockErrorMs });
      const node = mesh.start(name, options);
      await settle();
      return node;
    },
    setClocks: (clockErrorMs: number, ...nodes: VirtualNode[]) => {
      for (const { name } of nodes) Object.assign(mesh.machine(name), { clockErrorMs });
      return settle();
    },
    /** Returns how many seconds the time of each node is ahead of the true time. */
    errors: (...nodes: VirtualNode[]) =>
      nodes.map(({ name, host }) => Math.round((mesh.machine(name).clockErrorMs + host.time.correctionMs) / 1_000) + 0),
  };
}

const scenario = (name: string, body: (tools: ReturnType<typeof toolsOf>) => Promise<void>) =>
  test(name, () => VirtualMesh.test((mesh) => body(toolsOf(mesh))));

const problemsOf = (...nodes: VirtualNode[]) =>
  nodes.flatMap(({ name, host }) =>
    host.problems
      .list()
      .flatMap(({ code, kind, subject }) => (code === "MESH_E_CLOCK" ? `${name} ${kind} ${subject}`.trim() : [])),
  );

const differencesAt = async ({ events }: VirtualNode) =>
  (await events.sites.list()).sites.flatMap(({ type, clockAheadMs }) =>
    clockAheadMs === undefined ? [] : [[type, Math.round(clockAheadMs / 1_000)]],
  );

describe.each([
  ["members", {}],
  ["leaves", { leaf: {} }],
  ["hubs that keep a topic", { keep: ["readings"] }],
])("the sites are %s", (_, SITE: MachineOptions) => {
  for (const errorMs of [UNSET_MS, -HOUR_MS, 365 * DAY_MS])
    scenario(
      `a clock that is ${errorMs} ms ahead is corrected and named until it is set`,
      async ({ boot, errors, setClocks }) => {
        const [office, till] = [await boot("office", 0, OFFICE), await boot("till", errorMs, SITE)];
        expect(errors(office, till)).toEqual([0, 0]);
        expect(problemsOf(office, till)).toEqual(["office site-clock-differs till", "till clock-differs"]);
        expect(await differencesAt(office)).toEqual([["till", errorMs / 1_000]]);
        await setClocks(0, till);
        expect([till.host.time.correctionMs, problemsOf(office, till), await differencesAt(office)]).toEqual([
          0,
          [],
          [],
        ]);
      },
    );

  scenario("a keeper that two sites contradict takes back its correction", async ({ boot, errors, setClocks }) => {
    const [office, first] = [await boot("office", HOUR_MS, OFFICE), await boot("first", 0, SITE)];
    expect(errors(first)).toEqual([3_600]);
    const second = await boot("second", 0, SITE);
    expect(errors(first, second)).toEqual([0, 0]);
    expect(problemsOf(office, first, second)).toEqual(["office clock-differs"]);
    expect(await differencesAt(office)).toEqual([["office", 3_600]]);
    await setClocks(0, office);
    expect([errors(office, first, second), problemsOf(office, first, second)]).toEqual([[0, 0, 0], []]);
  });

  scenario("a keeper with an unset clock corrects nobody until it is set", async ({ boot, errors, setClocks }) => {
    const [office, till] = [await boot("office", UNSET_MS, OFFICE), await boot("till", -HOUR_MS, SITE)];
    expect([errors(till), problemsOf(office, till)]).toEqual([[-3_600], ["office clock-differs"]]);
    await setClocks(0, office);
    expect(errors(office, till)).toEqual([0, 0]);
  });

  scenario("the only keeper boots with last night's time, and its only site has run on", async ({ boot, errors }) => {
    await boot("office", 0, OFFICE);
    const [till, office] = [await boot("till", 0, SITE), await boot("office", -12 * HOUR_MS)];
    expect(errors(till)).toEqual([0]);
    expect(problemsOf(office, till)).toEqual(["office site-clock-differs till", "till clock-differs"]);
  });

  scenario("all sites boot with the same old time, and the keeper has run on", async ({ boot, errors }) => {
    const nodes = [await boot("office", 0, OFFICE)];
    for (const name of "abc") await boot(name, 0, SITE);
    for (const name of "abc") nodes.push(await boot(name, -HOUR_MS));
    expect(errors(...nodes)).toEqual([0, 0, 0, 0]);
  });

  scenario("a jump of the keeper moves nobody, unless the sites jump too", async ({ boot, errors, setClocks }) => {
    const nodes = [await boot("office", 0, OFFICE), await boot("a", 0, SITE), await boot("b", 0, SITE)];
    await setClocks(HOUR_MS, nodes[0]!);
    expect([errors(...nodes), problemsOf(...nodes)]).toEqual([[0, 0, 0], ["office clock-differs"]]);
    await setClocks(DAY_MS, ...nodes);
    expect([errors(...nodes), problemsOf(...nodes)]).toEqual([[86_400, 86_400, 86_400], []]);
  });

  scenario("a keeper's only site holds it against a jump back or far ahead", async ({ boot, errors, setClocks }) => {
    const nodes = [await boot("office", 0, OFFICE), await boot("till", 0, SITE)];
    for (const errorMs of [365 * DAY_MS, -HOUR_MS]) {
      await setClocks(errorMs, nodes[0]!);
      expect([errors(...nodes), problemsOf(...nodes)]).toEqual([[0, 0], ["office clock-differs"]]);
    }
    await setClocks(-HOUR_MS, ...nodes);
    expect([errors(...nodes), problemsOf(...nodes)]).toEqual([[-3_600, -3_600], []]);
    // Both clocks are now behind, as after a power cut, and the keeper's time server answers.
    await setClocks(0, nodes[0]!);
    expect(errors(nodes[0]!)).toEqual([0]);
  });

  scenario("one site does not outvote its keeper, however often it starts", async ({ boot, errors }) => {
    const office = await boot("office", 0, OFFICE);
    for (const name of ["a", "b", "b"]) await (await boot(name, DAY_MS, SITE)).close();
    expect(errors(office, await boot("c", DAY_MS, SITE))).toEqual([0, 0]);
  });

  scenario("a confirmed time lasts offline, also when the clock is set", async ({ mesh, boot, errors, setClocks }) => {
    await boot("office", 0, OFFICE);
    const till = await boot("till", -HOUR_MS, SITE);
    mesh.split("till");
    for (const errorMs of [-HOUR_MS, DAY_MS, 0]) {
      await setClocks(errorMs, till);
      expect(errors(till)).toEqual([0]);
    }
  });
});

scenario(
  "of two keepers that disagree, the one with a site on its side corrects the other",
  async ({ boot, errors }) => {
    const keepers = [await boot("depot", HOUR_MS, OFFICE), await boot("office", 0, OFFICE)];
    expect(errors(...keepers)).toEqual([3_600, 0]);
    const till = await boot("till", 0);
    expect(errors(...keepers, till)).toEqual([0, 0, 0]);
    await till.close();
    expect(errors(...keepers, await boot("scale", UNSET_MS))).toEqual([0, 0, 0]);
  },
);

scenario("a node that the rules do not let keep the roster corrects nobody", async ({ mesh, boot, errors }) => {
  Object.assign(mesh, { isClosed: true, provesTypes: true });
  const scale = await boot("scale", 0);
  mesh.signRules([{ topic: "*", keepers: ["office"] }], "scale");
  const till = await boot("till", DAY_MS, OFFICE);
  expect(errors(scale)).toEqual([0]);
  expect(errors(await boot("office", 0, OFFICE), scale, till)).toEqual([0, 0, 0]);
});

scenario("a keeper of an earlier version is not asked", async ({ mesh, boot, errors }) => {
  tellingNoTime(mesh.start("office", OFFICE));
  const till = await boot("till", HOUR_MS);
  expect([errors(till), problemsOf(till)]).toEqual([[3_600], []]);
});

scenario("a comparison allows for a slow round trip", async ({ mesh, boot, errors }) => {
  const office = await boot("office", 0, { keep: ["sales"] });
  mesh.machine("till").clockErrorMs = -HOUR_MS;
  const till = mesh.start("till");
  mesh.setLatency(till, office, 3_000);
  await mesh.until(() => till.host.time.isConfirmed);
  expect(errors(till)).toEqual([0]);
});

for (const errorMs of [0, -HOUR_MS])
  scenario(
    `an idle leaf whose clock is ${errorMs} ms ahead compares only when it has events`,
    async ({ mesh, boot }) => {
      const [office, truck] = [
        await boot("office", 0, { keep: ["sales"] }),
        await boot("truck", errorMs, { leaf: {} }),
      ];
      const traffic = [recordTraffic(truck), recordTraffic(office)];
      await mesh.sleep(1.1 * HOUR_MS);
      expect(traffic).toEqual([[], []]);
      // Steps of a second are drift, which the leaf cannot notice by itself.
      for (let step = 0; step < 20; step++) {
        mesh.machine("truck").clockErrorMs += 1_000;
        truck.host.clock.wallMs();
      }
      await truck.append("sales", "tea");
      await mesh.until(() => Math.abs(truck.host.clock.wallMs() - office.host.clock.wallMs()) < 500);
    },
  );

scenario("agreement after a holiday raises no doubt, and deletes nothing early", async ({ mesh, boot }) => {
  const nodes = [
    await boot("office", 0, { keep: { sales: { days: 7 } } }),
    await boot("hub", 0, { keep: { scans: { days: 7 } } }),
  ];
  const before = nodes[0]!.events.retentionClock.now();
  for (const node of nodes) await node.close();
  const [office, hub] = [await boot("office", 21 * DAY_MS), await boot("hub", 21 * DAY_MS)];
  await mesh.sleep(120_000);
  expect([...office.notices, ...hub.notices]).toEqual([]);
  expect(office.events.retentionClock.since(before)).toBeLessThan(HOUR_MS);
});

scenario("an MQTT hub is not a keeper of time, even in a mesh without a roster", async ({ boot, errors }) => {
  const hub = await boot("hub", HOUR_MS, { keep: ["mqtt", "mqtt.retained", "mqtt.sessions"] });
  expect(errors(await boot("till", -HOUR_MS))).toEqual([-3_600]);
  expect(errors(await boot("office", 0, { keep: ["sales"] }), hub)).toEqual([0, 0]);
});

scenario("all keepers name a leaf's wrong clock, until the leaf boots with the right time", async ({ boot }) => {
  const keepers = [await boot("office", 0, OFFICE), await boot("depot", 0, OFFICE)];
  await boot("truck", HOUR_MS, { leaf: {} });
  expect(problemsOf(...keepers)).toEqual(["office site-clock-differs truck", "depot site-clock-differs truck"]);
  await boot("truck", 0);
  expect(problemsOf(...keepers)).toEqual([]);
});

for (const errorMs of [-HOUR_MS, UNSET_MS])
  scenario(`a misled site returns to its own clock after its keeper has booted ${errorMs} ms off`, async (tools) => {
    const { boot, errors } = tools;
    await boot("office", -DAY_MS, OFFICE);
    const first = await boot("paris", 0);
    expect(errors(first)).toEqual([-DAY_MS / 1_000]);
    tools.mesh.split("paris");
    await boot("office", errorMs);
    const second = await boot("rome", 0);
    tools.mesh.heal();
    await tools.mesh.sleep(30_000);
    expect(errors(first, second)).toEqual([0, 0]);
  });
