/** A program's `append`: checks the arguments, encodes the event, and hands it to the topic. */
import type { Appended, Series } from "@meshwork/log";
import { encodeEvent } from "@meshwork/protocol";
import type { AppendHooks } from "@meshwork/replicator";
import type { AppendOptions } from "../api/types.js";
import type { EventsHost } from "../host.js";
import { checkWritable } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { checkedCopies, checkedLabels, eventBody, reportUnknown } from "../values/arguments.js";

const OPTIONS = ["mesh", "copies", "timeoutMs", "key", "headers", "expiresMs"];
const DEFAULT_COPIES = checkedCopies();

/** Throws if an argument is not valid. Every later error goes to `done`. */
export function appendValue(
  topics: Topics,
  name: string,
  value: unknown,
  options: AppendOptions | undefined,
  done: Appended,
  hooks?: AppendHooks,
  series?: Series,
): void {
  if (options !== undefined) reportUnknown(topics.host, "append", options, OPTIONS);
  const copies = options === undefined ? DEFAULT_COPIES : checkedCopies(options);
  const topic = topics.get(name, options?.mesh);
  checkWritable(topic);
  topics.programs.append(
    topic,
    encodeValue(topics.host, value, options),
    hooks === undefined ? copies : { ...copies, hooks, series },
    done,
  );
}

/**
 * Returns the bytes that a log stores for a program's event. The trace context is included only if the event has a key,
 * headers or an expiry.
 */
export function encodeValue(host: EventsHost, value: unknown, options: AppendOptions | undefined): Uint8Array {
  const body = eventBody(value);
  const labels = options === undefined ? {} : checkedLabels(host.clock, options);
  if (Object.values(labels).every((label) => label === undefined)) return encodeEvent({ body });
  return encodeEvent({ ...labels, headers: { ...host.tracing.headers(), ...labels.headers }, body });
}
