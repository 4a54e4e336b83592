/**
 * The headers that meshwork itself interprets in ordinary topics. Programs may use the same header names, and readers
 * get such headers unchanged. The event then has the label `isOfProgram`, and meshwork does not interpret its headers.
 *
 * All code that accepts events from programs calls `labelsForHeaders`. meshwork reads these headers only through
 * `requestNameOf` and `headersForHub`.
 */
import type { EventLabels } from "./event-labels.js";

export const PRODUCT_HEADER = {
  /** Identifies an HTTP client, and the idempotency key of its request. */
  requestName: "idempotency-key",
  /** In this header, a hub records an MQTT message's sender, its QoS, and whether it is retained. */
  mqtt: "mqtt",
  /** The index of a part of a large MQTT message. */
  mqttPart: "mqtt-part",
  /** The number of parts and the topic name of a large MQTT message. */
  mqttHead: "mqtt-parts",
} as const;

type Headers = NonNullable<EventLabels["headers"]>;
type Authorship = Pick<EventLabels, "isOfProgram" | "hasOwnRequestName">;

const OF_HUBS: readonly string[] = [PRODUCT_HEADER.mqtt, PRODUCT_HEADER.mqttPart, PRODUCT_HEADER.mqttHead];
const NO_HEADERS: Headers = Object.freeze({});

/**
 * Returns the flags that keep meshwork from interpreting headers that a program has chosen. Most events need none.
 * `hasOwnRequestName` is true if this node has added the idempotency key of an HTTP request to these headers.
 */
export function labelsForHeaders(headers: Headers | undefined, hasOwnRequestName = false): Authorship | undefined {
  if (headers === undefined) return undefined;
  const imitatesHub = OF_HUBS.some((name) => headers[name] !== undefined);
  if (hasOwnRequestName) return imitatesHub ? { isOfProgram: true, hasOwnRequestName } : undefined;
  return imitatesHub || headers[PRODUCT_HEADER.requestName] !== undefined ? { isOfProgram: true } : undefined;
}

/** Whether the headers were chosen by a program or another node, and not by meshwork itself. */
export const hasForeignHeaders = ({ isOfProgram, appendedFor }: EventLabels): boolean =>
  isOfProgram === true || appendedFor !== undefined;

/**
 * Returns the client and the idempotency key of the HTTP request that stored the event. Returns undefined if the event
 * was not stored with such a key.
 */
export function requestNameOf(labels: EventLabels): string | undefined {
  const { headers = NO_HEADERS, hasOwnRequestName, appendedFor } = labels;
  // If an MQTT hub has appended the event, this header is only a user property that a device has set.
  const isOwn = hasForeignHeaders(labels)
    ? hasOwnRequestName === true && appendedFor === undefined
    : headers[PRODUCT_HEADER.mqtt] === undefined;
  return isOwn ? headers[PRODUCT_HEADER.requestName] : undefined;
}

/** Returns the event's headers, without those that only look as if a hub had set them. */
export function headersForHub(labels: EventLabels | undefined): Headers {
  if (labels?.headers === undefined) return NO_HEADERS;
  if (!hasForeignHeaders(labels)) return labels.headers;
  return Object.fromEntries(Object.entries(labels.headers).filter(([name]) => !OF_HUBS.includes(name)));
}
