/** The fields of a `--json` line that hold the body of an event or a message. */
import { isUtf8 } from "node:buffer";

/**
 * Returns the body as `text`. If the body has invalid UTF-8 or a byte order mark, decoding loses bytes, so the body is
 * also returned as `base64`.
 */
export function bodyFields(event: { readonly body: Uint8Array; text(): string }) {
  const { body } = event;
  const text = event.text();
  const isExact = isUtf8(body) && Buffer.byteLength(text) === body.length;
  return { text, bytes: body.length, ...(!isExact && { base64: Buffer.from(body).toString("base64") }) };
}
