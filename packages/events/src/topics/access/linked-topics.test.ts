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
