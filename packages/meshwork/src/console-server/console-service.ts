/**
 * Runs the console, which consists of an HTTP server and a node of type `console`. That node is a member of one mesh,
 * and an observer of any further meshes that the console shows. `mesh up` runs the console in a child process
 * (console-process.ts), and `mesh console` runs it directly.
 *
 * The console can control processes, inject faults, run tests and turn the demo traffic on or off only if it has an IPC
 * channel to a launcher.
 */

import { existsSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type AuthorityFiles, type RunningConsole, startConsole, supervisorClientOf } from "@meshwork/console";
import { Authority, authorityList, bootNode, type MeshNode, VERSION } from "@meshwork/node";
import { isNodeId, MeshError, toName } from "@meshwork/protocol";
import type { Link, SupervisorOperations } from "@meshwork/supervisor";
import { findPortOwner } from "@meshwork/supervisor";
import type { Telemetry } from "@meshwork/telemetry";
import { behave } from "../demo/index.js";
import { defaultBudgets } from "../process/budgets.js";
import type { ChaosOperations } from "../process/chaos-processes.js";
import { DEFAULT_TYPES, parseTypes } from "../process/node-types.js";
import { processTelemetry } from "../process/telemetry.js";
import { repairsOf } from "../repairs/console-repairs.js";
import { printToStderr } from "../terminal/clean-output.js";
import { defined } from "../terminal/optional.js";
import { readCommandQuantity, readCommandVariable } from "../terminal/variables.js";
import { createDemoSwitch, type SwitchOperations } from "./demo-switch.js";
import { findMeshes } from "./find-meshes.js";
import { NodeTickets, type TicketOrder } from "./node-tickets.js";

/** The time limit for exporting the console's own spans during shutdown. The whole shutdown may take at most 4 s. */
const FLUSH_MS = 500;

export interface ConsoleServiceOptions {
  /** Settings of the node and of the console. */
  readonly env: NodeJS.ProcessEnv;
  /**
   * The URL of any module in the directory of meshwork's bundled scripts. Other files of the package are located
   * relative to this URL.
   */
  readonly bundleUrl: string;
  readonly launcher?: Link<SupervisorOperations & SwitchOperations & ChaosOperations> | undefined;
  /** A running node to use. By default the console starts and closes one of its own. */
  readonly node?: MeshNode | undefined;
}

export class ConsoleService {
  readonly #options: ConsoleServiceOptions;
  /** The node that this console started. */
  #node: MeshNode | undefined;
  #tickets: NodeTickets | undefined;
  #running: RunningConsole | undefined;
  #chaos: Awaited<ReturnType<typeof chaosOf>> | undefined;
  #tests: Awaited<ReturnType<typeof testsOf>> | undefined;
  #synthetic: Awaited<ReturnType<typeof syntheticOf>>;
  #telemetry: Telemetry | undefined;

  constructor(options: ConsoleServiceOptions) {
    this.#options = options;
  }

  /** Resolves when the console serves requests. */
  async start(): Promise<{ readonly node: MeshNode; readonly url: string; readonly port: number }> {
    const { env, bundleUrl, launcher } = this.#options;
    const synthetic = await syntheticOf(env);
    this.#synthetic = synthetic;
    const node = this.#options.node ?? (await this.#bootNode());
    this.#tickets = new NodeTickets(node.admission);
    if (launcher !== undefined) findMeshes(node, (mesh, count) => launcher.call("seeds", { mesh, count }));
    const telemetry = processTelemetry(env, env.MESH_TELEMETRY_URL, env.MESH_TELEMETRY_TOKEN, {
      serviceName: node.type,
      meshId: node.mesh,
      nodeName: node.name,
      nodeId: node.id,
    });
    this.#telemetry = telemetry;
    const canHarm = launcher !== undefined && readCommandVariable(env, "MESH_CONSOLE_CHAOS") === "1";
    const chaos = canHarm ? await chaosOf(launcher, telemetry) : undefined;
    this.#chaos = chaos;
    const tests = canHarm ? await testsOf(bundleUrl) : undefined;
    this.#tests = tests;
    const maxRate = readCommandVariable(env, "MESH_CONSOLE_MAX_RATE");
    const keep = readCommandQuantity(env, "MESH_CONSOLE_KEEP", "number");
    const remoteNames = readCommandVariable(env, "MESH_CONSOLE_REMOTE_NAMES");
    const jaegerUrl = readCommandVariable(env, "MESH_JAEGER_URL");
    const webhook = readCommandVariable(env, "MESH_ALERT_WEBHOOK");
    const staticDir = fileURLToPath(new URL("../../dashboard/dist", bundleUrl));
    const running = await startConsole({
      node,
      telemetry,
      version: VERSION,
      port: Number(readCommandVariable(env, "MESH_CONSOLE_PORT") ?? 0),
      token: readCommandVariable(env, "MESH_CONSOLE_TOKEN") ?? "",
      readToken: readCommandVariable(env, "MESH_CONSOLE_READ_TOKEN"),
      telemetryToken: readCommandVariable(env, "MESH_CONSOLE_TELEMETRY_TOKEN"),
      host: readCommandVariable(env, "MESH_CONSOLE_HOST") ?? "127.0.0.1",
      ...(remoteNames === undefined ? {} : { allowRemote: { hosts: remoteNames.split(",") } }),
      limits: {
        ...(maxRate !== undefined && { requestsPerSecond: Number(maxRate) }),
        ...defined({ keep }),
      },
      readOnly: readCommandVariable(env, "MESH_CONSOLE_READ_ONLY") === "1",
      portOwner: findPortOwner,
      log: (line) => printToStderr(`${line}\n`),
      ...(launcher !== undefined && {
        supervisor: supervisorClientOf(launcher),
        defaultBudgets: defaultBudgets(),
        demo: await createDemoSwitch(node, launcher),
      }),
      ...(env.MESH_DATA_DIR !== undefined && synthetic === undefined && { journal: journalOf(env) }),
      repairs: repairsOf(node),
      authorities: authorityFiles(env.MESH_AUTHORITY),
      ...defined({ synthetic: synthetic?.view, chaos, tests, jaegerUrl }),
      ...(webhook === undefined ? {} : { alertWebhook: { url: webhook } }),
      // The built files of the console's web page are next to this package, both in a checkout and in an installation.
      // If the files are missing, the console serves only its API.
      ...(existsSync(staticDir) && { staticDir }),
    });
    this.#running = running;
    return { node, url: running.url, port: running.port };
  }

