import { peerUser, Shares } from "@meshwork/base";
import { expect, test } from "vitest";
import { GroupMemory } from "./group-memory.js";

const MIB = 1024 * 1024;

test("a group holds 32 MiB of jobs, and 256 KiB if its user is short of memory", () => {
  const share = new Shares({ memoryBytes: 16_384 * MIB }).open(peerUser("worker"));
  const memory = new GroupMemory(share);
  const hasRoomAt = (bytes) => memory.hasRoomFor({ size: 1, bytes });
  expect([32 * MIB - 1, 32 * MIB].map(hasRoomAt)).toEqual([true, false]);
  new GroupMemory(share).hasRoomFor({ size: 1, bytes: 32 * MIB });
  expect([MIB / 4 - 1, MIB / 4].map(hasRoomAt)).toEqual([true, false]);
});
