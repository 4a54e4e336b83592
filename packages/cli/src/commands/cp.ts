/** `mesh cp FILE NODE:`: sends a file to a node over a byte stream. */
import { createReadStream, statSync } from "node:fs";
import { basename, resolve } from "node:path";
import { Transform } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import type { Command } from "commander";
import { FILE_OPERATION } from "../inbox/inbox.js";
import { type CommandContext, examples, printJson } from "../terminal/command.js";
import { describeFailure, ReportedError, usage } from "../terminal/failure.js";
import { bytes, duration } from "../terminal/format.js";
import { Progress } from "../terminal/progress.js";
import { type NodeFlags, useNode, withNode } from "./support/node-access.js";
import { rosterAt, targetOf, withNodeNamed } from "./support/site-names.js";

const SHOW_EVERY_MS = 200;

export function addCp(program: Command, context: CommandContext): void {
  withNode(program.command("cp").description("send a file to a node that has an inbox"))
    .argument("<file>", "path of the file")
    .argument("<node:name>", "label, name or id of the node, a colon, and optionally another name for the file")
    .addHelpText(
      "after",
      `
The node must run with \`mesh node --inbox DIR\`, or have a handler for byte streams of the operation "${FILE_OPERATION}", as in examples/file-drop.mjs.
${examples(["mesh cp video.mp4 239dc9:", "mesh cp notes.txt home.drop.239dc9:monday.txt"])}`,
    )
    .action(async (path: string, target: string, flags: NodeFlags) => {
      // A label can contain a colon, and a file name does not end with one.
      const at = target.endsWith(":") ? target.length - 1 : target.indexOf(":");
      if (at < 1) throw usage(`"${target}" is not a valid target; write the node and a colon, such as 239dc9:`);
      const file = resolve(context.io.cwd, path);
      const size = sizeOf(file);
      const name = target.slice(at + 1) || basename(file);
      const result = await useNode(context, flags, async (node) => {
        const body = { name, bytes: size };
        const stream = await withNodeNamed(rosterAt(node, flags.mesh), target.slice(0, at), (to) =>
          node.openStream(targetOf(to), FILE_OPERATION, { body }),
        );
        const startMs = performance.now();
        const progress = new Progress(context.io);
        const answer = text(stream);
        // Avoid an unhandled rejection. If the node refuses the file, the pipeline below reports the same error.
        answer.catch(() => {});
        await pipeline(createReadStream(file), counting(size, startMs, progress), stream).finally(() =>
          progress.clear(),
        );
        return { file: name, bytes: size, durationMs: performance.now() - startMs, answer: await answer };
      }).catch(explainMissingInbox);
      if (flags.json) printJson(context, result);
      else
        context.io.out(`${name}: ${rate(result.bytes, result.durationMs)}${result.answer && `; ${result.answer}`}\n`);
    });
}

/** A node without an inbox has no handler for files, and the general hint for that error would not help. */
function explainMissingInbox(error: unknown): never {
  const { code } = describeFailure(error);
  if (code !== "MESH_E_NO_SUCH_OPERATION") throw error;
  const hint = "run `mesh config set MESH_INBOX DIR` on its machine and restart it, or start it with `--inbox DIR`";
  throw new ReportedError(code, "the node has no inbox, so it accepts no files", hint);
}

function sizeOf(file: string): number {
  try {
    const found = statSync(file);
    if (found.isFile()) return found.size;
  } catch (error) {
    throw usage((error as Error).message);
  }
  throw usage(`${file} is no file`);
}

function counting(size: number, startMs: number, progress: Progress): Transform {
  let [sent, shownMs] = [0, startMs];
  return new Transform({
    transform(chunk: Buffer, _, done) {
      sent += chunk.length;
      const nowMs = performance.now();
      if (nowMs - shownMs >= SHOW_EVERY_MS) {
        shownMs = nowMs;
        progress.update(`${Math.floor((100 * sent) / size)} %  ${rate(sent, nowMs - startMs)}`);
      }
      done(null, chunk);
    },
  });
}

const rate = (count: number, ms: number) =>
  `${bytes(count)} in ${duration(ms)} (${bytes((1_000 * count) / Math.max(ms, 1))}/s)`;
