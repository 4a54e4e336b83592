/**
 * Chooses the keepers of time, sets the node's `MeshClock` by the judgement of their clocks, and reports differences
 * (docs/internals/time.md). Each event changes some state, and then calls `#review`.
 *
 * `Topics` owns this object, and ends it with `close`.
 */
import { MeshError } from "@meshwork/base";
import { classifyName, type DirectoryEntry, isLocalTopic, keepsTopic, SITES_TOPIC } from "@meshwork/protocol";
import type { EventsHost, PeerCall } from "../host.js";
import { decodeQuestion, encode } from "./exchange.js";
import { agrees, judge } from "./judgement.js";
import { KeeperClocks } from "./keeper-clocks.js";
import { CLOSE_MS, isPlausible } from "./mesh-clock.js";
import { RetentionClock } from "./retention-clock.js";
import { SiteClocks } from "./site-clocks.js";
import { StaleStart } from "./stale-start.js";
import { restoreTime, storeTime, type TimeFacts } from "./time-file.js";

const MAX_KEEPERS = 3;
/** A keeper names at most this many sites in problems. `mesh sites` shows all differences. */
const MAX_NAMED_SITES = 20;
/** Nothing is reported for this long after a jump, because the other machines' clocks may have been set too. */
const AFTER_JUMP_MS = 3_000;
const DAY_MS = 86_400_000;

const keepsRoster = ({ record }: DirectoryEntry): boolean => keepsTopic(record.keeps, SITES_TOPIC);

const roleOf = ({ record }: DirectoryEntry): string =>
  record.keeps?.length ? `${record.bootNonce} ${record.keeps}` : "";

/** Each hub keeps its MQTT topic and names that topic's companions. These topics do not make it a keeper of time. */
function keepsForOthers({ record: { keeps = [] } }: DirectoryEntry): boolean {
  const ofHub = keeps.flatMap((topic) => {
    const { kind, owner } = classifyName(topic);
    return owner === undefined || kind === "dead-letters" ? [] : [topic, owner];
  });
  return keeps.some((topic) => !isLocalTopic(topic) && !ofHub.includes(topic));
}

export class Clocks {
  readonly retention: RetentionClock;
  readonly staleStart: StaleStart;
  readonly #host: EventsHost;
  readonly #mayKeepRoster: (node: DirectoryEntry) => boolean;
  readonly #sites: SiteClocks;
  readonly #keepers: KeeperClocks;
  readonly #facts: TimeFacts;
  readonly #stops: (() => void)[] = [];
  #isKeeperOfTime = false;
  #isRunning = false;
  #waiting: { readonly ended: Promise<void>; readonly end: () => void } | undefined;
  #jumpedAtMs = Number.NEGATIVE_INFINITY;
  #writtenBytes = 0;
  /** Stands for the content of the file `time`, which is written only when this string changes. */
  #stored = "";

