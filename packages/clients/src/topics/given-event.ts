/** The line of an event, as a client sends it back. */
import { ClientError } from "../errors.js";
import { holdText } from "../http/body.js";
import type { Exchange } from "../http/route.js";

/** The line of an event with 64 headers has fewer characters than this outside its strings. */
const MAX_STRUCTURE_CHARS = 10_000;

/**
 * Resolves with the body as text if it is no JSON object. Throws MESH_E_INVALID_INPUT, also if the event belongs to
 * another topic.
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
 * Whether the JSON has too much structure to be an event. Parsing millions of values would block the node for a second.
 */
function isTooNested(text: string): boolean {
  let outside = 0;
  for (let at = 0; at < text.length && outside <= MAX_STRUCTURE_CHARS; at++) {
    if (text[at] !== '"') outside++;
    else for (at++; at < text.length && text[at] !== '"'; at++) if (text[at] === "\\") at++;
  }
  return outside > MAX_STRUCTURE_CHARS;
}
