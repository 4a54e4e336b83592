import { type VirtualHub, VirtualHubs } from "../../../packages/mqtt/dist/testing/virtual-hubs.js";
import type { Fault, Scenario } from "../trial.js";

const atHub =
  (setUp: (hub: VirtualHub, hubs: VirtualHubs) => Promise<Pick<Fault, "begin" | "end">>, copies = 0): Scenario =>
  async (run) => {
    const hubs = new VirtualHubs();
    try {
      const hub = await hubs.start({ copies }, "hub");
      await run({
        open: () => hub.node.host.problems.list(),
        logged: () => hub.node.logged.map(({ text }) => text),
        until: (condition) => hubs.mesh.until(condition),
        ...(await setUp(hub, hubs)),
      });
    } finally {
      await hubs.close();
    }
  };

const publish = async (hub: VirtualHub) =>
  (await hub.connect({ clientId: "lamp" })).publish("lamp", "on", { retain: true });

export const SCENARIOS: Record<string, Scenario> = {
  "mqtt-cannot-store": atHub(async (hub, { mesh }) => {
    const setFull = async (isFull: boolean) => {
      mesh.machine("hub").drive.setFull(isFull);
      await publish(hub);
      await mesh.sleep(20_000);
    };
    return { begin: () => setFull(true), end: () => setFull(false) };
  }),
  "mqtt-cannot-read": atHub(async (hub, { mesh }) => {
    const { drive } = mesh.machine("hub");
    const connect = () => hub.connect({ clientId: "panel", cleanStart: false });
    const begin = async () => {
      const panel = await connect();
      await panel.subscribe("lamp");
      await panel.disconnect();
      for (let count = 0; count < 30; count++) await hub.node.append("devices", "on".repeat(50_000), { key: "lamp" });
      await mesh.sleep(20_000);
      drive.setFailingReads(true);
      await connect();
    };
    return { begin, end: () => drive.setFailingReads(false) };
  }),
  "mqtt-copies-missing": atHub(async (hub, hubs) => {
    await hubs.start();
    const begin = () => {
      hubs.mesh.split("hub");
      return publish(hub);
    };
    return { begin, end: () => hubs.mesh.heal() };
  }, 1),
};