  constructor(host: EventsHost, mayKeepRoster: (node: DirectoryEntry) => boolean) {
    const stored = restoreTime(host.diskAt(""), host.time);
    this.#host = host;
    this.#mayKeepRoster = mayKeepRoster;
    this.#facts = stored ?? { provenAtMs: undefined, isFollowing: false, knowsRoster: false };
    this.staleStart = new StaleStart(host.diskAt(""), host.time);
    this.#sites = new SiteClocks(host, () => this.#facts.isFollowing);
    this.#keepers = new KeeperClocks(
      host,
      ({ mesh }) => mesh === host.self.mesh && this.#sites.isSite(host.self.id),
      (trustedMs) => {
        this.#review();
        if (trustedMs) this.retention.catchUp(trustedMs);
      },
    );
    this.retention = new RetentionClock(host, {
      isExpected: stored !== undefined,
      isProven: () => this.#facts.provenAtMs !== undefined,
      isFollowing: () => this.#facts.isFollowing,
    });
  }

  /** Whether a keeper of the roster has told this node the time before, and has yet to do so in this boot. */
  get awaitsKeeper(): boolean {
    return this.#facts.knowsRoster && !this.#host.time.isConfirmed;
  }

  get #isKeeper(): boolean {
    const own = this.#host.members.byId(this.#host.self.id);
    return own !== undefined && keepsForOthers(own);
  }

  start(): void {
    const { members, access, time } = this.#host;
    this.#isRunning = true;
    time.onJump = (jumpMs) => {
      this.#jumpedAtMs = time.sinceBootMs();
      this.#sites.shift(jumpMs);
      this.#keepers.shift(jumpMs);
      this.#review();
    };
    this.#stops.push(
      access.onRulesChange(() => this.#chooseKeepers()),
      members.onChange((change) => {
        const { kind, entry } = change;
        // Most updates only renew a member's load.
        if (kind === "updated" && roleOf(change.previous) === roleOf(entry)) return;
        if (entry === undefined || kind === "updated" || keepsForOthers(entry)) this.#chooseKeepers();
        else if (this.#sites.size > 0 && this.#sites.areFew) this.#review();
      }),
    );
    this.#chooseKeepers();
  }

  /** A leaf prefers its home. All members choose the same keepers, so that these keepers get all votes. */
  #chooseKeepers(hasTraffic = true): void {
    const { members, access, self, leaf } = this.#host;
    const lists = (this.#isKeeper ? [self.mesh] : access.meshes).map((mesh) => this.#keepersIn(mesh));
    const all = lists.find(({ length }) => length > 0) ?? [];
    const chosen = (leaf ? all : all.sort((one, other) => (one.id < other.id ? -1 : 1))).slice(0, MAX_KEEPERS);
    this.#keepers.keepers = chosen.filter(({ id }) => id !== self.id);
    this.#isKeeperOfTime = chosen.some((own) => own.id === self.id && (keepsRoster(own) || members.knows(self.mesh)));
    this.#review(hasTraffic);
  }

  /** Other keepers than those of the roster count only in a mesh without a roster. */
  #keepersIn(mesh: string): DirectoryEntry[] {
    const keeps = this.#facts.knowsRoster ? keepsRoster : keepsForOthers;
    const allowed = this.#host.members.entries(mesh).filter((node) => keeps(node) && this.#mayKeepRoster(node));
    const hasRoster = allowed.some(keepsRoster);
    return allowed.filter((node) => node.record.tellsTime && (keepsRoster(node) || !hasRoster));
  }

  /** Call this every few seconds. `writtenBytes` changes when the node stores events, and so has traffic anyway. */
  tick(writtenBytes: number): void {
    const hasTraffic = writtenBytes !== this.#writtenBytes;
    this.#writtenBytes = writtenBytes;
    this.#sites.forgetVisitors();
    this.#chooseKeepers(hasTraffic);
    this.retention.tick();
  }

  /**
   * Resolves when the time is confirmed, or when the running comparisons have ended. Returns undefined if there is
   * nothing to wait for. A failed comparison with `keeper` is repeated first.
   */
  comparedWith(keeper = ""): Promise<void> | undefined {
    if (this.#host.time.isConfirmed || !this.#isRunning) return undefined;
    this.#keepers.retry(keeper);
    this.#chooseKeepers(false);
    if (this.#host.time.isConfirmed || !this.#keepers.isComparing) return undefined;
    if (this.#waiting === undefined) {
      let end = () => {};
      const ended = new Promise<void>((resolve) => {
        end = resolve;
      });
      this.#waiting = { ended, end };
    }
    return this.#waiting.ended;
  }

  /** Handles `mesh.topic.time`. With an empty request, a keeper asks this node to compare again. */
  async serve({ from, body }: PeerCall): Promise<Uint8Array> {
    if (body.length === 0) {
      this.#keepers.outdate(from.id);
      if (this.#isRunning) this.#keepers.compareDue(false);
      return body;
    }
    if (from.guest !== undefined || !this.#isKeeper)
      throw new MeshError("MESH_E_REFUSED", "this node is not one of your keepers");
    const question = decodeQuestion(body);
    const answer = this.#sites.answer(from.id, question);
    if (this.#sites.areFew) this.#review();
    // A site with a confirmed time defends that time by itself, and reports the difference.
    const isValid = answer.isValid && (question.isConfirmed || !this.staleStart.yieldsTo(question.machineMs));
    return encode({ ...answer, isValid, trustedMs: this.retention.vouchedMs });
  }

  #review(hasTraffic = false): void {
    if (!this.#isRunning) return;
    const { time } = this.#host;
    this.#keepers.compareDue(hasTraffic);
    this.#sites.count();
    this.#judge();
    this.#store();
    this.staleStart.note(this.#facts.provenAtMs !== undefined, hasTraffic);
    if (time.isConfirmed || !this.#keepers.isComparing) this.#endWaiting();
    if (!this.#keepers.isComparing && time.sinceBootMs() - this.#jumpedAtMs >= AFTER_JUMP_MS) this.#report();
  }

  #judge(): void {
    const [{ time }, facts, { offers, isComparing }] = [this.#host, this.#facts, this.#keepers];
    const [nowMs, { correctionMs }] = [time.sinceBootMs(), time];
    facts.isFollowing &&= correctionMs !== 0;
    facts.knowsRoster ||= offers.some(({ keeper }) => keepsRoster(keeper));
    const provenAgoMs = facts.provenAtMs === undefined ? undefined : Math.max(0, nowMs - facts.provenAtMs);
    const own = {
      correctionMs,
      provenAgoMs,
      isFollowing: facts.isFollowing,
      isMachineSet: isPlausible(time.machineMs()),
    };
    const verdict = judge(own, this.#isKeeperOfTime ? [...offers, this.#sites.offer] : offers);
    if (verdict === "keep") return;
    const next = verdict === "withdraw" ? undefined : verdict;
    // A correction waits for all answers, because the first answer may come from the one keeper that is wrong.
    if (isComparing && next?.correctionMs !== 0) return;
    if (next?.isProven) facts.provenAtMs = this.#isKeeperOfTime ? nowMs : this.#keepers.answeredAtMs;
    else if (next === undefined || !agrees(next.correctionMs - correctionMs)) facts.provenAtMs = undefined;
    facts.isFollowing = Boolean(next?.correctionMs);
    const isUnproven = next !== undefined && facts.provenAtMs === undefined;
    time.set(next?.correctionMs, isUnproven && this.staleStart.doubts(next.correctionMs));
  }

  #store(): void {
    const { time, diskAt } = this.#host;
    const { provenAtMs = Number.NaN, isFollowing, knowsRoster } = this.#facts;
    const day = Math.floor(provenAtMs / DAY_MS);
    const state = `${[time.isFinal, time.correctionMs, this.#jumpedAtMs, day, isFollowing, knowsRoster]}`;
    const hasCompared = this.#sites.size + this.#keepers.offers.length > 0;
    if (state === this.#stored || !(hasCompared || time.correctionMs !== 0)) return;
    this.#stored = state;
    storeTime(diskAt(""), time, this.#facts);
  }

  /** Returns how far the clock of a present site is ahead of the mesh's time. Undefined if it is close, or unknown. */
  aheadMsOf(id: string): number | undefined {
    const { time, self } = this.#host;
    const referenceMs = time.correctionMs || (this.#sites.tally.majorityMs ?? 0);
    const siteMs = id === self.id ? 0 : this.#sites.aheadMsOf(id);
    if (siteMs === undefined || !isPlausible(time.machineMs() + referenceMs)) return undefined;
    return Math.abs(siteMs - referenceMs) > CLOSE_MS ? Math.round(siteMs - referenceMs) : undefined;
  }

  /** Says with whom this machine's clock disagrees. */
  #ownDifference(): { aheadMs: number; other: string; isCorrected: boolean } | undefined {
    const { time } = this.#host;
    const { majorityMs, supporters } = this.#sites.tally;
    const isCorrected = !agrees(time.correctionMs);
    if (majorityMs !== undefined) return { aheadMs: -majorityMs, other: "the clocks of most sites", isCorrected };
    if (isCorrected) return { aheadMs: -time.correctionMs, other: "the mesh's time", isCorrected };
    if (!isPlausible(time.machineMs()))
      for (const id of this.#sites.ids) {
        const siteMs = this.#sites.aheadMsOf(id) ?? 0;
        if (isPlausible(time.machineMs() + siteMs)) return { aheadMs: -siteMs, other: "a site's clock", isCorrected };
      }
    const valid = this.#keepers.offers.filter(({ isValid }) => isValid);
    if (valid[0] === undefined || supporters > 0 || valid.some(({ aheadMs }) => agrees(aheadMs))) return undefined;
    return { aheadMs: -valid[0].aheadMs, other: `the clock of ${valid[0].keeper.name}`, isCorrected };
  }

  #report(): void {
    const { report } = this.#host;
    const own = this.#ownDifference();
    if (own !== undefined) report({ kind: "clock-differs", ...own }, () => this.#ownDifference() !== undefined);
    const differs = (site: string) => !agrees(this.aheadMsOf(site) ?? 0);
    for (const site of [...this.#sites.ids].filter(differs).sort().slice(0, MAX_NAMED_SITES))
      report({ kind: "site-clock-differs", site, aheadMs: this.aheadMsOf(site)! }, () => differs(site));
  }

  #endWaiting(): void {
    this.#waiting?.end();
    this.#waiting = undefined;
  }

  sizes(): Record<string, number> {
    return { siteClocks: this.#sites.size, keeperClocks: this.#keepers.size };
  }

  close(): void {
    this.#isRunning = false;
    for (const stop of this.#stops) stop();
    this.#sites.close();
    this.#endWaiting();
  }
}
