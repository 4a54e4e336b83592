/** Tests many concurrent calls to one peer over real connections, on which the frames of the calls interleave. */
import { expect, test, vi } from "vitest";
import { implementations } from "../testing/implementations.js";
import { StreamTag } from "../types.js";

test.each(implementations())("large frames of many streams wait for each other on $name", async ({ create }) => {
  const [a, b] = [await create(1), await create(2)];
  a.learnAddresses(b.id, b.boundAddresses());
  b.handleStreams(StreamTag.request, async ({ recv, send }) => {
    const frame = (await recv.next()) as Uint8Array;
    await send?.write(Uint8Array.of(frame.length >> 16));
    await send?.finish();
  });
  const ask = async () => {
    const { send, recv } = await a.openBi(b.id, StreamTag.request);
    await send.write(new Uint8Array(1 << 20));
    await send.finish();
    return (await recv.next())?.[0];
  };
  const answers = await Promise.all(Array.from({ length: 32 }, ask));
  expect(answers).toEqual(answers.map(() => 16));
  await Promise.all([a.close(), b.close()]);
});

test.each(implementations())("a thousand small frames fit into the queue of a stream on $name", async ({ create }) => {
  const [a, b] = [await create(1), await create(2)];
  a.learnAddresses(b.id, b.boundAddresses());
  const received = new Promise<number>((resolve) => {
    b.handleStreams(StreamTag.message, async ({ recv }) => {
      let frames = 0;
      while ((await recv.next()) !== null) frames += 1;
      resolve(frames);
    });
  });
  const writer = await a.openUni(b.id, StreamTag.message);
  // The queue allows a burst only for a short time, which a busy machine could exceed in the middle of this loop.
  const nowMs = performance.now();
  const clock = vi.spyOn(performance, "now").mockReturnValue(nowMs);
  const written = Array.from({ length: 1_000 }, () => writer.write(new Uint8Array(10_000)));
  clock.mockRestore();
  await Promise.all(written);
  await writer.finish();
  expect(await received).toBe(1_000);
  await Promise.all([a.close(), b.close()]);
});
