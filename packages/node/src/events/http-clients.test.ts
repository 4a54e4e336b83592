import { createServer, get } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { expect, onTestFinished, test } from "vitest";
import type { TopicEvent } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

test("a browser that leaves a quiet topic ends its reader", async () => {
  const nodes = new MemoryNodes();
  onTestFinished(() => nodes.close());
  const office = await nodes.start("office", { keep: ["sales"] });
  await office.append("sales", "tea");
  const ends: Promise<string>[] = [];
  const server = createServer((_, response) => {
    const lines = async function* (events: AsyncIterable<TopicEvent>) {
      for await (const { text } of events) yield text();
    };
    const served = pipeline(Readable.from(office.read("sales")), lines, response);
    ends.push(
      served.then(
        () => "ended",
        ({ code }) => code,
      ),
    );
  });
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  await new Promise<void>((resolve) => {
    const request = get({ port: (server.address() as AddressInfo).port, agent: false }, (response) => {
      response.on("error", () => {});
      response.once("data", () => {
        request.destroy();
        resolve();
      });
    });
  });
  expect(await ends[0]).toBe("MESH_E_CANCELLED");
});
