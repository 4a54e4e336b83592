/**
 * Defines a scenario for each network layout in which a mesh has to work. Scenarios with failures are in faults.mjs.
 * Each scenario returns its measurements. tests/lab/networks*.test.ts check that the mesh worked, and `npm run bench --
 * networks` checks that it was fast enough.
 */
import { blockUdp, MESH, reach, untilPath, withMesh } from "./lab-mesh.mjs";

export const NAT_PAIRS = [
  ["full-cone", "full-cone"],
  ["full-cone", "restricted"],
  ["full-cone", "port-restricted"],
  ["full-cone", "symmetric"],
  ["restricted", "restricted"],
  ["restricted", "port-restricted"],
  ["restricted", "symmetric"],
  ["port-restricted", "port-restricted"],
  ["port-restricted", "symmetric"],
  ["symmetric", "symmetric"],
];

/**
 * Returns whether this pair of NATs needs a relay. Hole punching fails for them, because one side cannot know the port
 * that the other side will use.
 */
export const isRelayed = (kinds) =>
  kinds.includes("symmetric") && kinds.every((kind) => kind === "symmetric" || kind === "port-restricted");

/** Two nodes behind NATs of these kinds call each other. */
export async function natPair(kinds) {
  const nats = kinds.map((kind, index) => ({ kind, hosts: [index + 1] }));
  return withMesh({ hosts: 3, nats }, async (mesh) => {
    const [open, ...hidden] = mesh.lab.hosts;
    const gateway = await mesh.gateway(open);
    const [one, two] = await Promise.all(hidden.map((host) => mesh.join(host, gateway)));
    await one.untilListed(two);
    const startMs = performance.now();
    const { path } = await reach(one, two);
    const connectedMs = performance.now() - startMs;
    if (!isRelayed(kinds)) await untilPath(one, two, "direct");
    const directMs = performance.now() - startMs;
    const final = await reach(two, one);
    return { connectedMs, firstPath: path.kind, directMs, finalPath: final.path.kind };
  });
}

/** A node in a network without UDP joins with a ticket and answers calls. All of its traffic goes through a relay. */
export async function withoutUdp() {
  return withMesh({ hosts: 2, nats: [{ kind: "port-restricted", hosts: [1] }] }, async (mesh) => {
    const [open, blocked] = mesh.lab.hosts;
    const gateway = await mesh.gateway(open);
    blockUdp(blocked.router);
    const startMs = performance.now();
    const node = await mesh.join(blocked, gateway);
    await gateway.untilListed(node);
    const joinedMs = performance.now() - startMs;
    const [there, back] = [await reach(gateway, node), await reach(node, gateway)];
    return { joinedMs, paths: [there.path.kind, back.path.kind] };
  });
}

/**
 * A mesh spans three sites: a cloud, a home network behind a port-restricted NAT, and a café without UDP. Every node
 * calls every other node, and a request of 1 MB must arrive intact.
 */
export async function threeSites(nodesPerSite = 6) {
  const site = (index) => Array.from({ length: nodesPerSite }, (_, i) => index * nodesPerSite + i);
  const nats = [
    { kind: "port-restricted", hosts: site(1) },
    { kind: "port-restricted", hosts: site(2) },
  ];
  return withMesh({ hosts: 3 * nodesPerSite, nats }, async (mesh) => {
    const { hosts } = mesh.lab;
    const gateway = await mesh.gateway(hosts[0]);
    blockUdp(hosts.at(-1).router);
    const startMs = performance.now();
    for (const host of hosts.slice(1)) await mesh.join(host, gateway);
    await mesh.converged();
    const convergedMs = performance.now() - startMs;
    let calls = 0;
    let relayed = 0;
    for (const from of mesh.nodes) {
      for (const to of mesh.nodes) {
        if (from === to) continue;
        const { path } = await reach(from, to, { options: { timeoutMs: 15_000 } });
        calls++;
        if (path.kind === "relay") relayed++;
      }
    }
    const large = await reach(mesh.nodes[nodesPerSite], mesh.nodes.at(-1), {
      bytes: 1 << 20,
      options: { timeoutMs: 60_000 },
    });
    return {
      nodes: mesh.nodes.length,
      convergedMs,
      calls,
      relayed,
      largeMs: large.roundTripMs,
      isWhole: large.isWhole,
    };
  });
}

/** Two nodes on one LAN have no seeds, and find each other by mDNS. */
export async function sameLan() {
  return withMesh({ hosts: 2 }, async (mesh) => {
    const options = { mesh: MESH, bind: "0.0.0.0:0", discovery: ["mdns"] };
    const env = { MESH_ALLOW_OPEN: "1" };
    const first = await mesh.start(mesh.lab.hosts[0], options, env);
    const second = await mesh.start(mesh.lab.hosts[1], options, env);
    const startMs = performance.now();
    await mesh.converged();
    const memberMs = performance.now() - startMs;
    return { memberMs, path: (await reach(first, second)).path.kind };
  });
}
