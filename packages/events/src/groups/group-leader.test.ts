import { peerUser, Shares } from "@meshwork/base";
import { Position } from "@meshwork/log";
import { expect, test } from "vitest";
import { GroupPosition } from "../state/group-position.js";
import { VirtualMesh } from "../testing/index.js";
import { GroupLeader } from "./group-leader.js";
import type { GroupSource, GroupState, LeaderJob } from "./source.js";

async function* nothing() {}
const fresh = () => ({
  position: new GroupPosition(),
  skipped: new Position(),
  again: new Position(),
  letters: new Position(),
  attempts: [],
});
const empty: GroupSource = {
  load: async () => ({ ...fresh(), members: [] }),
  save: async () => 0,
  read: nothing,
  readAgain: nothing,
  others: nothing,
  deadLetter: async () => "",
  storedLetters: async () => new Position(),
  fateOf: () => "unknown",
};
const lead = (mesh: VirtualMesh, source: Partial<GroupSource>, share = new Shares().own) =>
  new GroupLeader({
    clock: (mesh.machine("office").node ?? mesh.start("office")).host.clock,
    share,
    source: { ...empty, ...source },
    onFailed: (error) => expect.fail(String(error)),
  });

test("a leader removes a worker that does not come back after a restart of all nodes", () =>
  VirtualMesh.test(async (mesh) => {
    const saved: GroupState[] = [];
    const members = [{ name: "old", node: "worker" }];
    const leader = lead(mesh, {
      load: async () => ({ ...fresh(), members }),
      save: async (state) => saved.push(state),
    });
    await mesh.sleep(9_000);
    expect(saved).toEqual([]);
    await mesh.sleep(2_000);
    expect(saved.map((state) => state.members)).toEqual([[]]);
    await leader.stop();
  }));

test("groups with slow workers share a limited memory, and a new group still gets events", () =>
  VirtualMesh.test(async (mesh) => {
    const MIB = 1024 * 1024;
    const body = new Uint8Array(0);
    async function* endless(): AsyncGenerator<LeaderJob> {
      const event = { key: undefined, bytes: MIB, body, headers: [], timeMs: 0, isAgain: false };
      for (let n = 0; ; n++) yield { ...event, id: String(n), addTo: () => {}, isIn: () => false };
    }
    const shares = new Shares();
    // Give the group a worker, because a leader reads ahead only while it has workers.
    const load = async () => ({ ...fresh(), members: [{ name: "slow", node: "worker" }] });
    const begin = () => lead(mesh, { read: endless, load }, shares.open(peerUser("worker")));
    const memory = shares.pool("groupJobs");
    const leaders = Array.from({ length: 20 }, begin);
    await mesh.until(() => memory.taken >= 32 * MIB);
    const late = begin();
    await mesh.until(() => late.size === 1);
    expect(memory.taken).toBeLessThan(64 * MIB);
    await Promise.all([...leaders, late].map((leader) => leader.stop()));
    expect(memory.taken).toBe(0);
  }));
