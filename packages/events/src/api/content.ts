/**
 * What another node or program has sent: bytes, text or JSON. `T` is the expected type of the parsed JSON. The sender
 * can send anything, and nothing checks that the JSON has this type.
 */
export interface Content<T = unknown> {
  /** The raw bytes of the body. */
  readonly body: Uint8Array;
  /** Returns the body as a string, decoded from UTF-8. */
  text(): string;
  /**
   * Parses the body as JSON, and returns null for an empty body. Throws MESH_E_BAD_ARGUMENT if the body is not JSON.
   */
  json<Value = T>(): Value;
}
