/**
 * The demo's gateway, which sends requests but has no handlers of its own. It cycles through these operations, and
 * appends orders in between:
 * - publish a price to the brokers that subscribe
 * - send `produce` to a broker of another mesh
 * - send `produce` to a broker of its own mesh
 * - send `run` to a compute node of its own mesh
 */
import type { MeshNode } from "@meshwork/node";
import { type Behaviour, requestAny } from "./behaviour.js";
import { PRICES_TOPIC } from "./broker.js";
import { takeOrders } from "./orders.js";
import type { Operation } from "./traffic.js";

/**
 * The timeout of the gateway's requests. It allows for two hops, because a broker that receives a `produce` request
 * calls a registry node in turn.
 */
const TIMEOUT_MS = 4_000;

export function gateway(node: MeshNode): Behaviour {
  let count = 0;
  let crossings = 0;
  const nextBody = () => `${node.name} #${++count}`;
  const produce: Operation = async (signal) =>
    (await requestAny(node, node.mesh, "broker", "produce", nextBody(), { timeoutMs: TIMEOUT_MS, signal })) !==
    undefined;
  /**
   * Calls the other meshes in turn. The list of meshes is read each time, because it may change while the node runs.
   */
  const produceElsewhere: Operation = async (signal) => {
    const others = node.meshes().filter(({ mesh }) => mesh !== node.mesh);
    const other = others[crossings++ % others.length];
    if (other === undefined) return false;
    await node.request({ mesh: other.mesh, type: "broker" }, "produce", nextBody(), { timeoutMs: TIMEOUT_MS, signal });
    return true;
  };
  const publish: Operation = async () => {
    const { mesh } = node;
    if (!node.directory.entries({ mesh }).some(({ record }) => record.topics?.includes(PRICES_TOPIC))) return false;
    await node.publish(PRICES_TOPIC, { symbol: "ACME", price: 40 + (++count % 10) });
    return true;
  };
  const run: Operation = async (signal) =>
    (await requestAny(node, node.mesh, "compute", "run", "", { timeoutMs: TIMEOUT_MS, signal })) !== undefined;
  const order = takeOrders(node);
  return { handlers: [], operations: [order, publish, produceElsewhere, order, produce, run] };
}
