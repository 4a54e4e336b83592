import { Random } from "@meshwork/protocol/testing";
import { describe, expect, it } from "vitest";
import { ErrorCode } from "../wire/error-codes.js";
import type { ResponseOf } from "../wire/messages.js";
import { Group, INITIAL_DELAY_MS, type Joiner } from "./group.js";

const [SESSION_MS, REBALANCE_MS] = [10_000, 60_000];
const offer = (...names: string[]) => names.map((name) => ({ name, metadata: Buffer.from(name) }));
const who = (memberId: string, groupInstanceId: string | null = null) => ({ memberId, groupInstanceId });

/** Drives a group. Each request returns a list that receives its answers. */
class Driver {
  readonly group = new Group(0);
  nowMs = 0;
  held = 0;

  join(newId: string, more: Partial<Joiner> = {}) {
    const answers: ResponseOf<"JoinGroup">[] = [];
    const client = { user: "", clientId: "c", address: "", protocolType: "consumer", topics: ["sales"] };
    const times = { sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs: REBALANCE_MS };
    const release = () => void this.held--;
    this.held++;
    const abilities = { needsKnownId: false, canSkipAssignment: false };
    const joiner = { ...who(""), newId, ...abilities, ...client, ...times, protocols: offer("range"), release };
    this.group.join({ ...joiner, ...more }, this.nowMs, (answer) => answers.push(answer));
    return answers;
  }

  sync(memberId: string, ...assigned: string[]) {
    const answers: ResponseOf<"SyncGroup">[] = [];
    const assignments = assigned.map((id) => ({ memberId: id, assignment: Buffer.from(`for ${id}`) }));
    const request = { ...who(memberId), generationId: this.group.generation, protocolType: null, protocolName: null };
    this.group.sync({ ...request, assignments }, this.nowMs, (answer) => answers.push(answer));
    return answers;
  }

  beat = (id: string, instance?: string) => this.group.heartbeat(who(id, instance), this.group.generation, this.nowMs);

  /** Lets time pass, while the named members send heartbeats. */
  pass(ms: number, ...beating: string[]): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; ) {
      for (const id of beating) this.beat(id);
      this.nowMs = Math.min(endMs, this.nowMs + 3_000, this.group.deadlineMs);
      this.group.tick(this.nowMs);
    }
  }

  get ids(): string[] {
    return this.group
      .describe()
      .members.map(({ memberId }) => memberId)
      .sort();
  }
}

/** Returns a stable group of the leader `a` and the follower `b`. */
function stable(areStatic = false): Driver {
  const driver = new Driver();
  for (const id of ["a", "b"]) driver.join(id, { groupInstanceId: areStatic ? id.toUpperCase() : null });
  driver.pass(INITIAL_DELAY_MS);
  driver.sync("a", "a", "b");
  driver.sync("b");
  return driver;
}

