/**
 * Keeps a leaf connected to a home. A visit is the request with which a leaf asks a member to be its home. The answer
 * contains the list of keepers, the charter and the rules. `HomeChoice` decides which member to visit, and this class
 * sends the visits, one at a time. When the keepers, the charter or the rules change, the home tells the leaf to repeat
 * its visit.
 *
 * `NodeRuntime` owns this object and ends it with `stop`. `HomeChoice` limits the number of known keepers.
 */

import { MeshError, type ProblemKind } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { textOf } from "@meshwork/events/values";
import type { Folder } from "@meshwork/log";
import {
  HomeChoice,
  isKeepName,
  isLocalTopic,
  LEAF_OPERATIONS,
  LEAF_VISIT,
  LEAF_WELCOME,
  type LeafWelcome,
  type Seed,
  type UplinkVerdict,
} from "@meshwork/protocol";
import { CloseCode, type TransportEvent } from "@meshwork/transport";
import type { NodeAdmission } from "../admission/node-admission.js";
import type { LeafStats } from "../api/stats-types.js";
import { log } from "../logging/log.js";
import { NODE_PROBLEMS } from "../problem-table.js";
import { hasReadOnlyDisk } from "../stats/read-only-disk.js";
import { sample } from "../values/sample.js";
import { CROSS_CHECK_MS, CROSS_CHECK_RETRY_MS, crossCheckDelayMs } from "./cross-check.js";
import { welcomeOfEarlier } from "./earlier-home.js";
import { HomesFile } from "./homes-file.js";
import { LeafDialer } from "./leaf-dialer.js";
import { LeafDisk } from "./leaf-disk.js";
import { LeafMembers } from "./leaf-members.js";
import { ask, type LeafParts } from "./leaf-parts.js";
import { LeafProblems } from "./leaf-problems.js";
import { presenceAt } from "./proofs.js";
import { Uplink } from "./uplink.js";

const HOUR_MS = 3_600_000;
/**
 * A home replaces a leaf's connection when a newer connection with the same identity arrives. If that happens this many
 * times in a row, the leaf warns that another machine may be using its identity. A single replacement can be harmless,
 * e.g. after a pass has changed.
 */
const SUSPICIOUS_REPLACEMENTS = 3;
const KNOCKED_KEEPERS = 2;

export class Leaf {
  readonly dialer: LeafDialer;
  readonly members: LeafMembers;
  readonly #parts: LeafParts;
  readonly #admission: NodeAdmission;
  readonly #choice: HomeChoice;
  readonly #file: HomesFile;
  readonly #uplink: Uplink;
  readonly #disk: LeafDisk;
  readonly #problems = new LeafProblems(() => this.#parts.problems.list());
  #list = { digest: 0, isPartial: true, topics: [] as readonly string[] };
  #isOutdated = false;
  #replacements = 0;
  #crossCheckAtMs = performance.now() + CROSS_CHECK_RETRY_MS;
  #lastFailure: string | undefined;
  #releaseHome = () => {};
  #wake = () => {};
  #isStopped = false;

  /**
   * `space` measures the disk, and also refreshes the node's stats. No console polls the stats of a leaf, so
   * `mesh status` would otherwise print the figures that its previous run had asked for.
   */
  constructor(parts: LeafParts, admission: NodeAdmission, space: Folder["space"]) {
    this.#parts = parts;
    this.#admission = admission;
    this.#choice = new HomeChoice({ homeTags: Object.entries(parts.options.homeTags), random: Math.random });
    this.#file = new HomesFile(parts.options.dataDir);
    this.#uplink = new Uplink(parts, (id, verdict) => this.#onVerdict(id, verdict));
    const { dataDir } = parts.options;
    const disk = { space, isReadOnly: () => hasReadOnlyDisk(dataDir) };
    this.#disk = new LeafDisk(disk, () => this.visitAgain());
    this.members = new LeafMembers(parts);
    this.dialer = new LeafDialer(parts, (id, leastPauseMs) => {
      this.#choice.failed(id, performance.now(), leastPauseMs);
      this.#changed();
    });
  }

  get home(): string | undefined {
    return this.#choice.home;
  }

  start(seeds: readonly Seed[]): void {
    if (this.#parts.transport.binding === "npm")
      this.#warnOfCost(
        NODE_PROBLEMS["leaf-without-library"],
        "without the native library, it uses over ten times as much data while idle",
      );
    this.#withFile(() => this.#file.restore(this.#choice));
    const hasRunBefore = this.#choice.ids.length > 0;
    if (hasRunBefore)
      this.#crossCheckAtMs = performance.now() + crossCheckDelayMs(this.#file.crossCheckedAtMs, PROCESS_CLOCK.wallMs());
    this.join(seeds);
    void this.#disk.watch();
    this.#problems.watch(() => this.visitAgain());
    void this.#run();
  }

