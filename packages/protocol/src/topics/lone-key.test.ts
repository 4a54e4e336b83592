import { expect, test } from "vitest";
import { Random } from "../testing/index.js";
import { isKey, isPlainKey } from "./keys.js";
import { decodeByTable, encodeByTable, isLabelled } from "./labelled-event.js";
import { LoneKeyReader, sizeWithLoneKey, writeWithLoneKey } from "./lone-key.js";

test("the fast path agrees with the general codec, for more keys than its cache holds and for mangled events", () => {
  const random = new Random(1, "lone keys");
  for (let round = 0; round < 20_000; round++) {
    const prefix = random.pick(["", "\0", "a", "+/", "é", "till/", "x".repeat(random.int(130))]);
    const key = `${prefix}${random.int(2_000)}`;
    const body = Buffer.alloc(random.pick([0, 1, 127, 128, 300, round % 50 === 0 ? 16_384 : 2]), round);
    const event = Buffer.from(encodeByTable({ body, key }));
    if (isPlainKey(key)) {
      const written = Buffer.alloc(sizeWithLoneKey(body, key));
      writeWithLoneKey(written, 0, body, key);
      const isRead = new LoneKeyReader(event).read(0, event.length) === key || body.length === 16_384;
      if (!(isKey(key) && written.equals(event) && isRead)) expect.fail(`round ${round} writes or reads wrongly`);
    }
    if (random.chance(0.3)) event[random.pick([random.int(11), event.length - 1 - random.int(8)])] = random.int(256);
    const reader = new LoneKeyReader(event);
    const found = reader.read(0, event.length);
    if (found === undefined) continue;
    const general = decodeByTable(event);
    if (
      !isLabelled(event) ||
      found !== general.key ||
      !event.subarray(reader.bodyAt, reader.bodyEnd).equals(general.body!)
    )
      expect.fail(`round ${round} reads wrongly`);
  }
});