describe("a group", () => {
  it("gathers members that start together, lets them vote, and passes the leader's assignment on", () => {
    const d = new Driver();
    const a = d.join("a", { protocols: offer("range", "sticky") });
    d.pass(INITIAL_DELAY_MS - 1);
    const b = d.join("b", { protocols: offer("own", "sticky", "range") });
    d.join("c", { protocols: offer("sticky", "range") });
    expect(d.join("x", { protocols: offer("own") })).toMatchObject([{ errorCode: 23 }]);
    expect(d.join("y", { protocolType: "connect" })).toMatchObject([{ errorCode: 23 }]);
    d.pass(INITIAL_DELAY_MS - 1);
    expect(a).toEqual([]);
    d.pass(1);
    expect(a).toMatchObject([{ generationId: 1, protocolName: "sticky", leader: "a", members: { length: 3 } }]);
    expect(b).toMatchObject([{ leader: "a", members: [] }]);
    const waiting = d.sync("b", "b");
    expect([waiting, d.group.checkCommit(who("b"), 1, d.nowMs)]).toEqual([[], ErrorCode.REBALANCE_IN_PROGRESS]);
    d.sync("a", "a", "b");
    expect([waiting, d.sync("c")].map(([answer]) => String(answer!.assignment))).toEqual(["for b", ""]);
  });

  it("gives a new client its id first, and forgets an id that is not used", () => {
    const d = new Driver();
    expect(d.join("a", { needsKnownId: true })).toEqual([{ errorCode: ErrorCode.MEMBER_ID_REQUIRED, memberId: "a" }]);
    d.join("ghost", { needsKnownId: true });
    const a = d.join("", { memberId: "a" });
    d.pass(SESSION_MS);
    expect(a).toMatchObject([{ members: [{ memberId: "a" }] }]);
    expect(d.join("", { memberId: "ghost" })).toMatchObject([{ errorCode: ErrorCode.UNKNOWN_MEMBER_ID }]);
  });

  it("removes a member that is silent, does not join again, or does not sync", () => {
    const silent = stable();
    silent.pass(SESSION_MS, "a");
    expect([silent.beat("a"), silent.beat("b")]).toEqual([
      ErrorCode.REBALANCE_IN_PROGRESS,
      ErrorCode.UNKNOWN_MEMBER_ID,
    ]);
    const d = stable();
    const a = d.join("", { memberId: "a" });
    d.pass(REBALANCE_MS - 1, "b");
    expect(a).toEqual([]);
    d.pass(1);
    expect(a).toMatchObject([{ generationId: 2, members: [{ memberId: "a" }] }]);
    d.pass(REBALANCE_MS, "a");
    expect([d.group.state, d.held]).toEqual(["Empty", 0]);
  });

  it("rebalances when a follower has given partitions up, but not when it repeats itself", () => {
    const d = stable();
    expect(d.join("", { memberId: "b" })).toMatchObject([{ generationId: 1 }]);
    expect(d.group.state).toBe("Stable");
    const b = d.join("", { memberId: "b", protocols: [{ name: "range", metadata: Buffer.from("owns less") }] });
    const commit = (id: string, generation: number) => d.group.checkCommit(who(id), generation, d.nowMs);
    expect([commit("a", 1), commit("a", 0), commit("", -1)]).toEqual([0, ErrorCode.ILLEGAL_GENERATION, 25]);
    d.join("", { memberId: "a" });
    expect(b).toMatchObject([{ generationId: 2, leader: "a" }]);
  });

  it("gives a restarted static member its partitions back, and fences its former self", () => {
    const d = stable(true);
    expect(d.join("a2", { groupInstanceId: "A" })).toMatchObject([{ generationId: 1, leader: "a", members: [] }]);
    expect(String(d.sync("a2")[0]!.assignment)).toBe("for a");
    expect([d.beat("a", "A"), d.beat("b", "B")]).toEqual([ErrorCode.FENCED_INSTANCE_ID, 0]);
    const changed = d.join("a3", { groupInstanceId: "A", topics: ["prices"] });
    d.pass(REBALANCE_MS, "b");
    expect([changed[0]!.leader, d.ids]).toEqual(["a3", ["a3", "b"]]);
    expect([d.group.leave(who("", "B"), d.nowMs), d.ids]).toEqual([0, ["a3"]]);
  });

  it("tells a restarted static leader that it still leads, if the leader can skip the assignment", () => {
    const d = stable(true);
    const restart = (id: string, groupInstanceId: string) => d.join(id, { groupInstanceId, canSkipAssignment: true });
    expect(restart("a2", "A")).toMatchObject([{ leader: "a2", skipAssignment: true, members: { length: 2 } }]);
    expect(restart("b2", "B")).toMatchObject([{ leader: "a2", skipAssignment: false, members: [] }]);
    expect([String(d.sync("a2")[0]!.assignment), d.group.generation]).toEqual(["for a", 1]);
  });

  it("answers each request once and releases each member, whatever its clients do", () => {
    for (let seed = 1; seed <= 10; seed++) {
      const [random, d] = [new Random(seed), new Driver()];
      const pick = <T>(items: readonly T[]) => items[random.int(items.length)]!;
      const requests: unknown[][] = [];
      for (let step = 0; step < 150; step++) {
        const { memberId, groupInstanceId } = pick([...d.group.describe().members, who(`m${step - 1}`), who("", "A")]);
        const protocols = pick([offer("range"), offer("sticky", "range"), offer("sticky")]);
        pick([
          () =>
            requests.push(
              d.join(`m${step}`, { ...who("", pick([null, "A", "B"])), protocols, needsKnownId: random.chance(0.5) }),
            ),
          () => requests.push(d.join(`m${step}`, { memberId, groupInstanceId, protocols })),
          () => requests.push(d.sync(memberId)),
          () => random.chance(0.3) && d.group.leave(who(memberId, groupInstanceId), d.nowMs),
          () => d.pass(pick([100, 600, 6_000, REBALANCE_MS]), ...d.ids.filter(() => random.chance(0.8))),
        ])();
      }
      expect(d.held).toBe(d.group.joiners.length);
      d.pass(3 * REBALANCE_MS);
      expect([d.group.isVacant, d.held, requests.filter(({ length }) => length !== 1)]).toEqual([true, 0, []]);
    }
  });
});
