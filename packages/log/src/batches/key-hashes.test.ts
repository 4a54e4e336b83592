import { encodeEvent, likelyKeyOf } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { hashKeyOfEvent, hashOfFilter } from "./key-hashes.js";

test("the bytes of an event give the hashes of its key, also if the event is damaged and has neighbours", () => {
  const random = new Random(1);
  for (let round = 0; round < 1_000; round++) {
    const characters = random.pick(["ab/", "ab/", "aé/"]);
    const key = `k${Array.from({ length: random.int(random.pick([9, 140])) }, () => random.pick([...characters])).join("")}`;
    const body = random.chance(0.9) ? Buffer.alloc(random.pick([0, 5, 200, 20_000]), 0x12) : undefined;
    const whole = Buffer.from(encodeEvent({ body, key: random.chance(0.9) ? key : undefined, expiresAtMs: 5 }));
    if (random.chance(0.2)) whole[random.int(Math.min(14, whole.length))] = random.int(256);
    const end = random.chance(0.2) ? Math.max(0, whole.length - random.int(12)) : whole.length;
    const found = likelyKeyOf(whole.subarray(0, end));
    // No filter names a key with a wildcard.
    if (/[+#]/.test(found ?? "")) continue;
    const beginnings = new Set<number>();
    const hash = hashKeyOfEvent(Buffer.concat([Buffer.alloc(3), whole]), 3, 3 + end, beginnings);
    const levels = found?.split("/").slice(0, -1).slice(0, 4) ?? [];
    const prefixes = levels.map((_, at) => hashOfFilter(`${levels.slice(0, at + 1).join("/")}/#`));
    expect([hash, ...beginnings]).toEqual([hashOfFilter(found), ...prefixes]);
  }
});
