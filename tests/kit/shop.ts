/**
 * Builds the closed mesh `shop` with the commands of the manual. Its office node keeps topics and serves clients. Tests
 * can add consoles, nodes and MQTT devices.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type MeshNode, startNode } from "meshwork";
import { connectAsync, type MqttClient } from "mqtt";
import { freePort } from "./free-port.mjs";
import { firstLine } from "./joined-node.mjs";
import { killOnExit, temporaryDirectory } from "./leftovers.mjs";
import { MESH_BIN, mesh } from "./mesh-command.mjs";
import { eventually } from "./wait.mjs";

export interface ShopConsole {
  readonly url: string;
  readonly token: string;
  readonly readToken: string;
  /** Calls the API, such as `GET /api/topics`. The answer has the HTTP status as a further field. */
  call(request: string, body?: object, token?: string): Promise<any>;
}

/**
 * How a console gets into the mesh: with the authority's file, with a ticket from the office, or with a signed pass as
 * in `mesh init`.
 */
type Admission = "authority" | "ticket" | "pass";

export class Shop {
  /** The office's working directory, which holds the authority's file. */
  readonly directory = temporaryDirectory();
  readonly #env = { HOME: this.directory, XDG_CACHE_HOME: join(this.directory, "cache") };
  readonly #children: ChildProcess[] = [];
  readonly #nodes: MeshNode[] = [];
  readonly #devices: MqttClient[] = [];
  #seed = "";
  #mqttPort = 0;
  httpPort = 0;

  async open(keep = "sales,prices=compact"): Promise<void> {
    await this.command("authority", "create", "shop", "--closed");
    [this.#mqttPort, this.httpPort] = [await freePort(), await freePort()];
    const ports = ["--mqtt", `127.0.0.1:${this.#mqttPort}`, "--http", `127.0.0.1:${this.httpPort}`];
    const office = ["node", "--mesh", "shop", "--type", "office", "--keep", keep, ...ports];
    this.#seed = (await this.#start(office, this.directory)).seed;
  }

  /** Runs a command in the office's directory, and resolves with its output. */
  async command(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await mesh(args, this.#env, this.directory);
    if (code !== 0) throw new Error(`mesh ${args.join(" ")}: ${stderr}`);
    return stdout.trim();
  }

  /** Starts a node in this process with `startNode`, as a user's program would. */
  async node(type: string): Promise<MeshNode> {
    const ticket = await this.command("invite", "--type", type);
    const node = await startNode({ ticket, dataDir: temporaryDirectory(), sharedProcess: true });
    this.#nodes.push(node);
    await eventually(`${type} lists the office`, () => node.directory.entries({ type: "office" }).length > 0);
    return node;
  }

  async device(clientId: string, login: { username?: string; password?: string } = {}): Promise<MqttClient> {
    const client = await connectAsync(`mqtt://127.0.0.1:${this.#mqttPort}`, { clientId, reconnectPeriod: 0, ...login });
    this.#devices.push(client);
    return client;
  }

  /** Starts a console in the office's node, or with a node of its own. */
  async console(where: "office" | Admission): Promise<ShopConsole> {
    const dataDir = temporaryDirectory();
    const args = ["console", "--port", "0", "--data-dir", dataDir];
    if (where === "office") await this.#start(args, this.directory);
    else {
      const env = await this.#admission(where);
      const elsewhere = { HOME: dataDir, XDG_CACHE_HOME: join(dataDir, "cache"), ...env };
      await this.#start([...args, "--mesh", "shop", "--seed", this.#seed], dataDir, elsewhere);
    }
    const { url, token, readToken } = JSON.parse(readFileSync(join(dataDir, "console.json"), "utf8"));
    const call: ShopConsole["call"] = async (request, body, bearer = token) => {
      const [method = "", path] = request.split(" ");
      const headers = { authorization: `Bearer ${bearer}`, "content-type": "application/json" };
      const response = await fetch(url + path, { method, headers, ...(body && { body: JSON.stringify(body) }) });
      return { ...((await response.json()) as object), status: response.status };
    };
    await eventually("the console lists the office", async () =>
      (await call("GET /api/topics")).topics.some(({ keepers }: { keepers: object[] }) => keepers.length > 0),
    );
    return { url, token, readToken, call };
  }

  async #admission(how: Admission): Promise<NodeJS.ProcessEnv> {
    if (how === "authority") return { MESH_AUTHORITY: join(this.directory, "shop.authority") };
    if (how === "ticket") return { MESH_TICKET: await this.command("invite", "--type", "console") };
    const key = join(temporaryDirectory(), "console.key");
    const id = await this.command("key", "new", key);
    return {
      MESH_SECRET_KEY_FILE: key,
      MESH_TICKET: await this.command("admit", id, "--mesh", "shop", "--type", "console"),
    };
  }

  #start(args: readonly string[], cwd: string, env: NodeJS.ProcessEnv = this.#env) {
    const child = spawn(process.execPath, [MESH_BIN, ...args, "--json"], {
      cwd,
      env: { ...process.env, ...env },
      stdio: ["ignore", "pipe", "ignore"],
    });
    killOnExit(child);
    this.#children.push(child);
    return firstLine(child);
  }

  async close(): Promise<void> {
    await Promise.all(this.#devices.map((device) => device.endAsync(true)));
    await Promise.all(this.#nodes.map((node) => node.close({ drainMs: 0 })));
    const running = this.#children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    await Promise.all(running.map((child) => child.kill("SIGKILL") && once(child, "exit")));
  }
}
