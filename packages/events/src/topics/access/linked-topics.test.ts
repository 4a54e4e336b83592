import { MeshError, type MeshErrorCode } from "@meshwork/base";
import { VirtualClock } from "@meshwork/log/testing";
import { expect, test } from "vitest";
import type { EventsHost } from "../../host.js";
import { LinkedTopics } from "./linked-topics.js";

test("a name means an offered topic even while its keepers are away, but never at an earlier version", async () => {
  const keeper = [{ id: "a".repeat(64), name: "chain.office.aaaaaa" }];
  const failed = (code: MeshErrorCode) => Promise.reject(new MeshError(code, ""));
  const ask = (own: () => Promise<typeof keeper>, theirs: () => Promise<typeof keeper>) => {
    const clock = new VirtualClock();
    const host: object = {
      clock,
      network: { open: () => failed("MESH_E_UNREACHABLE"), request: () => failed("MESH_E_UNREACHABLE") },
      members: { findKeepers: (_: string, topic: string) => (topic === "toys" ? own() : theirs()) },
      report: () => {},
    };
    const linked = new LinkedTopics({
      host: host as EventsHost,
      realms: { offeredKeyOf: () => "chain/@chain/toys" },
      folders: { has: async () => false },
    });
    const meaning = linked.keyToRead("chain/toys", new AbortController().signal, 10);
    return clock.runUntil(meaning, 60_000).catch(({ code }) => code);
  };
  const [away, old] = [() => failed("MESH_E_NO_CANDIDATE"), () => failed("MESH_E_UNREACHABLE")];
  const found = async () => keeper;
  expect(await ask(found, away)).toBe("chain/@chain/toys");
  expect(await ask(found, old)).toBe("chain/toys");
  expect(await ask(away, old)).toBe("chain/toys");
  expect(await ask(old, old)).toBe("MESH_E_UNREACHABLE");
});

test("appends to a linked mesh keep their order, however long the disk takes for each check", async () => {
  const clock = new VirtualClock();
  const delaysMs = [20, 10];
  const linked = new LinkedTopics({
    host: { clock } as object as EventsHost,
    realms: { offeredKeyOf: () => "chain/@chain/toys" },
    folders: { has: () => new Promise((resolve) => clock.after(delaysMs.shift()!, () => resolve(true))) },
  });
  const order: number[] = [];
  const appends = [1, 2].map((n) => linked.checkWritable("chain/toys")!.then(() => order.push(n)));
  await clock.runUntil(Promise.all(appends), 1_000);
  expect(order).toEqual([1, 2]);
});

test("a node that has appended under a name gets the refusal of a mesh that offers nothing for that name", async () => {
  const refusal = new MeshError("MESH_E_NOT_ADMITTED", "mesh link shop --offer topic:toys");
  const refusalIf = (own: MeshError) => {
    const findKeepers = (_: string, topic: string) => Promise.reject(topic === "toys" ? own : refusal);
    return new LinkedTopics({
      host: { members: { findKeepers } } as object as EventsHost,
      realms: { offeredKeyOf: () => "chain/@chain/toys" },
      folders: { has: async () => true },
    }).refusalOf("chain/toys");
  };
  expect(await refusalIf(new MeshError("MESH_E_NOT_ADMITTED", ""))).toBe(refusal);
  expect(await refusalIf(new MeshError("MESH_E_NO_CANDIDATE", ""))).toBeUndefined();
});