  async #bootNode(): Promise<MeshNode> {
    const { env } = this.#options;
    const node = await bootNode({}, { env, ...defined({ bindEndpoint: this.#synthetic?.bindEndpoint }) });
    this.#node = node;
    behave(node, { traffic: false });
    return node;
  }

  /** Fills the meshes with simulated members for a load test, if MESH_SYNTHETIC_NODES is set. */
  async populate(): Promise<void> {
    if (this.#node !== undefined) await this.#synthetic?.start(this.#node);
  }

  /**
   * Returns a ticket for a node that the launcher starts. Throws if the console's node has not started or may not
   * invite others.
   */
  ticketFor(order: TicketOrder): string {
    if (this.#tickets === undefined) throw new MeshError("MESH_E_CLOSED", "the console is starting");
    return this.#tickets.ticketFor(order);
  }

  /** Serves a connection that the launcher accepted. Closes it if the console cannot serve yet. */
  accept(socket: Socket): void {
    if (this.#running === undefined) socket.destroy();
    else this.#running.accept(socket);
  }

  /** Stops the console, even if it has not started completely. */
  async close(reason: string): Promise<void> {
    await Promise.all([this.#chaos?.close(), this.#tests?.close()]);
    // Close the HTTP server last, because the console exports its own remaining spans to that server.
    await this.#node?.close(reason);
    await this.#synthetic?.close();
    await this.#telemetry?.shutdown(FLUSH_MS);
    await this.#running?.close();
  }
}

/** Creates the chaos controller. Its code is large, so it is imported only if chaos is enabled. */
async function chaosOf(launcher: Link<SupervisorOperations & ChaosOperations>, telemetry: Telemetry) {
  const { openChaosController } = await import("../process/chaos-processes.js");
  return openChaosController(launcher, telemetry);
}

/**
 * Creates the controller through which the console runs meshwork's built-in mesh tests. It exists only if chaos is
 * enabled. The tests run on temporary clusters in other processes.
 */
async function testsOf(bundleUrl: string) {
  const [{ TestController }, { startTestsIn }] = await Promise.all([
    import("@meshwork/chaos"),
    import("./start-tests.js"),
  ]);
  return new TestController(startTestsIn(bundleUrl));
}

/**
 * Creates meshes of simulated members for load tests of the console, if MESH_SYNTHETIC_NODES is set. Their code is
 * imported on demand, because it includes the whole simulator.
 */
async function syntheticOf(env: NodeJS.ProcessEnv) {
  const nodes = readCommandVariable(env, "MESH_SYNTHETIC_NODES");
  if (nodes === undefined) return undefined;
  const { Synthetic } = await import("../synthetic/synthetic.js");
  return new Synthetic({
    nodes: Number(nodes),
    meshes: [env.MESH_ID ?? "", ...(env.MESH_OBSERVE ?? "").split(",").filter((mesh) => mesh !== "")],
    types: parseTypes(readCommandVariable(env, "MESH_SYNTHETIC_TYPES") ?? DEFAULT_TYPES),
    dataDir: env.MESH_DATA_DIR ?? ".mesh",
  });
}

/**
 * Gives the console access to the authority files with which it revokes nodes. A file is opened only for signing.
 * Public keys in MESH_AUTHORITY are skipped, because they cannot sign.
 */
function authorityFiles(setting = ""): AuthorityFiles {
  const paths = authorityList(setting).filter((part) => !isNodeId(toName(part)));
  const byMesh = new Map(paths.map((path) => [Authority.open(path).mesh, path]));
  return {
    meshes: [...byMesh.keys()],
    revoke: (mesh, id, known) => {
      const authority = Authority.open(byMesh.get(mesh) as string);
      authority.adopt(known);
      authority.revoke(id);
      return authority.removalOf(id);
    },
  };
}

function journalOf(env: NodeJS.ProcessEnv) {
  const maxBytes = readCommandQuantity(env, "MESH_CONSOLE_JOURNAL_BYTES", "bytes");
  const directory = join(env.MESH_DATA_DIR ?? ".", "journal");
  return { directory, ...defined({ maxBytes }) };
}
