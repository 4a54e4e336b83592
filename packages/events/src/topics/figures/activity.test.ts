/** Tests that keepers remember the readers and writers of a topic. */
import {
  encodeTopicActivityRequest,
  TOPIC_OPERATIONS,
  type TopicActivity,
  type TopicFigures,
} from "@meshwork/protocol";
import { expect, test } from "vitest";
import { backUp, eventually, listEachOther, restore } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";

const EMPTY = new Uint8Array(0);

/**
 * Starts a keeper, a writer and a reader. The returned helpers use the writer's node to request the keeper's statistics
 * about `sales`.
 */
async function startShop(mesh: VirtualMesh) {
  const [office, till, page] = [mesh.start("office", { keep: ["sales"] }), mesh.start("till"), mesh.start("page")];
  await listEachOther(mesh, office, till, page);
  const figures = async () => {
    const reply = await till.request(office.id, TOPIC_OPERATIONS.figures, EMPTY);
    return reply.json<TopicFigures[]>().find(({ topic }) => topic === "sales");
  };
  const readers = async () => (await figures())?.readers ?? [];
  const activity = async () => {
    const body = encodeTopicActivityRequest({ topic: "sales" });
    return (await till.request(office.id, TOPIC_OPERATIONS.activity, body)).json<TopicActivity>();
  };
  const readersBecome = (expected: readonly object[]) =>
    eventually(mesh, async () => expect(await readers()).toMatchObject(expected));
  return { office, till, page, figures, readers, activity, readersBecome };
}

test("a program that hangs at the third of 600 events is 598 behind, however many it was sent", () =>
  VirtualMesh.test(async (mesh) => {
    const { till, page, readers, readersBecome } = await startShop(mesh);
    let handled = 0;
    const stop = new AbortController();
    const hanging = (async () => {
      for await (const _ of page.read("sales", { signal: stop.signal }))
        if (++handled === 3) await new Promise((resolve) => stop.signal.addEventListener("abort", resolve));
    })();
    await Promise.all(Array.from({ length: 600 }, (_, sale) => till.append("sales", { sale }, { copies: 1 })));
    await readersBecome([{ id: page.id, behind: 598, isConstant: true }]);
    expect((await readers())[0]).not.toHaveProperty("awayMs");
    stop.abort();
    await hanging;
    await eventually(mesh, async () => expect((await readers())[0]?.awayMs).toBeGreaterThanOrEqual(0));
  }));

test("a program on the keeper itself is a reader, too", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till, readers, readersBecome } = await startShop(mesh);
    const reading = office.read("sales");
    const first = reading.next();
    await till.append("sales", "a", { copies: 1 });
    await till.append("sales", "b", { copies: 1 });
    await first;
    await readersBecome([{ id: office.id, behind: 2 }]);
    await reading.next();
    expect(await readers()).toMatchObject([{ id: office.id, behind: 1 }]);
    await reading.return?.();
  }));

test.for([false, true])("a live reader keeps up after another read of its node has ended (live: %s)", (live) =>
  VirtualMesh.test(async (mesh) => {
    const { till, page, readers, readersBecome } = await startShop(mesh);
    const reading = (async () => {
      for await (const _ of page.read("sales"));
    })();
    await till.append("sales", "first", { copies: 1 });
    await readersBecome([{ id: page.id, behind: 0 }]);
    for await (const _ of page.read("sales", { live })) break;
    await mesh.sleep(1_000);
    await till.append("sales", "second", { copies: 1 });
    await readersBecome([{ id: page.id, behind: 0, isConstant: true }]);
    expect((await readers())[0]).not.toHaveProperty("awayMs");
    await page.close();
    await reading;
  }),
);

test("a keeper that restarts still knows how far an absent reader had got, and who has written", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till, page, readers, activity, readersBecome } = await startShop(mesh);
    await page.append("sales", "first", { copies: 1 });
    for await (const _ of page.read("sales", { live: false, looks: true }));
    expect(await readers()).toEqual([]);
    for await (const _ of page.read("sales", { live: false }));
    await readersBecome([{ id: page.id, behind: 0 }]);
    await page.append("sales", "second", { copies: 1 });
    await page.append("sales", "third", { copies: 1 });
    const before = await activity();
    expect(before.writers).toMatchObject([{ events: 3 }]);
    await office.close();
    await listEachOther(mesh, mesh.start("office"), till);
    expect(await readers()).toMatchObject([{ id: page.id, name: page.name, behind: 2 }]);
    expect((await activity()).writers).toEqual(before.writers);
  }));

test("no reader seems to be behind after a writer has restored an old backup", () =>
  VirtualMesh.test(async (mesh) => {
    const { page, figures, readersBecome } = await startShop(mesh);
    const reading = (async () => {
      for await (const _ of page.read("sales"));
    })();
    const appendTen = async (first: number) => {
      const laptop = mesh.start("laptop");
      for (let sale = first; sale < first + 10; sale++) await laptop.append("sales", { sale }, { copies: 1 });
      await laptop.close();
    };
    await appendTen(0);
    const backup = await backUp(mesh, "laptop", "sales");
    await appendTen(10);
    await restore(mesh, "laptop", "sales", backup);
    await mesh.start("laptop").append("sales", "another", { copies: 1 });
    await readersBecome([{ id: page.id, behind: 0 }]);
    expect(await figures()).toMatchObject({ events: 21, forks: [expect.anything()] });
    await page.close();
    await reading;
  }));
