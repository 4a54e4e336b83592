/** The library works in programs that have replaced the global Promise, as monitoring agents and older frameworks do. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";

const PROGRAM = join(import.meta.dirname, "replaced-promise-program.mjs");

test.concurrent.each(["a subclass", "zone.js", "Bluebird"])("messages and events work with %s", async (kind) => {
  const running = promisify(execFile)(process.execPath, [PROGRAM, kind, temporaryDirectory()]);
  killOnExit(running.child);
  const { stdout, stderr } = await running;
  expect(stderr).toBe("");
  expect(JSON.parse(stdout)).toEqual({
    replies: ["answer", "answer"],
    told: ["one", "two"],
    echo: "bytes",
    published: ["open"],
    price: 350,
    worked: [1, 2, 3],
    derived: [2, 4, 6],
  });
});
