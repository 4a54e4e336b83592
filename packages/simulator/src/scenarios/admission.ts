/**
 * Simulates closed meshes under random faults. An authority keeps changing its charter. Meanwhile the network is
 * partitioned, nodes restart or stay offline for a long time, and nodes without a pass try to join. Some hosts belong
 * to another authority's mesh of the same name. Clocks are up to ten years apart.
 *
 * `AdmissionJudge` checks the invariants throughout the run. Within a minute after the last fault, all members must
 * have the newest charter. Their directories must then list exactly the nodes that this charter admits.
 */
import type { Issuer } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { HEAL_MS, JOIN_MS, stepUntil } from "../core/times.js";
import { QUIC } from "../net/profile.js";
import { Cluster } from "../node/cluster.js";
import type { StoredMembership } from "../node/cluster-options.js";
import type { SimNode } from "../node/sim-node.js";
import { isNamed, SimAuthority } from "./admission-authority.js";
import { AdmissionJudge } from "./admission-judge.js";

const MESH = "closed";
const TEN_YEARS_MS = 10 * 365 * 86_400_000;
const STEPS = 15;

export interface AdmissionOptions {
  readonly seed: number;
  /** Breaks something on purpose before the faults begin, to test that the checks notice it. */
  readonly spoil?: (cluster: Cluster) => void;
}

export function runAdmission(options: AdmissionOptions) {
  return new Scenario(options).run();
}

const ACTIONS = {
  revoke: 3,
  readmit: 1,
  "add issuer": 2,
  "remove issuer": 1,
  mode: 2,
  "copied file": 1,
  invite: 3,
  restart: 3,
  "long absence": 2,
  stranger: 3,
  split: 3,
} as const;

class Scenario {
  readonly #random: Random;
  readonly #cluster: Cluster;
  readonly #authority: SimAuthority;
  readonly #other: SimAuthority;
  readonly #judge: AdmissionJudge;
  readonly #spoil: (cluster: Cluster) => void;
  readonly #stored: StoredMembership[] = [];
  /** Hosts that hold a pass of the authority. */
  readonly #members: number[] = [];
  /**
   * The hosts that do not belong to the mesh. They have no pass, or belong to another authority's mesh of the same
   * name.
   */
  readonly #strangers: number[] = [];

