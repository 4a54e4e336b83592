import { expect, test } from "vitest";
import { compacted, indented } from "./indented-json.js";

test.each(['{"id":12345678901234567890,"price":3.20,"id":1e400}', '["a  b\\" , c\\\\",{},[[]]]', '" "', "-0"])(
  "indenting and compacting %s changes nothing",
  (json) => expect(compacted(indented(json))).toBe(json),
);
