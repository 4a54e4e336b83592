/** Reads the arguments of a request whose body is JSON. Both functions throw a ClientError. */
import { ClientError } from "../errors.js";
import { noRoom, textOf } from "./body.js";
import type { Exchange } from "./route.js";

/** A valid body takes about this many times its size once it is parsed and decoded. */
const PARSED_FACTOR = 4;

export async function jsonBody({ body, untilDone }: Exchange, maxBytes: number): Promise<unknown> {
  const text = textOf(await body(maxBytes));
  const share = untilDone();
  if (share.tryHold("memory", PARSED_FACTOR * text.length) === undefined) throw noRoom(share);
  await share.turn();
  try {
    return JSON.parse(text);
  } catch {
    throw new ClientError("MESH_E_INVALID_INPUT", "the body is not valid JSON");
  }
}

/** Refuses anything but an object with known fields, so that a misspelt field is not ignored. */
export function fieldsOf(json: unknown, known: readonly string[]): Readonly<Record<string, unknown>> {
  const isObject = typeof json === "object" && json !== null && !Array.isArray(json);
  const unknown = isObject ? Object.keys(json).find((name) => !known.includes(name)) : undefined;
  if (isObject && unknown === undefined) return json as Record<string, unknown>;
  const fault = unknown === undefined ? "an object is missing" : `${JSON.stringify(unknown.slice(0, 50))} is unknown`;
  throw new ClientError("MESH_E_INVALID_INPUT", `in the body, ${fault}; its fields are ${known.join(", ")}`);
}
