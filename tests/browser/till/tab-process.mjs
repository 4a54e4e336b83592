/** Plays a tab in Node.js: it evaluates the expressions that its parent sends. */
import { runInThisContext } from "node:vm";
import { connect, fileStore } from "meshwork/client";

Object.assign(globalThis, { connect, store: fileStore(process.argv[2]) });
process.on("disconnect", () => process.exit());
process.on("message", async ({ id, code }) => {
  try {
    process.send({ id, value: await runInThisContext(code) });
  } catch (error) {
    process.send({ id, error: String(error) });
  }
});
