import { expect, test } from "vitest";
import { healthText, topicLines } from "./status.js";

test.each([
  [true, "The console's page shows 2 more problems."],
  [false, "Run `mesh console` to see 2 more problems."],
])("the health line refers to a console's page only if a console runs (%s)", (hasConsole, hint) => {
  const health = {
    state: "bad",
    text: "1 node died",
    names: [],
    forMs: null,
    advice: "Start it.",
    further: 2,
  } as const;
  expect(healthText(health, hasConsole)).toBe(`1 node died. Start it. ${hint}`);
});

test("a problem that has just begun has no duration", () => {
  const health = { text: "1 node died", names: [], forMs: 0, advice: null, further: 0 };
  expect(healthText(health as never, true)).toBe("1 node died");
});

test.each([
  [[], "no keeper"],
  [["shop.office.1"], "no keeper has answered"],
])("with the silent nodes %j, a topic without figures of a keeper says: %s", (silent, text) => {
  const topics = [{ mesh: "shop", topic: "sales", events: 2, keepers: [], groups: [], waiting: [] }];
  expect(topicLines({ topics, silent } as never, () => true)[0]).toBe(`sales: 2 events, ${text}`);
});