  join(seeds: readonly Seed[]): void {
    for (const seed of seeds.filter(({ id }) => id !== this.#parts.identity.id)) {
      this.dialer.addSeed(seed);
      this.#choice.addSeed(seed.id);
    }
    this.retryNow();
  }

  retryNow(): void {
    this.#choice.retryAll();
    this.#changed();
  }

  visitAgain(): void {
    this.#isOutdated = true;
    this.#wake();
  }

  uses(topic: string): void {
    if (isKeepName(topic) && !isLocalTopic(topic) && this.#choice.uses(topic)) this.#changed();
  }

  /**
   * Whether the leaf has to ask its home for the list of keepers again. A home may list only some keepers, chosen for
   * the topics that the leaf uses. Such a partial list is outdated once the leaf's topics have changed.
   */
  get #lacksKeepers(): boolean {
    return this.#list.isPartial && this.#list.topics !== this.#choice.wishes.topics;
  }

  #changed(): void {
    this.members.set(this.#choice.keepers(performance.now()), this.home !== undefined && !this.#lacksKeepers);
    this.#wake();
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      this.#changed();
      const { home } = this;
      const nowMs = performance.now();
      const next = home !== undefined && (this.#isOutdated || this.#lacksKeepers) ? home : this.#choice.next(nowMs);
      const checkInMs = home === undefined ? Number.POSITIVE_INFINITY : this.#crossCheckAtMs - nowMs;
      if (typeof next === "string") await this.#visit(next).catch((error) => this.#visitFailed(next, error));
      else if (checkInMs <= 0) await this.#crossCheck();
      else await this.#sleep(Math.min(next - nowMs, checkInMs, HOUR_MS));
    }
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, Math.ceil(ms)).unref();
      this.#wake = () => resolve(clearTimeout(timer));
    });
  }

  async #visit(id: string): Promise<void> {
    const choice = this.#choice;
    const wantsHome = choice.isListed(id);
    const { topics } = choice.wishes;
    this.#isOutdated = false;
    const { isHome, keepers, keepersDigest: digest, isPartial } = await this.#welcomeOf(id, wantsHome);
    if (this.#isStopped) return;
    if (!this.#parts.transport.isConnected(id)) throw new MeshError("MESH_E_UNREACHABLE", "the connection has ended");
    if (digest === 0 || digest !== this.#list.digest) choice.keepersAre(keepers);
    this.#list = { digest, isPartial, topics };
    if (isHome && choice.isListed(id)) return this.#settle(id);
    choice.asked(performance.now());
    if (wantsHome) throw new MeshError("MESH_E_REFUSED", "it takes no leaves now");
    if (!choice.ids.some((each) => choice.isListed(each))) this.#lastFailure = "no running member keeps a topic";
  }

  /** Requests the list of keepers from a member, and applies the charter and the rules that come with the answer. */
  async #welcomeOf(id: string, wantsHome: boolean): Promise<LeafWelcome> {
    const [parts, choice] = [this.#parts, this.#choice];
    const { admissions, transport, options } = parts;
    await this.dialer.connect(choice.recordOf(id) ?? { id, addresses: [] });
    if (!transport.peer(id)?.isQuiet) {
      const isEarlier = (keeper: string) =>
        choice.recordOf(keeper) !== undefined && !choice.recordOf(keeper)?.takesLeaves;
      return welcomeOfEarlier(parts, id, choice.wishes.topics, isEarlier);
    }
    const visit = LEAF_VISIT.encode({
      ...choice.wishes,
      presence: wantsHome ? presenceAt(parts, id, { ...this.#disk.flags, ...this.#problems.announce() }) : undefined,
      keepersDigest: this.#list.digest,
      charterSerial: admissions.of(options.mesh)?.serial,
    });
    const welcome = LEAF_WELCOME.decode(await ask(parts, id, LEAF_OPERATIONS.visit, visit));
    if (welcome.charter !== undefined) admissions.learnCharter(welcome.charter);
    await this.#admission.charters.rules.peerHas(
      options.mesh,
      { serial: welcome.rulesSerial, digest: welcome.rulesDigest },
      id,
    );
    return welcome;
  }

  #settle(id: string): void {
    const { transport, name, options } = this.#parts;
    const before = this.home;
    this.#choice.settled(id, performance.now());
    this.#lastFailure = undefined;
    this.#withFile(() => this.#file.save(this.#choice));
    if (id === before) return;
    this.#releaseHome();
    this.#releaseHome = transport.hold(id, "home");
    // Disconnect from the former home, which thereby learns that the leaf has moved.
    if (before !== undefined) transport.disconnect(before, CloseCode.idle);
    this.#admission.admitted(options.mesh);
    const peer = transport.peer(id);
    log("info", name, () => `the home of this leaf is ${peer?.hello?.name}`);
    if (peer?.isQuiet) this.#parts.problems.clear(NODE_PROBLEMS["outdated-home"], "");
    else
      this.#warnOfCost(
        NODE_PROBLEMS["outdated-home"],
        `its home ${peer?.hello?.name} runs an earlier version; until the leaf has moved to an upgraded keeper, it uses up to 440 MB a month while idle, and other nodes cannot list or call it`,
      );
  }

  #visitFailed(id: string, error: unknown): void {
    this.#lastFailure = textOf(error);
    this.#choice.failed(id, performance.now());
    // Disconnect from the member that this leaf has asked to be its home. The member may have accepted, although its
    // answer never arrived.
    this.#parts.transport.disconnect(id, CloseCode.probeTimeout);
    this.#lost(id, false);
  }

  async #crossCheck(): Promise<void> {
    const others = this.#choice.ids.filter((id) => id !== this.home);
    this.#crossCheckAtMs = performance.now() + CROSS_CHECK_RETRY_MS;
    for (const id of sample(others, others.length, Math.random)) {
      if (this.#isStopped || this.home === undefined) return;
      const welcome = await this.#welcomeOf(id, false).catch(() => undefined);
      if (welcome === undefined || this.#isStopped) continue;
      this.#crossCheckAtMs = performance.now() + CROSS_CHECK_MS;
      this.#file.crossCheckedAtMs = PROCESS_CLOCK.wallMs();
      return this.#withFile(() => this.#file.save(this.#choice));
    }
  }

  onTransportEvent(event: TransportEvent): void {
    if (event.kind !== "peer-lost" || event.peerId !== this.home || this.#isStopped) return;
    const wasReplaced = event.reason === "superseded";
    this.#lastFailure = `the connection to its home has ended (${event.reason})`;
    log("info", this.#parts.name, () => `this leaf has lost its home (${event.reason})`);
    this.#replacements = wasReplaced ? this.#replacements + 1 : 0;
    if (this.#replacements >= SUSPICIOUS_REPLACEMENTS) {
      const why = `the home of ${this.#parts.name} keeps replacing its connection; another machine may run a copy of its disk`;
      this.#parts.problems.raise(NODE_PROBLEMS["leaf-displaced"], "", new MeshError("MESH_E_DUPLICATE_IDENTITY", why));
    }
    this.#lost(event.peerId, wasReplaced);
  }

  #lost(id: string, wasReplaced: boolean): void {
    if (id !== this.home) return;
    this.#releaseHome();
    this.#choice.lostHome(performance.now(), wasReplaced);
    this.#changed();
  }

  #onVerdict(id: string, verdict: UplinkVerdict): void {
    const { transport, options } = this.#parts;
    if (verdict === "silent") transport.disconnect(id, CloseCode.probeTimeout);
    else if (verdict === "doubtful") this.#knock(id);
    else if (verdict === "forgetful-nat")
      this.#warnOfCost(
        NODE_PROBLEMS["forgetful-nat"],
        `its NAT forgets the port within ${options.keepAliveMs / 1_000} s, which also delays calls; lower keepAliveMs (--keep-alive)`,
      );
    else if (id === this.home) this.visitAgain();
  }

  /** The silent peer answers a knock if it has restarted. Other keepers answer if only that peer has failed. */
  #knock(silentId: string): void {
    const others = this.#choice.ids.filter((id) => id !== silentId && this.#choice.isListed(id));
    const ids = [silentId, ...sample(others, KNOCKED_KEEPERS, Math.random)];
    const nodes = ids.map((id) => this.#choice.recordOf(id) ?? { id, addresses: [] });
    this.#uplink.knock(silentId, nodes);
  }

  #warnOfCost(kind: ProblemKind, why: string): void {
    this.#parts.problems.raise(kind, "", new MeshError("MESH_E_COSTLY_UPLINK", `${this.#parts.name}: ${why}`));
  }

  /**
   * Runs `work`, which accesses the leaf's stored list of keepers (`homes.json`). An error only causes a warning,
   * because a leaf must keep running on a full or damaged disk. A failed write is retried after the next answer from a
   * home.
   */
  #withFile(work: () => void): void {
    try {
      work();
      this.#parts.problems.clear(NODE_PROBLEMS["file-not-written"], "homes.json");
    } catch (error) {
      this.#parts.problems.raise(
        NODE_PROBLEMS["file-not-written"],
        "homes.json",
        new MeshError("MESH_E_DATA_DIR", `the leaf goes on without its stored list of keepers: ${textOf(error)}`),
      );
    }
  }

  /** Explains why the leaf has no home. */
  get trouble(): string {
    return this.#lastFailure ?? "no member has answered yet";
  }

  stats(): LeafStats {
    if (this.home !== undefined && this.#uplink.isSilent(this.home))
      return { trouble: "its home does not answer, and the uplink seems to be down", ...this.#uplink.traffic() };
    const home = this.home === undefined ? undefined : this.members.byId(this.home);
    const path = home && this.#parts.transport.peer(home.id)?.path;
    const where = home ? { home: home.name, isRelayed: path?.kind === "relay" } : { trouble: this.trouble };
    return { ...where, ...this.#uplink.traffic() };
  }

  sizes(): Record<string, number> {
    return { leafCandidates: this.#choice.ids.length };
  }

  stop(): void {
    this.#isStopped = true;
    this.#wake();
    this.#uplink.stop();
    this.#disk.stop();
    this.#problems.stop();
    this.dialer.stop();
    this.members.stop();
  }
}
