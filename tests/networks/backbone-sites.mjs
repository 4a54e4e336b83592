/**
 * A scenario with two closed meshes, berlin and lima, that are linked to a backbone but not to each other. Each mesh
 * has a node behind a NAT, and a gateway with a public address. The gateway is the mesh's speaker and runs a relay.
 * Berlin's node calls lima's node.
 */
import { linkBackbone } from "../kit/backbone-link.mjs";
import { eventually, sleep } from "../kit/wait.mjs";
import { TWO_MINUTES_MS } from "./faults.mjs";
import { LabMesh } from "./lab-mesh.mjs";

const target = { mesh: "lima", type: "broker" };
const call = (node) => node.call("reach", { target, options: { timeoutMs: 5_000 } });

/**
 * Waits until a call from the mesh berlin to the mesh lima succeeds. Then kills the node through which both meshes have
 * joined the backbone. Returns the network path of that first call, and the number of calls that were lost after the
 * kill.
 */
export async function callThroughBackbone(nat, { watchMs = TWO_MINUTES_MS } = {}) {
  const nats = [3, 4].map((host) => ({ kind: nat, hosts: [host] }));
  const backbone = new LabMesh((await LabMesh.up({ hosts: 5, nats })).lab, "backbone");
  const [berlin, lima] = ["berlin", "lima"].map((name) => new LabMesh(backbone.lab, name));
  try {
    const [host, ...hosts] = backbone.lab.hosts;
    const registry = await backbone.gateway(host);
    const sites = [];
    for (const [index, mesh] of [berlin, lima].entries()) {
      const ticket = await registry.call("invite", { options: { type: mesh.name } });
      const gateway = await mesh.gateway(hosts[index], { backbone: ticket });
      const type = mesh === lima ? "broker" : "desk";
      sites.push(await mesh.join(hosts[index + 2], gateway, type, { type }));
      await mesh.converged();
      const seed = await registry.call("seed");
      await gateway.publish(linkBackbone(mesh.authority, backbone.authority, seed, ["broker"]));
    }
    const [caller] = sites;
    const { path } = await eventually("lima answers berlin", () => call(caller));
    await registry.host.kill();
    let lostCalls = 0;
    for (const untilMs = performance.now() + watchMs; performance.now() < untilMs; await sleep(1_000))
      await call(caller).catch(() => lostCalls++);
    return { path: path.kind, lostCalls };
  } finally {
    for (const mesh of [berlin, lima]) await mesh.stop();
    await backbone.down();
  }
}
