/** Tests that a real mesh tells its internal topics from ordinary topics with similar names. */
import { expect, onTestFinished, test, vi } from "vitest";
import { Shop } from "../kit/shop.js";
import { HANG_LIMIT_MS } from "../kit/wait.mjs";

const ORDINARY = ["web.sessions", "web.retained", "web.progress", "payments.failed", "sales.payment.failed"];
const INTERNAL = {
  "devices.sessions": "sessions",
  "devices.retained": "retained",
  "sales.fraud.failed": "dead-letters",
};

test("a topic is internal only if a hub or a group uses it", async () => {
  // The worker warns of the job that fails on purpose.
  vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const shop = new Shop();
  onTestFinished(() => shop.close());
  await shop.open("*");
  const till = await shop.node("till");
  for (const topic of ["sales", ...ORDINARY]) await till.append(topic, "1", { key: "ada", copies: 1 });
  await till.work("sales", { group: "fraud", retries: 0 }, () => Promise.reject(new Error("no price")));
  const { call } = await shop.console("office");
  const kinds = async () => {
    const { topics } = await call("GET /api/topics");
    return Object.fromEntries(topics.map(({ topic, kind }: Record<string, string>) => [topic, kind]));
  };
  await expect
    .poll(kinds, { timeout: HANG_LIMIT_MS, interval: 200 })
    .toMatchObject({ ...Object.fromEntries(ORDINARY.map((topic) => [topic, "ordinary"])), ...INTERNAL });
  const listed: { topic: string; keepers: string[] }[] = JSON.parse(await shop.command("topics", "--json"));
  for (const name of ORDINARY) expect(listed.find(({ topic }) => topic === name)?.keepers, name).toHaveLength(1);
});
