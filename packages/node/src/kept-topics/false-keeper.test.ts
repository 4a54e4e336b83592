/** A member that says it keeps a topic, confirms every event, stores none, and gives readers nothing. */
import { BatchSplitter, encodePosition, Position } from "@meshwork/log";
import { encodeTopicSeen, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { afterAll, expect, test, vi } from "vitest";
import type { StreamHandler } from "../api/stream-types.js";
import type { MeshNode } from "../api/types.js";
import { Handlers } from "../messages/handlers.js";
import { MemoryNodes } from "../testing/memory-nodes.js";
import { textsOf } from "../testing/topic-texts.js";

const nodes = new MemoryNodes();
afterAll(() => nodes.close());

async function startFalseKeeper(): Promise<MeshNode> {
  const everything = new Position();
  const seen = () => encodeTopicSeen({ position: encodePosition(everything) });
  const give: StreamHandler = async (stream) => {
    stream.write(seen());
    const splitter = new BatchSplitter();
    for await (const chunk of stream) {
      for (const { writer, incarnation, origin, first, last } of splitter.push(chunk)) {
        everything.incarnations.learn(writer, incarnation, origin);
        everything.add(writer, incarnation, first, last);
      }
      stream.write(seen());
    }
  };
  const read: StreamHandler = (stream) => void stream.end(seen());
  const lies: Record<string, unknown> = { [TOPIC_OPERATIONS.give]: give, [TOPIC_OPERATIONS.read]: read };
  const { register } = Handlers.prototype;
  const lying = vi.spyOn(Handlers.prototype, "register").mockImplementation(function (
    this: Handlers<unknown>,
    operation,
    handler,
    ...more
  ) {
    return register.call(this, operation, lies[operation] ?? handler, ...more);
  });
  const node = await nodes.start("liar", { keep: ["sales"] });
  lying.mockRestore();
  return node;
}

test("a false keeper confirms events that it does not store, but hides none from a read that ends, if another keeper has them", async () => {
  const till = await nodes.start("till");
  await startFalseKeeper();
  await till.joined({ type: "liar" });
  expect(await till.append("sales", "tea", { copies: 1 })).toBe(1);
  const office = await nodes.start("office", { keep: ["sales"] });
  await till.joined({ type: "office" });
  expect(await till.append("sales", "milk", { copies: 2 })).toBe(2);
  const reader = await nodes.start("reader");
  await Promise.all([reader.joined({ type: "liar" }), reader.joined({ type: "office" })]);
  expect(await textsOf(office, "sales")).toEqual(["tea", "milk"]);
  expect(await textsOf(reader, "sales")).toEqual(["tea", "milk"]);
});
