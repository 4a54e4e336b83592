import { expect, test } from "vitest";
import { showTopic } from "./topic-status.js";

test("says nothing about a topic whose keepers do not answer, except who they are", async () => {
  const entry = { id: "a".repeat(64), name: "home.hub.aaaaaa", record: { keeps: ["devices"] } };
  const node = {
    mesh: "home",
    observes: [],
    stats: () => ({}),
    directory: { entries: () => [entry] },
    request: () => Promise.reject(new Error("no answer in time")),
  };
  const [out, err] = [[], []];
  const io = { out: (text) => out.push(text), err: (text) => err.push(text), columns: 100 };
  await showTopic({ io }, node, "home", "devices", {});
  expect({ out, err }).toEqual({
    out: ["no keeper of devices has answered\n"],
    err: ["no answer from home.hub.aaaaaa\n"],
  });
});
