/**
 * Reads text in which each line is an event, for `mesh append --lines` and for HTTP. Text that cannot be decoded
 * without loss is refused, because stored events cannot be corrected. With the character set `binary`, nothing is
 * decoded or refused, and each line keeps its bytes.
 */

import { MeshError } from "@meshwork/base";
import { decoderFor } from "@meshwork/base/system";

/** How many bytes are needed to detect the encoding. */
const MARK_BYTES = 2;
const EMPTY = new Uint8Array(0);
/** Matches the first line of pretty-printed JSON. */
const OPENING = /^\s*(\[|\{|\[\s*\{)\s*$/;

const UTF8_MARK = /^\xef\xbb\xbf/;

const refusal = (why: string) => new MeshError("MESH_E_BAD_ARGUMENT", why);

/** A line is a string, or its bytes if the character set is `binary`. */
type Line = string | Buffer;

/**
 * Splits a stream of bytes into lines. Each command or request has its own instance, which buffers at most one
 * incomplete line. Invalid input throws MESH_E_BAD_ARGUMENT.
 */
export class TextLines {
  /** The beginning of a line whose end has not arrived. */
  begun = "";
  readonly #charset: string | undefined;
  readonly #advice: string;
  #decoder: InstanceType<typeof TextDecoder> | undefined;
  #head: Uint8Array = EMPTY;
  #isFirst = true;
  #hasLineFeed = false;

  /**
   * `advice` is added to decoding errors, and tells the user how to specify a character set. Without `charset`, the
   * input must be UTF-8 or UTF-16.
   */
  constructor(advice: string, charset?: string) {
    this.#advice = advice;
    this.#charset = charset;
  }

  get #isBinary(): boolean {
    return this.#charset === "binary";
  }

  /** Takes the next bytes of the input, and returns the lines that are now complete. Blank lines are left out. */
  push(part: Uint8Array): Line[] {
    const bytes = this.#head.length === 0 ? part : Buffer.concat([this.#head, part]);
    const isTooShort = !this.#isBinary && this.#decoder === undefined && bytes.length < MARK_BYTES;
    this.#head = isTooShort ? bytes : EMPTY;
    if (isTooShort) return [];
    const lines = this.#split(this.begun + this.#decode(bytes, true));
    this.begun = lines.pop()!;
    return this.#checked(lines);
  }

  /**
   * Call this at the end of the input. If the input did not end with a line break, returns the unfinished last line.
   */
  end(): Line[] {
    const rest = this.begun + this.#decode(this.#head, true) + this.#decode(EMPTY, false);
    return this.#checked(this.#split(rest.replace(/\r$/, "")));
  }

  /** A lone CR ends a line only if the input has no LF. A trailing CR is held back, because an LF may follow. */
  #split(text: string): string[] {
    this.#hasLineFeed ||= text.includes("\n");
    return text.split(this.#hasLineFeed ? /\r?\n/ : /\r(?!$)/);
  }

  #decode(bytes: Uint8Array, stream: boolean): string {
    // Latin-1 gives each byte one character, so `#bytesOf` can restore the bytes.
    if (this.#isBinary) return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
    this.#decoder ??= decoderFor(bytes, { charset: this.#charset, fatal: true });
    try {
      return this.#decoder.decode(bytes, { stream });
    } catch {
      throw refusal(`the text is not ${this.#charset ?? "UTF-8 or UTF-16"}; save it as UTF-8, or ${this.#advice}`);
    }
  }

  #bytesOf(all: string[]): Buffer[] {
    if (this.#isFirst && all.length > 0) all[0] = all[0]!.replace(UTF8_MARK, "");
    this.#isFirst &&= all.length === 0;
    return all.filter((line) => /[^\t-\r ]/.test(line)).map((line) => Buffer.from(line, "latin1"));
  }

  #checked(all: string[]): Line[] {
    if (this.#isBinary) return this.#bytesOf(all);
    const lines = all.filter((line) => line.trim() !== "");
    if (this.#isFirst && OPENING.test(lines[0] ?? ""))
      throw refusal(
        "this is indented JSON, but each line has to be one event; `jq -c '.[]'` turns an array into lines",
      );
    if (lines.some((line) => line.includes("\0")))
      throw refusal("a line has a zero byte, so the text is binary or mixes UTF-8 with UTF-16; save it as UTF-8");
    this.#isFirst &&= lines.length === 0;
    return lines;
  }
}
