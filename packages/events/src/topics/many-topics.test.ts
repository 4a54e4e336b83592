/** Tests that a writer of many topics does not hold a stream open at its keeper for each of them. */
import { expect, test } from "vitest";
import { listEachOther, textsOf } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";

test("beyond 64 topics, the first push of a topic is brief, and a second push stays open", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep: ["*"] }), mesh.start("till")];
    await listEachOther(mesh, office, till);
    const streamsAfter = async (topics: readonly string[], text: string) => {
      await Promise.all(topics.map((topic) => till.append(topic, text, { copies: 1 })));
      await mesh.sleep(3_000);
      return till.network.openStreams;
    };
    const few = Array.from({ length: 64 }, (_, index) => `topic-${index}`);
    expect(await streamsAfter(few, "tea")).toBe(64);
    expect(await streamsAfter(["sales"], "tea")).toBe(64);
    expect(await streamsAfter(["sales"], "milk")).toBe(65);
    await mesh.sleep(61_000);
    expect(await streamsAfter(["sales"], "rum")).toBe(0);
    expect(await textsOf(office, "sales")).toEqual(["tea", "milk", "rum"]);
  }));
