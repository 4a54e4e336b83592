import { expect, test } from "vitest";
import { editDistance, nearestWord } from "./edit-distance.js";

test.each([
  ["", "", 0],
  ["seeds", "seeds", 0],
  ["seed", "seeds", 1],
  ["sedes", "seeds", 2],
  ["kitten", "sitting", 3],
  ["abc", "xyzxyz", 4],
])("from %j to %j it takes %i edits, with a limit of 3", (a, b, distance) => {
  expect(editDistance(a, b, 3)).toBe(distance);
  expect(editDistance(b, a, 3)).toBe(distance);
});

test.each([
  ["dataDirectory", undefined],
  ["datadir", "dataDir"],
  ["seed", "seeds"],
  ["colour", undefined],
  ["", undefined],
])("%j probably means %j", (misspelt, meant) => {
  expect(nearestWord(["mesh", "type", "seeds", "dataDir"], misspelt)).toBe(meant);
});
