/**
 * What another node or program has sent: bytes, text or JSON. `T` is the type of its JSON. The sender decides what it
 * sends, so nothing checks this type.
 */
export interface Content<T = unknown> {
  readonly body: Uint8Array;
  /** The body as UTF-8 text. */
  text(): string;
  /** The body as JSON. An empty body is null. Throws MESH_E_BAD_ARGUMENT if it is not JSON. */
  json<Value = T>(): Value;
}
