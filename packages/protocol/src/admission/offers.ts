/**
 * An offer says what a link lets the nodes of the other mesh use:
 *
 * - `broker` offers all handlers of that node type.
 * - `broker:produce` offers a single handler.
 * - `archive:mesh.topic` lets the other mesh store its topics at nodes of the type `archive`, and offers no handler.
 * - `topic:toys` lets the other mesh read this mesh's topic `toys`.
 */
import { isNodeType, isOperationName, isReservedOperation } from "../names.js";

/** The offer `<type>:mesh.topic` lets the other mesh store its topics at nodes of that type. */
export const TOPICS_OFFER = "mesh.topic";
/** The offer `topic:<name>` lets the other mesh read one topic of this mesh. */
const TOPIC_PREFIX = "topic:";

export interface Offer {
  readonly type: string;
  /**
   * The operation that the linked mesh may call. If it is undefined, the linked mesh may call every handler on nodes of
   * the offered type, and may store its topics there.
   */
  readonly operation: string | undefined;
}

/** Returns undefined if the string is not a valid offer. */
export function parseOffer(text: string): Offer | undefined {
  const [type = "", operation, ...rest] = text.split(":");
  if (!isNodeType(type) || rest.length > 0) return undefined;
  if (operation === undefined || operation === TOPICS_OFFER) return { type, operation };
  return isOperationName(operation) && !isReservedOperation(operation) ? { type, operation } : undefined;
}

/** Returns the topics of this mesh that the linked mesh may read. */
export function offeredTopics(offers: readonly string[]): readonly string[] {
  return offers.filter(isTopic).map((offer) => offer.slice(TOPIC_PREFIX.length));
}

const isTopic = (offer: string) => offer.startsWith(TOPIC_PREFIX) && offer !== TOPIC_PREFIX + TOPICS_OFFER;
const typeOf = (offer: string) => offer.split(":", 1)[0] as string;

/** Returns the node types that appear in the offers, for example `broker` for the offer `broker:produce`. */
export function offeredTypes(offers: readonly string[]): readonly string[] {
  return [...new Set(offers.filter((offer) => !isTopic(offer)).map(typeOf))];
}

/**
 * Whether nodes of `type` may be called with this operation. All operations that begin with `mesh.topic.` are covered
 * by the one offer `mesh.topic`.
 */
export function isOffered(offers: readonly string[], type: string, operation: string): boolean {
  const wanted = operation.startsWith(`${TOPICS_OFFER}.`) ? TOPICS_OFFER : operation;
  const handler = `${type}:${wanted}`;
  return offers.includes(type) || (offers.includes(handler) && !isTopic(handler));
}

/**
 * Sorts offers into the order in which they are encoded. Offers that name only a node type, such as `broker`, come
 * before narrower offers, such as `broker:produce`.
 */
export function inWireOrder(offers: readonly string[]): readonly string[] {
  const isNarrow = (offer: string) => offer.includes(":");
  return [...offers.filter((offer) => !isNarrow(offer)), ...offers.filter(isNarrow)];
}
