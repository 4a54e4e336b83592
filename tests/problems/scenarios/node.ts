import { once } from "node:events";
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { Authority, type MeshNode, RulesFile } from "@meshwork/node";
import { ALPN_LEAF } from "@meshwork/transport";
import { vi } from "vitest";
import { listEachOther } from "../../../packages/node/src/admission/testing/closed-mesh.js";
import { loadIdentity } from "../../../packages/node/src/identity/identity.js";
import { CloneWatch } from "../../../packages/node/src/leaves/clone-watch.js";
import { KnownLeaves } from "../../../packages/node/src/leaves/known-leaves.js";
import { RelayChoice } from "../../../packages/node/src/network/relay-choice.js";
import { NodeNetwork } from "../../../packages/node/src/runtime/node-network.js";
import { hurried, problemsOf } from "../hurried.js";
import type { Scenario } from "../trial.js";

const HOUR_MS = 3_600_000;

/** Starts an HTTP server that refuses all requests between `begin` and `end`. */
async function refusingServer() {
  let status = 200;
  const server = createServer((request, response) =>
    request.resume().on("end", () => response.writeHead(status).end()),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    begin: () => (status = 401),
    end: () => (status = 200),
    close: () => server.close().closeAllConnections(),
  };
}

export const SCENARIOS: Record<string, Scenario> = {
  "collector-fails": hurried(async ({ mesh }) => {
    const server = await refusingServer();
    const node = await mesh.nodes.start("till", { telemetry: { url: server.url } });
    const traffic = setInterval(() => void node.request(node.id, "anything").catch(() => {}), 1_000);
    void node.closed.then(() => clearInterval(traffic));
    return { ...server, open: () => problemsOf(node) };
  }),

  "discovery-fails": hurried(async ({ mesh }) => {
    const server = await refusingServer();
    const node = await mesh.nodes.start("till", { discovery: [`pkarr:${server.url}`] });
    return { ...server, open: () => problemsOf(node) };
  }),

  "file-not-written": hurried(async ({ mesh, problems }) => {
    const directory = join(mesh.nodes.directory, "till");
    const identity = loadIdentity(directory, undefined, problems);
    return {
      begin: () => rmSync(directory, { recursive: true }),
      end: () => mkdirSync(directory),
      close: identity.release,
    };
  }),

  "rules-lost": hurried(async ({ mesh }) => {
    new RulesFile(mesh.authority).change([{ topic: "sales", days: 1 }]);
    let issuer = await mesh.issuer();
    const ticket = issuer.admission.invite();
    let till = await mesh.join(ticket);
    return {
      open: () => problemsOf(till),
      begin: async () => {
        await Promise.all([till.close(), issuer.close()]);
        for (const name of ["rules.json", "rules.json.copy"]) rmSync(join(till.dataDir, name), { force: true });
        till = await mesh.join(ticket, { dataDir: till.dataDir });
      },
      end: async () => (issuer = await mesh.issuer({ dataDir: issuer.dataDir, seeds: [till.seed] })),
    };
  }),

  "no-seed-answers": hurried(async ({ mesh: { nodes } }) => {
    let [node, seed] = await nodes.pair();
    return {
      open: () => problemsOf(node),
      begin: async () => {
        const address = seed.seed;
        await seed.close();
        node.join([address]);
      },
      end: async () => (seed = await nodes.start("b")),
    };
  }),

  "node-refused": hurried(async ({ mesh }) => {
    const issuer = await mesh.issuer();
    const open = () => mesh.change(issuer, { admission: "open" });
    open();
    const till = await mesh.nodes.start("till", { authority: mesh.authority.root });
    await listEachOther([issuer, till]);
    return {
      open: () => problemsOf(till),
      begin: () => mesh.change(issuer, { admission: "closed" }),
      end: () => {
        open();
        till.join([issuer.seed]);
      },
    };
  }),

  "cannot-invite": hurried(async ({ mesh }) => {
    const first = await mesh.issuer();
    const [gone, folder] = [await mesh.join(first.admission.invite()), join(mesh.nodes.directory, "keys")];
    const [seeds, authority] = [[gone.seed], join(folder, "m.authority")];
    await gone.close();
    mkdirSync(folder);
    writeFileSync(authority, readFileSync(mesh.authority.path), { mode: 0o600 });
    let node = first;
    return {
      open: () => problemsOf(node),
      begin: async () => {
        node = await mesh.issuer({ authority, seeds });
        renameSync(folder, `${folder}.away`);
      },
      end: () => {
        renameSync(`${folder}.away`, folder);
        node.join([first.seed]);
      },
    };
  }),

  "record-too-large": hurried(async ({ mesh }) => {
    const node = await mesh.nodes.start("till");
    const addresses = vi.spyOn(NodeNetwork.prototype, "addresses", "get");
    const listenAt = (length: number) => () => {
      addresses.mockReturnValue(Array.from({ length }, (_, at) => `127.0.0.1:${at + 1}`));
      node.setTags({ addresses: String(length) });
    };
    return { open: () => problemsOf(node), begin: listenAt(9), end: listenAt(1) };
  }),

  "backbone-not-joined": hurried(async ({ mesh }) => {
    const { path } = Authority.create(join(mesh.nodes.directory, "backbone.authority"), "backbone", "closed");
    const registry = await mesh.nodes.start("registry", { mesh: "backbone", authority: path });
    const options = { seeds: [], backbone: registry.admission.invite({ type: "m" }) };
    let node = await mesh.issuer({ seeds: [] });
    const folder = join(node.dataDir, "backbone");
    return {
      open: () => problemsOf(node),
      begin: async () => {
        await node.close();
        mkdirSync(folder, { recursive: true });
        renameSync(folder, `${folder}.away`);
        writeFileSync(folder, "");
        node = await mesh.issuer({ ...options, dataDir: node.dataDir });
      },
      end: () => {
        rmSync(folder);
        renameSync(`${folder}.away`, folder);
      },
    };
  }),

  "relays-not-set": hurried(async ({ problems }) => {
    const configured: string[] = [];
    const network = { setRelays: async ([url]) => void new URL(url), homeRelay: () => undefined };
    const choice = new RelayChoice({
      node: "till",
      problems,
      configured,
      network,
      own: () => new Map(),
      isAllowed: () => true,
    });
    const use = (url: string) => () => {
      configured[0] = url;
      choice.look();
    };
    return { begin: use("relay"), end: use("http://relay.test/") };
  }),

  "cloned-leaf": hurried(async ({ problems }) => {
    const known = new KnownLeaves();
    const watch = new CloneWatch(known, problems);
    const connect = (bootNonce: string, home: string) =>
      known.add({ id: "a".repeat(64), mesh: "shop", type: "truck", name: "truck", record: { bootNonce } }, home);
    let depart = connect("original", "north");
    return {
      begin: () => {
        depart = connect("copy", "south");
        vi.advanceTimersByTime(HOUR_MS);
      },
      end: () => {
        depart({});
        vi.advanceTimersByTime(HOUR_MS);
      },
      close: () => watch.stop(),
    };
  }),

  "outdated-home": hurried(async ({ mesh }) => {
    let home: MeshNode = await mesh.issuer({ keep: ["sales"] });
    const leaf = await mesh.join(home.admission.invite(), { leaf: true });
    await leaf.append("sales", 1, { copies: 1 });
    const { network } = mesh.nodes;
    const bind = network.bind.bind(network);
    // An earlier version does not accept the protocol of leaves.
    const restartWithout = (protocol?: string) => async () => {
      await home.close();
      network.bind = (options) => {
        const endpoint = bind(options);
        const setAlpns = endpoint.setAlpns.bind(endpoint);
        return Object.assign(endpoint, { setAlpns: (all) => setAlpns(all.filter((each) => each !== protocol)) });
      };
      home = await mesh.issuer({ keep: ["sales"], dataDir: home.dataDir });
      leaf.join([home.seed]);
    };
    return { open: () => problemsOf(leaf), begin: restartWithout(ALPN_LEAF), end: restartWithout() };
  }),
};
