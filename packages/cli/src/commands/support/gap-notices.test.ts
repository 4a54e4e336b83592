import type { TopicEvent } from "@meshwork/node";
import { expect, test } from "vitest";
import { GapNotices } from "./gap-notices.js";

test("a gap is withdrawn only when all its events have arrived from its own writer", () => {
  const lines: string[] = [];
  const notices = new GapNotices((line) => lines.push(line));
  const add = (id: string, n: number, missed = 0) => notices.add({ from: { id } as TopicEvent["from"], n, missed });
  add("till", 1);
  add("till", 4, 2);
  add("truck", 2);
  add("till", 2);
  add("till", 5);
  expect(lines).toEqual(["2 events of till are missing here\n"]);
  add("till", 3);
  expect(lines.slice(1)).toEqual(["the 2 events of till that were missing above have all arrived\n"]);
});
