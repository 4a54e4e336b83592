/**
 * A speaker represents its mesh in a backbone. Beside the application's node (here called the home node), it starts a
 * second, ordinary node as a member of the backbone. The second node's type is the name of the home node's mesh. The
 * second node's tags contain the home node's seed.
 *
 * `NodeRuntime` owns the speaker, and closes it together with the home node. A speaker holds only the second node, one
 * timer and one `CharterNews`, which passes new charters on.
 */
import { join } from "node:path";
import { MeshError, type Problems } from "@meshwork/base";
import { textOf } from "@meshwork/events/values";
import type { MeshNode, NodeOptions } from "../api/types.js";
import type { ResolvedOptions } from "../config/options.js";
import type { Environment } from "../config/variables.js";
import { homeTags } from "../directory/speaker-home.js";
import { NODE_PROBLEMS } from "../problem-table.js";
import { CharterNews } from "./charter-news.js";

const CHECK_MS = 500;
const RETRY_MS = 10_000;
/**
 * A speaker runs as a second node, which joins the backbone. It inherits these environment variables from the node that
 * starts it.
 */
const SHARED_VARIABLES = ["MESH_RELAY_URLS", "MESH_RELAY_CA_FILE", "MESH_ALLOW_OPEN"] as const;

export interface SpeakerOptions {
  readonly home: MeshNode;
  readonly problems: Problems;
  readonly options: ResolvedOptions & { readonly backbone: string };
  /** The options that the program passed to `startNode`. */
  readonly given: NodeOptions;
  readonly env: Environment;
  readonly boot: (options: NodeOptions, env: Environment) => Promise<MeshNode>;
}

export class Speaker {
  readonly #options: SpeakerOptions;
  #second: MeshNode | undefined;
  #starting: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;
  #news: CharterNews | undefined;
  /**
   * The serial (version number) of this mesh's charter at the time when the speaker started. The speaker sends only
   * newer charters to the other meshes, so that a mere restart does not cause a call to every mesh.
   */
  readonly #homeSerial: number;

  constructor(options: SpeakerOptions) {
    this.#options = options;
    this.#homeSerial = options.home.admission.charterOf()?.serial ?? 0;
    this.#begin();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#starting;
    await this.#second?.close();
  }

  /**
   * Starts the second node, which joins the backbone as the speaker. The method does not wait for that node, so the
   * application's own node can start even while the backbone is unreachable.
   */
  #begin(): void {
    this.#starting = this.#start().then(
      () => this.#check(),
      (error: unknown) => {
        this.#options.problems.raise(
          NODE_PROBLEMS["backbone-not-joined"],
          "",
          error instanceof MeshError ? error : new MeshError("MESH_E_UNREACHABLE", `the backbone: ${textOf(error)}`),
        );
        this.#later(RETRY_MS, () => this.#begin());
      },
    );
  }

  #later(delayMs: number, work: () => void): void {
    if (!this.#isClosed) this.#timer = setTimeout(work, delayMs).unref();
  }

  async #start(): Promise<void> {
    const { home, options, given, env, boot } = this.#options;
    const { relays, relayCertificates, logger } = given;
    const shared = SHARED_VARIABLES.flatMap((name) => (env[name] === undefined ? [] : [[name, env[name]]]));
    this.#second = await boot(
      {
        ticket: options.backbone,
        type: home.mesh,
        dataDir: join(home.dataDir, "backbone"),
        tags: homeTags(home.seed),
        sharedProcess: true,
        drainMs: 0,
        ...(options.bind !== undefined && { bind: options.bind.replace(/:\d+(?=,|$)/g, ":0") }),
        ...(relays !== undefined && { relays }),
        ...(relayCertificates !== undefined && { relayCertificates }),
        ...(logger !== undefined && { logger }),
      },
      Object.fromEntries(shared),
    );
    this.#options.problems.clear(NODE_PROBLEMS["backbone-not-joined"], "");
    this.#news = new CharterNews(home, this.#second, this.#homeSerial);
  }

  #check(): void {
    const { home } = this.#options;
    const second = this.#second;
    if (this.#isClosed || second === undefined) return;
    const tags = homeTags(home.seed);
    const shown = second.directory.resolve(second.id).record.tags ?? {};
    if (Object.entries(tags).some(([key, value]) => shown[key] !== value)) second.setTags(tags);
    this.#news?.check(performance.now());
    this.#later(CHECK_MS, () => this.#check());
  }
}
