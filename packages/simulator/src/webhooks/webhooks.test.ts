/** Runs the sinks of a webhook under random faults. `npm run sim -- webhooks` runs more schedules. */
import { expect, test } from "vitest";
import { runWebhooks } from "./run-webhooks.js";

const SCHEDULES = process.env.MESH_TEST_FULL === "1" ? 150 : 3;

test.each(Array.from({ length: SCHEDULES }, (_, index) => index + 1))(
  "schedule %i keeps the promises",
  async (seed) => {
    expect((await runWebhooks({ seed })).failure).toBeUndefined();
  },
);
