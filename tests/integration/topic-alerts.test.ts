/** Tests that a console raises topic alerts about its own node, even without telemetry. */
import { startConsole } from "@meshwork/console";
import { TOPIC_OPERATIONS } from "@meshwork/protocol";
import { startNode } from "meshwork";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";

test("the first answer of a console names the failed event of its own keeper", async () => {
  const dataDir = temporaryDirectory();
  const node = await startNode({ mesh: "shop", type: "office", dataDir, keep: ["sales"], sharedProcess: true });
  onTestFinished(() => node.close());
  await node.work("sales", { group: "fraud", retries: 0 }, () => Promise.reject(new Error("unknown card")));
  await node.append("sales", "tea");
  for await (const _ of node.read("sales.fraud.failed")) break;
  const token = "a token that is long enough".replaceAll(" ", "-");
  const firstAnswer = async () => {
    const running = await startConsole({ node, port: 0, token });
    const answer = await fetch(`${running.url}/api/cluster`, { headers: { authorization: `Bearer ${token}` } });
    const { health } = await answer.json();
    await running.close();
    return health.text;
  };
  // Poll, because the group's count of failed events rises only a moment after the failed event is stored.
  await expect.poll(firstAnswer, { timeout: 30_000 }).toBe("1 event of sales has failed in the group fraud");
});

test("a keeper counts the events that a live named reader has not taken", async () => {
  const dataDir = temporaryDirectory();
  const node = await startNode({ mesh: "shop", type: "office", dataDir, keep: ["sales"], sharedProcess: true });
  onTestFinished(() => node.close());
  await node.appendAll("sales", Array(50).fill("tea"));
  const events = node.read("sales", { reader: "billing" })[Symbol.asyncIterator]();
  for (let count = 0; count < 3; count++) await events.next();
  const [sales] = (await node.request(node.id, TOPIC_OPERATIONS.figures, "")).json<{ readers: object[] }[]>();
  expect(sales!.readers).toMatchObject([{ behind: 48, isConstant: true }]);
  await events.return?.();
});
