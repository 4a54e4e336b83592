/**
 * The headers that the product itself interprets in ordinary topics. Programs may use the same names, and readers get
 * such headers as they were given. The event then has the label `isOfProgram`, and the product reads no meaning into them.
 *
 * Every entrance for programs asks `labelsForHeaders`. The product reads these headers only through `requestNameOf` and
 * `headersForHub`.
 */
import type { EventLabels } from "./event-labels.js";

export const PRODUCT_HEADER = {
  /** An HTTP client and its name for the request. */
  requestName: "idempotency-key",
  /** What a hub knows of an MQTT message: its sender, its QoS, and whether it is retained. */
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
 * Returns the labels that an event needs if a program has chosen its headers. Most events need none.
 * `hasOwnRequestName` says that this node has added the name of an HTTP request to these headers.
 */
export function labelsForHeaders(headers: Headers | undefined, hasOwnRequestName = false): Authorship | undefined {
  if (headers === undefined) return undefined;
  const imitatesHub = OF_HUBS.some((name) => headers[name] !== undefined);
  if (hasOwnRequestName) return imitatesHub ? { isOfProgram: true, hasOwnRequestName } : undefined;
  return imitatesHub || headers[PRODUCT_HEADER.requestName] !== undefined ? { isOfProgram: true } : undefined;
}

/** Whether somebody else than the product has chosen the headers. */
export const hasForeignHeaders = ({ isOfProgram, appendedFor }: EventLabels): boolean =>
  isOfProgram === true || appendedFor !== undefined;

/** Returns the name of the HTTP request that has stored the event, or undefined if no named request has. */
export function requestNameOf(labels: EventLabels): string | undefined {
  const { headers = NO_HEADERS, hasOwnRequestName, appendedFor } = labels;
  // In an event of a hub, the header is a user property of a device.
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
