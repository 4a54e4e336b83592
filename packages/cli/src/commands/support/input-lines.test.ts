import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { partsOf } from "../../terminal/input-parts.js";
import { InputLines } from "./input-lines.js";

async function linesOf(...parts: Uint8Array[]): Promise<string[]> {
  async function* each() {
    yield* parts;
  }
  const lines: string[] = [];
  for await (const line of new InputLines(each(), new AbortController().signal)) lines.push(line);
  return lines;
}

test("lines are the same wherever the parts of the input end, in UTF-8 and in UTF-16", async () => {
  for (const encoding of ["utf8", "utf16le"] as const) {
    const bytes = Buffer.from("\ufefftea\r\n\né€😀\nlast", encoding);
    expect(await linesOf(bytes)).toEqual(["tea", "é€😀", "last"]);
    expect(await linesOf(...[...bytes].map((byte) => Uint8Array.of(byte)))).toEqual(["tea", "é€😀", "last"]);
  }
  expect(await linesOf(Buffer.from("7"))).toEqual(["7"]);
  expect(await linesOf()).toEqual([]);
  await expect(linesOf(Buffer.alloc(2 ** 21, "x"))).rejects.toMatchObject({ code: "MESH_E_BODY_TOO_LARGE" });
});

test("an interruption keeps the complete lines that the stream has read ahead", async () => {
  const input = new PassThrough();
  const stop = new AbortController();
  const lines = new InputLines(partsOf(input, stop.signal), stop.signal);
  const got: string[] = [];
  input.write("one\n");
  for await (const line of lines) {
    got.push(line);
    if (line !== "one") continue;
    input.write("two\nthr");
    stop.abort();
  }
  expect(got).toEqual(["one", "two"]);
  expect([lines.wasInterrupted, lines.hasCutLine, input.destroyed]).toEqual([true, true, true]);
});
