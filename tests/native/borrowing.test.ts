/**
 * Tests an optimisation of the native library called "borrowing". While short messages arrive in quick succession, the
 * JavaScript thread does the network I/O instead of the library's network thread. The network must keep working even if
 * the program blocks, throws or exits during that time.
 */
import { fork } from "node:child_process";
import { type EventEmitter, once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { bindIrohEndpoint } from "@meshwork/transport";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { killOnExit } from "../kit/leftovers.mjs";

/**
 * The bytes with which echo-peer.mjs reports how it received a message. Normally, the native library's network thread
 * receives messages. `BORROWED` means that the JavaScript thread did so instead. `POLLED` means that the JavaScript
 * thread also busy-polled for the message.
 */
const [BORROWED, POLLED] = [1, 2];

function startProcess(program = "echo-peer") {
  const child = fork(new URL(`./${program}.mjs`, import.meta.url), { execArgv: [] });
  killOnExit(child);
  onTestFinished(() => void child.kill("SIGKILL"));
  return child;
}

async function connect(peer: EventEmitter) {
  const [{ id, addresses }] = await once(peer, "message");
  const endpoint = await bindIrohEndpoint({ secretKey: crypto.getRandomValues(new Uint8Array(32)), alpns: [] });
  onTestFinished(() => endpoint.close(0, "over"));
  const connection = await endpoint.connect(id, addresses, "/test/1", { timeoutMs: 100_000 });
  const { send, recv } = await connection.openBi();
  const order = (letter: string) => send.write(Buffer.from(letter));
  const echo = async (letter = ".") => {
    order(letter)?.catch(() => {});
    return (await recv.read(1))![0]!;
  };
  const counts = async () => (await Promise.all([once(peer, "message"), echo("c")]))[0][0];
  const untilBorrowed = async () => {
    for (let inRow = 0; inRow < 3; ) inRow = (await echo()) >= BORROWED ? inRow + 1 : 0;
  };
  return { connection, send, recv, order, echo, counts, untilBorrowed };
}

/**
 * Returns whether this machine is fast enough for the JavaScript thread to take over the network I/O. An emulated CPU,
 * for example, is too slow.
 */
async function isQuickEnough(): Promise<boolean> {
  if (process.platform !== "linux") return false;
  const child = startProcess();
  const { echo } = await connect(child);
  const endMs = performance.now() + 100_000;
  while (performance.now() < endMs) if ((await echo()) >= BORROWED) return true;
  return false;
}

let canBorrow: Promise<boolean> | undefined;
beforeEach(async ({ skip }) => {
  canBorrow ??= isQuickEnough();
  skip(!(await canBorrow), "needs Linux, and round trips below 2 ms");
});

describe("a thread that runs the network itself", () => {
  test("polls for quick answers, and leaves nothing open when the messages slow down", async () => {
    const { echo, counts, untilBorrowed } = await connect(startProcess());
    const atFirst = await counts();
    while ((await echo()) !== POLLED) await untilBorrowed();
    const slowly = async () => {
      await sleep(20);
      return counts();
    };
    while ((await slowly()).files > atFirst.files);
    const before = await slowly();
    for (let round = 0; round < 40; round++) await Promise.all([sleep(20), echo()]);
    expect(await slowly()).toEqual(before);
  });

  test("rarely polls for answers that come late", async () => {
    const { echo } = await connect(startProcess());
    const polledShare = async () => {
      const answers = [];
      while (answers.length < 300) {
        const answer = await echo();
        if (answer >= BORROWED) answers.push(answer);
        for (const endMs = performance.now() + 0.5; performance.now() < endMs; );
      }
      return answers.filter((answer) => answer === POLLED).length / answers.length;
    };
    // The peer should stop busy-polling for messages, because this test pauses between its messages. On a busy machine,
    // the peer may be waiting for a CPU and not notice the pauses, so retry the measurement.
    await expect.poll(polledShare).toBeLessThan(0.2);
  });

  test("hands it back when the program blocks", async () => {
    const { connection, send, order, untilBorrowed } = await connect(startProcess());
    await untilBorrowed();
    await order("b");
    await sleep(100);
    const { sentBytes } = connection.stats();
    for (let bytes = 0; bytes < 2 ** 20; bytes += 2 ** 16) await send.write(new Uint8Array(2 ** 16));
    // QUIC sends this much only if the peer acknowledges the data. So the peer still does network I/O, although its
    // program is blocked.
    await expect.poll(() => connection.stats().sentBytes - sentBytes).toBeGreaterThan(2 ** 19);
  });

  test("sends a longer message at once, because the program may exit before the next turn", async () => {
    for (;;) {
      const child = startProcess();
      const { recv, order, untilBorrowed } = await connect(child);
      await untilBorrowed();
      const [[code]] = await Promise.all([once(child, "exit"), order("l")]);
      if (code !== 0) continue;
      return expect(await recv.read(4_000)).not.toHaveLength(0);
    }
  });

  test("reports exceptions of the program as uncaught, and goes on", async () => {
    const { echo, counts, untilBorrowed } = await connect(startProcess());
    for (let round = 0; round < 10; round++) {
      await untilBorrowed();
      await echo("t");
    }
    expect(await counts()).toMatchObject({ uncaught: 10 });
  });

  test("tells its peers of process.exit()", async () => {
    const { connection, order, untilBorrowed } = await connect(startProcess());
    await untilBorrowed();
    await order("x");
    expect(await connection.closed).toMatchObject({ by: "peer", reason: "shutdown" });
  });

  test("lets its process end right after quick messages", async () => {
    const child = startProcess();
    const { connection, untilBorrowed } = await connect(child);
    await untilBorrowed();
    connection.close(0, "over");
    expect(await once(child, "exit")).toEqual([0, null]);
  });

  test.each(["is terminated", "exits"])("may be a worker that %s, and its process goes on", async (how) => {
    const child = startProcess("echo-workers");
    for (let round = 0; round < 5; round++) {
      child.send("start");
      const { connection, order, echo, untilBorrowed } = await connect(child);
      await untilBorrowed();
      if (how === "exits") await order("x");
      else child.send("terminate");
      const echoing = async () => {
        for (;;) await echo();
      };
      await echoing().catch(() => {});
      expect(await connection.closed).toMatchObject({ by: "peer", reason: "shutdown" });
    }
    child.disconnect();
    expect(await once(child, "exit")).toEqual([0, null]);
  });
});
