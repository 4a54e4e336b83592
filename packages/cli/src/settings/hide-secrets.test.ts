import { expect, test } from "vitest";
import { withoutSecrets } from "./hide-secrets.js";

test.each([
  ["node mesh.js node --ticket mesh1:abc --type broker", "node mesh.js node --ticket … --type broker"],
  ["node mesh.js node --ticket=mesh1:abc", "node mesh.js node --ticket=…"],
  ["node mesh.js node --backbone backbone:abc", "node mesh.js node --backbone …"],
  ["node mesh.js members --token abc --json", "node mesh.js members --token … --json"],
  ["node mesh.js node --ticket - --ticket-file /run/ticket", "node mesh.js node --ticket - --ticket-file /run/ticket"],
  ["node mesh.js sink sales https://erp:8/hooks/abc --batch", "node mesh.js sink sales https://erp:8/… --batch"],
  ["node mesh.js sink sales HTTP://erp?token=abc", "node mesh.js sink sales HTTP://erp/…"],
  ["node mesh.js sink sales parquet:https://s3/events", "node mesh.js sink sales parquet:https://s3/events"],
])("%s is shown as %s", (given, shown) => {
  expect(withoutSecrets(given.split(" ")).join(" ")).toBe(shown);
});
