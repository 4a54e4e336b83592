/**
 * Defines the names of the spans and attributes that the console reads. The console has its own copy of these names,
 * because it also reads spans from nodes of other versions. An unknown or missing attribute yields null, never an
 * error.
 *
 * A member can put any text into an attribute such as its node name, and alerts forward such names to chat channels. To
 * prevent injected text, names that are not valid in a mesh are treated as missing.
 */
import { isMeshName, isOperationName, parseName } from "@meshwork/protocol";
import type { AttributeValue, IntakeSpan } from "@meshwork/telemetry";

export const SPAN_READY = "mesh.node.ready";
export const SPAN_BOOT_PREFIX = "mesh.boot.";
export const SPAN_MESSAGE_SENT = "mesh.message.sent";
export const SPAN_MESSAGE_RECEIVED = "mesh.message.received";
export const SPAN_CONSOLE_REQUEST = "mesh.console.request";
/**
 * Maps a span's name to the state in which the span's node now sees its peer. `mesh.peer.refuted` means that the node
 * withdrew a suspicion or a death. It does not prove that the node has heard from the peer.
 */
export const STATE_BY_SPAN: ReadonlyMap<string, "suspected" | "alive" | "dead"> = new Map([
  ["mesh.peer.suspected", "suspected"],
  ["mesh.peer.refuted", "alive"],
  ["mesh.peer.dead", "dead"],
]);

function text(value: AttributeValue | undefined): string | null {
  return typeof value === "string" && value !== "" ? value : null;
}

function valid(value: AttributeValue | undefined, isValid: (text: string) => boolean): string | null {
  return typeof value === "string" && isValid(value) ? value : null;
}

const isName = (name: string) => parseName(name) !== undefined;
const isId = (id: string) => /^[0-9a-f]{64}$/.test(id);
/**
 * Whether `name` is a valid service name. Names of services outside the mesh, such as `Checkout (EU)`, are allowed.
 * URLs and @-mentions are not, because alerts can carry the name into a chat.
 */
const isService = (name: string) => /^[\p{L}\p{N}](?:[\p{L}\p{N} ._()+-]|[/:](?!\/)){0,62}$/u.test(name);

function number(value: AttributeValue | undefined): number | null {
  return typeof value === "number" && Number.isFinite(value) && value >= 0 ? value : null;
}

/**
 * Returns the name of the node that made the span. The name is normally in `span.resource`. If the node had not loaded
 * its identity yet, the name may be in `span.attributes` instead.
 */
export const nodeOf = (span: IntakeSpan) =>
  valid(span.resource["mesh.node.name"], isName) ?? valid(span.attributes["mesh.node.name"], isName);
export const nodeIdOf = (span: IntakeSpan) => valid(span.resource["mesh.node.id"], isId);
export const meshOf = (span: IntakeSpan) =>
  valid(span.resource["mesh.id"], isMeshName) ?? valid(span.attributes["mesh.id"], isMeshName);
/**
 * Returns the type of the node that made the span. If the span is not from a node, returns its OpenTelemetry service
 * name. The type is preferred because several types can share one `OTEL_SERVICE_NAME`.
 */
export const serviceOf = (span: IntakeSpan) =>
  valid(span.resource["mesh.node.type"], isMeshName) ?? valid(span.resource["service.name"], isService);
export const pidOf = (span: IntakeSpan) => number(span.resource["process.pid"]);
export const operationOf = (span: IntakeSpan) => valid(span.attributes["mesh.operation"], isOperationName);
export const bytesOf = (span: IntakeSpan) => number(span.attributes["mesh.bytes"]);
/**
 * Whether the span covers a byte stream. It then lasts as long as the stream was open, which says nothing about speed.
 */
export const isStream = (span: IntakeSpan) => span.attributes["mesh.stream"] === true;
/** Returns how long the event loop was busy during the span, or null for short calls and nodes of older versions. */
export const loopBusyMsOf = (span: IntakeSpan) => number(span.attributes["mesh.loop.busy_ms"]);
/** How long a one-way message waited for a free handler slot. */
export const queuedMsOf = (span: IntakeSpan) => number(span.attributes["mesh.queued_ms"]);
/** Returns the name of the peer with which the span's node communicated, as recorded in the span. */
export const peerNameOf = (span: IntakeSpan) => valid(span.attributes["mesh.peer.name"], isName);

/**
 * Returns `<mesh>.<type>` if the span is of a call that chose its target by mesh and type, instead of naming a node.
 */
export const selectorOf = (span: IntakeSpan) =>
  valid(span.attributes["mesh.selector"], (selector) => /^[a-z0-9-]+\.([a-z0-9-]+|\*)$/.test(selector));
export const peerIdOf = (span: IntakeSpan) => valid(span.attributes["mesh.peer.id"], isId);

/** Whether the boot step, or the whole boot, had not finished after 5 s. */
export const isStalled = (span: IntakeSpan) => span.attributes["mesh.boot.stalled"] === true;
/**
 * Whether this span of a boot trace was recorded after the boot had already been reported as stalled. If a stalled boot
 * eventually ends, its trace gets a second root span, for which this function also returns true.
 */
export const isLate = (span: IntakeSpan) => span.attributes["mesh.boot.late"] === true;
export const brokenStepOf = (span: IntakeSpan) =>
  text(span.attributes["mesh.boot.failed_step"]) ?? text(span.attributes["mesh.boot.stalled_step"]);

export function outcomeOf(span: IntakeSpan): string | null {
  const said = text(span.attributes["mesh.outcome"]);
  if (said !== null) return said;
  if (span.statusCode === 2) return span.statusMessage === "" ? "error" : span.statusMessage;
  return span.statusCode === 1 ? "ok" : null;
}

export const isError = (span: IntakeSpan) => span.statusCode === 2;
export const durationOf = (span: IntakeSpan) => Math.max(0, span.endMs - span.startMs);

/** `POST` and `DELETE /api/demo` send these operations to every node. */
export const isDemoSwitch = (operation: string) => operation === "demo.start" || operation === "demo.stop";
