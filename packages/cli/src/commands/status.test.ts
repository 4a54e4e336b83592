import { expect, test } from "vitest";
import { healthText } from "./status.js";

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
