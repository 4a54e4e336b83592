/** Lets a child process of a benchmark answer the calls of `Hosts` (tests/kit/node-hosts.mjs). */

/** `work` maps each kind of call to the function that answers it. The process ends when its parent disconnects. */
export function answerCalls(work) {
  process.on("message", async ({ call, kind, ...input }) => {
    try {
      process.send({ kind: "answer", call, value: await work[kind](input) });
    } catch ({ code, message }) {
      process.send({ kind: "answer", call, error: { code, message } });
    }
  });
  process.on("disconnect", () => process.exit(0));
  process.send({ kind: "up" });
}
