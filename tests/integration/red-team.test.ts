/**
 * Tries to break a running cluster from outside: parallel spawn requests, path traversal in names, injected environment
 * variables, slow clients, nodes that have already died, and keys left on disk. lifecycle.test.ts has more tests of
 * orphaned processes. packages/console/src/stream.integration.test.ts tests the console's live stream with many clients and with
 * stalled clients.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Cluster, startCluster } from "../kit/cluster.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { isRunning, processesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";

const CAP = 8;
const SECRET = "a-secret-of-the-user";
let cluster: Cluster;

beforeAll(async () => {
  const args = ["--mesh", "mesh1", "--types", "gateway=1,broker=2", "--max-nodes", String(CAP), "--no-traffic"];
  cluster = await startCluster(args, { AWS_SECRET_ACCESS_KEY: SECRET });
});
afterAll(async () => {
  await cluster?.stop();
});

interface Answer {
  readonly status: number;
  readonly body: any;
}

/** Sends a request with the path exactly as given. `fetch` is unsuitable, because it would resolve `..` segments. */
function call(method: string, path: string, body?: unknown): Promise<Answer> {
  const { hostname, port } = new URL(cluster.url);
  const headers = { authorization: `Bearer ${cluster.token}`, "content-type": "application/json" };
  return new Promise((resolve, reject) => {
    const outgoing = request({ hostname, port, method, path, headers }, (response) => {
      let text = "";
      response.on("data", (chunk) => {
        text += chunk;
      });
      response.on("end", () => {
        const parsed = text.startsWith("{") ? JSON.parse(text) : text;
        resolve({ status: response.statusCode ?? 0, body: parsed });
      });
    });
    outgoing.on("error", reject);
    outgoing.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

const running = async () =>
  (await cluster.api("/api/nodes")).nodes.filter((node: any) => node.process?.supervised && node.live);
const spawnOrder = (type: string, count = 1) => ({ mesh: "mesh1", type, count });

/** Returns the names of the node directories that contain a private key. */
function keysOnDisk(dataDir: string): string[] {
  const nodes = join(dataDir, "nodes");
  if (!existsSync(nodes)) return [];
  return readdirSync(nodes).filter((slot) => existsSync(join(nodes, slot, "identity.json")));
}

test("parallel spawn requests stop at the node limit, and each refusal says so", async () => {
  const answers = await Promise.all(
    Array.from({ length: 10 }, () => call("POST", "/api/nodes", spawnOrder("compute", 3))),
  );
  const accepted = answers.filter(({ status }) => status === 201);
  const refused = answers.filter(({ status }) => status !== 201);
  expect(accepted.length).toBe(1);
  for (const { status, body } of refused) expect([status, body.code]).toEqual([429, "MESH_E_POOL_FULL"]);
  const nodes = await eventually("the accepted nodes are running", async () => {
    const up = await running();
    return up.length === 6 && up;
  });
  expect(nodes.length).toBeLessThanOrEqual(CAP);
  // Besides its nodes, a cluster has three processes: the console, the launcher and the watchdog.
  expect(processesOf(cluster.dataDir).length).toBeLessThanOrEqual(CAP + 3);
  for (const { name } of nodes.filter((node: any) => node.type === "compute")) {
    expect((await call("DELETE", `/api/nodes/${name}`)).status).toBe(200);
  }
});

test("path traversal in names reaches no file, and invalid names start nothing", async () => {
  const canary = join(temporaryDirectory(), "canary");
  writeFileSync(canary, "alive");
  const ups = "../".repeat(12);
  const names = [
    `${ups}${canary}`,
    `..%2f..%2f..${encodeURIComponent(canary)}`,
    "..",
    ".",
    "%2e%2e",
    "n1%00",
    "nodes/../..",
    "*",
  ];
  const before = readdirSync(cluster.dataDir).sort();
  for (const name of names) {
    for (const [method, path] of [
      ["DELETE", `/api/nodes/${name}`],
      ["DELETE", `/api/nodes/${name}/data?events=0`],
      ["POST", `/api/nodes/${name}/kill`],
      ["GET", `/api/nodes/${name}`],
      ["GET", `/api/directory?as=${encodeURIComponent(name)}`],
      ["GET", `/${name}`],
    ] as const) {
      const { status, body } = await call(method, path);
      expect([method, path, status >= 500]).toEqual([method, path, false]);
      expect(JSON.stringify(body)).not.toContain("alive");
      // A successful request must report that there was nothing to do ("already"). GET requests are exempt, because the
      // console may answer an unknown path with a file of its web page.
      if (status === 200 && method !== "GET") expect(body.result).toBe("already");
    }
  }
  for (const mesh of ["../x", "Mesh1", "mesh1/../..", "a".repeat(64), "mesh1\n"])
    expect((await call("POST", "/api/nodes", { mesh, type: "broker", count: 1 })).status).toBe(400);
  for (const type of ["../../bin", "BROKER", "$(id)", "a b", ""])
    expect((await call("POST", "/api/nodes", spawnOrder(type))).status).toBe(400);
  expect(readFileSync(canary, "utf8")).toBe("alive");
  expect(readdirSync(cluster.dataDir).sort()).toEqual(before);
  expect((await running()).length).toBe(3);
});

test("no request can set the environment of a node, and nodes do not inherit the launcher's secrets", async () => {
  const smuggled = {
    PATH: "/evil",
    LD_PRELOAD: "/evil.so",
    NODE_OPTIONS: "--require=/evil.js",
    MESH_DATA_DIR: "/evil",
  };
  for (const extra of [
    { env: smuggled },
    { environment: smuggled },
    smuggled,
    { dataDir: "/evil" },
    { __proto__: { env: smuggled }, constructor: 1 },
  ]) {
    const { status, body } = await call("POST", "/api/nodes", { ...spawnOrder("compute"), ...extra });
    expect([status, body.code]).toEqual([400, "MESH_E_INVALID_INPUT"]);
  }
  const { status, body } = await call("POST", "/api/nodes", spawnOrder("compute"));
  expect(status).toBe(201);
  const [{ name, pid }] = body.spawned;
  for (const nodePid of [
    pid,
    ...cluster.nodes.filter((node) => isRunning(node.pid) && !node.name.includes(".console.")).map((node) => node.pid),
  ]) {
    const environment = readFileSync(`/proc/${nodePid}/environ`, "utf8");
    expect(environment).not.toContain("evil");
    expect(environment).not.toContain(SECRET);
  }
  await call("DELETE", `/api/nodes/${name}`);
});

test("clients that send headers or bodies too slowly are disconnected and do not delay others", async () => {
  const { hostname, port } = new URL(cluster.url);
  const sockets: Socket[] = [];
  const ended: Promise<void>[] = [];
  let cutOff = 0;
  const begins = [
    `GET /api/nodes HTTP/1.1\r\nHost: ${hostname}:${port}\r\nX-Slow: `,
    `POST /api/nodes HTTP/1.1\r\nHost: ${hostname}:${port}\r\nAuthorization: Bearer ${cluster.token}\r\nContent-Type: application/json\r\nContent-Length: 50\r\n\r\n{`,
  ];
  for (let at = 0; at < 120; at++) {
    const socket = connect(Number(port), hostname);
    socket.on("error", () => {});
    socket.on("data", () => {});
    socket.write(begins[at % 2] ?? "");
    sockets.push(socket);
    ended.push(
      new Promise((resolve) =>
        socket.once("close", () => {
          cutOff += 1;
          resolve();
        }),
      ),
    );
  }
  const drip = setInterval(() => {
    for (const socket of sockets) if (socket.writable) socket.write("x");
  }, 1_000);
  try {
    expect((await call("GET", "/api/cluster")).status).toBe(200);
    expect(cutOff).toBe(0);
    await Promise.all(ended);
  } finally {
    clearInterval(drip);
    for (const socket of sockets) socket.destroy();
  }
});

test("killing a node that has already died gives no 5xx and hits no other node, and its key goes with its data", async () => {
  const { body } = await call("POST", "/api/nodes", spawnOrder("compute", 2));
  const [first, second] = body.spawned;
  const keysWith = keysOnDisk(cluster.dataDir).length;
  process.kill(first.pid, "SIGKILL");
  const answers = await Promise.all(
    Array.from({ length: 6 }, (_, at) =>
      at % 2 === 0 ? call("POST", `/api/nodes/${first.name}/kill`) : call("DELETE", `/api/nodes/${first.name}`),
    ),
  );
  for (const { status } of answers) expect([200, 404, 409]).toContain(status);
  expect(isRunning(second.pid)).toBe(true);
  expect((await call("DELETE", `/api/nodes/${first.name}`)).body.result).toBe("already");
  // The node's key stays on disk until its data is deleted, so that the node can be started again.
  expect(keysOnDisk(cluster.dataDir)).toHaveLength(keysWith);
  const deleteData = (name: string) => call("DELETE", `/api/nodes/${name}/data?events=0`);
  expect((await deleteData(first.name)).body.result).toBe("done");
  expect((await deleteData(second.name)).body.code).toBe("MESH_E_BAD_STATE");
  expect(isRunning(second.pid)).toBe(true);
  expect((await call("POST", `/api/nodes/${second.name}/kill`)).status).toBe(200);
  expect((await deleteData(second.name)).body.result).toBe("done");
  expect((await deleteData(second.name)).body.result).toBe("already");
  expect(keysOnDisk(cluster.dataDir)).toHaveLength(keysWith - 2);
});

test("SIGKILL of the launcher leaves no process (not even a frozen one), and only the keys of the console and of nodes with events", async () => {
  const pids = processesOf(cluster.dataDir);
  expect(keysOnDisk(cluster.dataDir).length).toBeGreaterThan(3);
  process.kill(cluster.nodes.find(({ name, pid }) => name.includes(".broker.") && isRunning(pid))!.pid, "SIGSTOP");
  cluster.child.kill("SIGKILL");
  await eventually("all processes are gone", async () => pids.every((pid) => !isRunning(pid)));
  const lasting = ["mesh1.broker.1", "mesh1.broker.2", "mesh1.console.1", "mesh1.gateway.1"];
  await eventually("other keys are gone", async () => keysOnDisk(cluster.dataDir).sort().join() === lasting.join());
  await eventually("the console's address is gone", async () => !existsSync(join(cluster.dataDir, "console.json")));
});