  constructor({ seed, spoil }: AdmissionOptions) {
    this.#random = new Random(seed, "admission");
    this.#spoil = spoil ?? (() => {});
    this.#cluster = new Cluster({
      seed,
      profile: { ...QUIC, latencyMaxMs: this.#random.pick([10, 50, 150]), loss: this.#random.pick([0, 0, 0.05]) },
      membership: { mesh: MESH },
      admission: (index) => this.#stored[index]!,
    });
    const { crypto } = this.#cluster;
    const admission = this.#random.pick(["closed", "closed", "open", "ask"] as const);
    this.#authority = new SimAuthority(MESH, crypto.keyPair(this.#random), { admission });
    this.#other = new SimAuthority(MESH, crypto.keyPair(this.#random), { admission: "open" });
    this.#judge = new AdmissionJudge(this.#cluster, [this.#authority, this.#other]);
  }

  run() {
    const { world } = this.#cluster;
    let recoveredAfterMs: number | undefined;
    const violations = this.#judge.violations;
    try {
      this.#boot();
      for (let step = 0; step < STEPS; step++) {
        this.#act(this.#random.weighted(ACTIONS));
        world.runFor(this.#random.pick([100, 1_000, 10_000, 30_000]) * this.#random.next());
      }
      recoveredAfterMs = this.#recover();
    } catch (error) {
      violations.push(`${(world.nowMs / 1_000).toFixed(1)} s: ${(error as Error).stack ?? String(error)}`);
    }
    return {
      members: this.#members.length,
      charters: this.#authority.charters.length,
      refusals: this.#judge.refusals,
      violations,
      longestListedMs: this.#judge.longestListedMs,
      /** The time from the end of the last fault until all directories and charters were right. */
      recoveredAfterMs,
      virtualMs: world.nowMs,
      trace: world.trace.digest(),
    };
  }

  #boot(): void {
    const random = this.#random;
    const size = 4 + random.int(5);
    for (let count = 0; count < size; count++) {
      const index = this.#addMember(this.#authority);
      this.#cluster.boot(index, count === 0 ? [] : [this.#members[0]!]);
      this.#cluster.world.runFor(random.between(0, 500));
    }
    const copied = this.#stored[random.pick(this.#members)]!.pass;
    const { root } = this.#authority;
    this.#addStranger({ root: undefined, pass: undefined, charter: undefined });
    this.#addStranger({ root, pass: undefined, charter: undefined });
    this.#addStranger({ root, pass: copied, charter: undefined });
    this.#authority.shownBy.add(this.#cluster.idOf(this.#strangers.at(-1)!));
    for (let count = 0; count < 2; count++) {
      const index = this.#addMember(this.#other);
      this.#strangers.push(index);
    }
    for (const index of this.#strangers)
      this.#cluster.boot(
        index,
        [random.pick(this.#members), this.#strangers.at(-1)!].filter((peer) => peer !== index),
      );
    this.#cluster.world.runFor(JOIN_MS);
    this.#spoil(this.#cluster);
  }

  #addMember(authority: SimAuthority, issuer?: SimNode): number {
    const index = this.#addHost();
    const id = this.#cluster.idOf(index);
    const issuedAtS = Math.round((issuer?.host.now() ?? this.#cluster.world.nowMs) / 1_000);
    const pass = authority.issue(id, issuedAtS, issuer && this.#cluster.keysOf(issuer.index));
    const charter = issuer?.gate?.admission.charter ?? authority.charters[0];
    const { root } = authority;
    this.#stored[index] = { root, pass, charter: this.#random.chance(0.5) ? charter?.bytes : undefined };
    if (authority === this.#authority) this.#members.push(index);
    return index;
  }

  #addStranger(stored: StoredMembership): void {
    const index = this.#addHost();
    this.#stored[index] = stored;
    this.#strangers.push(index);
  }

  #addHost(): number {
    const index = this.#cluster.addHosts(1);
    this.#cluster.world.hosts[index]!.clockOffsetMs = this.#random.next() * TEN_YEARS_MS;
    return index;
  }

  #act(action: keyof typeof ACTIONS): void {
    const random = this.#random;
    const cluster = this.#cluster;
    const { newest } = this.#authority;
    const { issuers, revoked } = newest;
    const running = this.#admitted();
    const one = random.pick(running);
    switch (action) {
      case "revoke":
        if (running.length > 4)
          this.#publish({ revoked: [...revoked, one.id.slice(0, 32)], issuers: without(issuers, one.id) });
        break;
      case "readmit":
        if (revoked.length > 0) this.#publish({ revoked: revoked.slice(1) });
        break;
      case "add issuer":
        if (issuers.length < 3) this.#publish({ issuers: [...without(issuers, one.id), { id: one.id, types: [] }] });
        break;
      case "remove issuer":
        if (issuers.length > 0) this.#publish({ issuers: issuers.slice(1) });
        break;
      case "mode":
        this.#publish({ admission: random.pick(["closed", "closed", "open", "ask"]) });
        break;
      case "copied file": {
        const base = this.#authority.charters.at(-2);
        if (base !== undefined) this.#hand(this.#authority.sign({ revoked: [...base.revoked] }, base).bytes);
        break;
      }
      case "invite": {
        const issuer = running.find(({ id }) => issuers.some((known) => known.id === id));
        if (this.#members.length < 12) cluster.boot(this.#addMember(this.#authority, issuer), [(issuer ?? one).index]);
        break;
      }
      case "restart":
        cluster.restart(one.index, this.#contacts(one.index));
        break;
      case "long absence":
        if (running.length < 4) break;
        cluster.kill(one.index);
        cluster.world.after(random.between(60_000, 600_000), () => this.#return(one.index));
        break;
      case "stranger": {
        const stranger = random.pick(this.#strangers);
        cluster.restart(stranger, this.#contacts(stranger));
        break;
      }
      case "split":
        this.#split();
        break;
    }
  }

  /** Publishes a changed charter. In about half of the cases, a network split begins at about the same time. */
  #publish(change: Parameters<SimAuthority["sign"]>[0]): void {
    const random = this.#random;
    const { world } = this.#cluster;
    if (random.chance(0.25)) this.#split();
    this.#hand(this.#authority.sign(change).bytes);
    if (random.chance(0.25)) world.after(random.between(0, 300), () => this.#split());
  }

  /** Hands the charter to one running, admitted node, as an operator would. */
  #hand(charter: Uint8Array): void {
    this.#random.pick(this.#admitted()).gate!.learn(charter);
  }

  #split(): void {
    const { world, network } = this.#cluster;
    const sides = new Map<number, number>();
    const share = this.#random.between(0.2, 0.8);
    network.paths.partition((host) => {
      const side = sides.get(host) ?? (this.#random.chance(share) ? 0 : 1);
      sides.set(host, side);
      return side;
    });
    const forMs = this.#random.pick([2_000, 20_000, 300_000]) * this.#random.next();
    world.after(forMs, () => network.paths.endPartition());
  }

  #return(index: number): void {
    if (this.#cluster.nodes[index] === undefined) this.#cluster.boot(index, this.#contacts(index));
  }

  /** Running members that the newest charter admits. */
  #admitted(): SimNode[] {
    const { newest } = this.#authority;
    return this.#members
      .map((index) => this.#cluster.nodes[index])
      .filter((node) => node !== undefined && this.#authority.holdsValidPass(node.id, newest)) as SimNode[];
  }

  #contacts(except: number): number[] {
    const others = this.#admitted().filter(({ index }) => index !== except);
    return this.#random.sample(others, 3).map(({ index }) => index);
  }

  #recover(): number | undefined {
    const { world, network } = this.#cluster;
    network.paths.healAll();
    for (const index of this.#members) this.#return(index);
    // Restart the hosts that have no pass for this mesh, and give them current members as seeds. All of their old seeds
    // may have been revoked by now.
    for (const index of this.#strangers) this.#cluster.restart(index, this.#contacts(index));
    let wrong: string[] = [];
    const isRight = () => {
      wrong = this.#differences();
      return wrong.length === 0;
    };
    const recoveredAfterMs = stepUntil(world, isRight, { limitMs: HEAL_MS });
    this.#judge.violations.push(...wrong.slice(0, 5).map((what) => `a minute after the last fault: ${what}`));
    return recoveredAfterMs;
  }

  #differences(): string[] {
    const { newest } = this.#authority;
    const admitted = this.#admitted();
    const isOpen = newest.admission !== "closed";
    const guests = isOpen
      ? this.#cluster.running().filter(({ id }) => !this.#other.shownBy.has(id) && !isNamed(newest.revoked, id))
      : [];
    const expected = new Set([...admitted, ...guests].map(({ id }) => id));
    return admitted.flatMap(({ index, gate, membership }) => {
      const { serial, charter } = gate!.admission;
      if (charter === undefined || Buffer.compare(charter.bytes, newest.bytes) !== 0)
        return [`invariant 4: ${index} has charter ${serial} instead of ${newest.serial}`];
      const listed = new Set(membership!.directory.entries().map(({ id }) => id));
      const missing = [...expected].filter((id) => !listed.has(id)).map((id) => this.#cluster.indexOf(id));
      const surplus = [...listed].filter((id) => !expected.has(id)).map((id) => this.#cluster.indexOf(id));
      if (missing.length + surplus.length === 0) return [];
      return [`invariant 2: ${index} does not list ${missing.join(", ")}, but ${surplus.join(", ")}`];
    });
  }
}

function without(issuers: readonly Issuer[], id: string): Issuer[] {
  return issuers.filter((issuer) => issuer.id !== id);
}
