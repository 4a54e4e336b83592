/**
 * A client receives each event as one line of JSON. To refer to an event, for example to confirm it, the client sends
 * that line back as a request body. This file parses such a body.
 */
import { ClientError } from "../errors.js";
import { holdText } from "../http/body.js";
import type { Exchange } from "../http/route.js";

/**
 * An event that a client sends back as JSON may have at most this many characters, not counting the contents of its
 * strings. Even an event with 64 headers stays below this limit.
 */
const MAX_STRUCTURE_CHARS = 10_000;

/**
 * Resolves with the parsed event, or with the body's text if the body is not a JSON object. Throws MESH_E_INVALID_INPUT
 * if the event is malformed or belongs to another topic.
 */
export async function givenEvent(exchange: Exchange): Promise<Readonly<Record<string, unknown>> | string> {
  const { topic } = exchange.params;
  const text = (await exchange.body()).toString().trim();
  holdText(exchange.untilDone(), text);
  await exchange.share.turn();
  if (!text.startsWith("{")) return text;
  if (isTooNested(text)) throw new ClientError("MESH_E_INVALID_INPUT", "the body is not the line of an event");
  await exchange.share.turn();
  let event: Readonly<Record<string, unknown>>;
  try {
    event = JSON.parse(text);
  } catch {
    throw new ClientError("MESH_E_INVALID_INPUT", "the body is not valid JSON; send the event's line as it came");
  }
  if (event.topic === undefined || event.topic === topic) return event;
  throw new ClientError("MESH_E_INVALID_INPUT", `the event belongs to the topic ${JSON.stringify(event.topic)}`);
}

/**
 * Whether the JSON has more characters outside of strings than a valid event can have. Such JSON could hold millions of
 * values, and parsing them would block the node for a second.
 */
function isTooNested(text: string): boolean {
  let outside = 0;
  for (let at = 0; at < text.length && outside <= MAX_STRUCTURE_CHARS; at++) {
    if (text[at] !== '"') outside++;
    else for (at++; at < text.length && text[at] !== '"'; at++) if (text[at] === "\\") at++;
  }
  return outside > MAX_STRUCTURE_CHARS;
}
