/** Checks what programs pass to a node's methods. An error names the value and what is expected instead. */

import { MeshError } from "@meshwork/base";
import { checkedSignal, describe, toBody } from "@meshwork/events/values";
import { isOperationName, MAX_BODY_BYTES } from "@meshwork/protocol";
import type { RequestOptions, Target } from "../api/types.js";
import { warnOfUnknown } from "./unknown-names.js";

const PICKS: readonly string[] = ["random", "least-loaded", "others"];
const SELECTION = ["id", "mesh", "type", "tags", "pick", "includeSelf"];
const DEFAULT_TIMEOUT_MS = 5_000;
const MAX_TIMEOUT_MS = 3_600_000;

/** The timeout, abort signal and retry policy of a call. */
export interface CallLimits {
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  readonly retry?: RequestOptions["retry"];
}

export function checkOperation(operation: string): void {
  if (typeof operation !== "string" || !isOperationName(operation))
    throw new MeshError("MESH_E_BAD_OPERATION", describe(operation));
}

export function checkFunction(what: string, value: unknown): void {
  if (typeof value !== "function") throw invalid(what, value, "a function");
}

/**
 * Throws if the target of a call is invalid. A target of the form `{ mesh, type }` may leave out the mesh or the type.
 */
export function checkTarget(target: Target): void {
  if (typeof target === "string") return;
  const expected = "a name, an id or { mesh, type }";
  if (typeof target !== "object" || target === null) throw invalid("the target", target, expected);
  const { id, mesh, type, tags, pick } = target;
  if ([id, mesh, type].some((part) => part !== undefined && typeof part !== "string") || !(id ?? mesh ?? type ?? tags))
    throw invalid("the target", target, expected);
  if (tags !== undefined && (typeof tags !== "object" || tags === null))
    throw invalid("tags", tags, 'an object such as { gpu: "yes" }');
  if (pick !== undefined && !PICKS.includes(pick)) throw invalid("pick", pick, "random, others or least-loaded");
  // Do not warn about unknown fields if the target has an id. Such a target may be a whole directory entry, which has
  // many other fields.
  if (id === undefined) warnOfUnknown("the selection of a node", Object.keys(target), SELECTION);
}

export function checkedBody(body: unknown): Uint8Array {
  const bytes = toBody(body);
  if (typeof bytes === "string") throw new MeshError("MESH_E_BAD_ARGUMENT", `the body is ${bytes}`);
  if (bytes.byteLength > MAX_BODY_BYTES)
    throw new MeshError("MESH_E_BODY_TOO_LARGE", `${bytes.byteLength} bytes, at most ${MAX_BODY_BYTES}`);
  return bytes;
}

export function checkedLimits(options: RequestOptions | undefined): CallLimits {
  if (options === undefined || options === null) return { timeoutMs: DEFAULT_TIMEOUT_MS, signal: undefined };
  if (typeof options !== "object") throw invalid("the last argument", options, "options such as { timeoutMs }");
  warnOfUnknown("request or send", Object.keys(options), ["timeoutMs", "signal", "retry"]);
  const { timeoutMs = DEFAULT_TIMEOUT_MS, signal, retry } = options;
  if (retry !== undefined && retry !== null && retry !== "idempotent") throw invalid("retry", retry, "idempotent");
  if (!(typeof timeoutMs === "number" && timeoutMs > 0 && timeoutMs <= MAX_TIMEOUT_MS)) {
    throw new MeshError(
      "MESH_E_BAD_OPTION",
      `timeoutMs is ${describe(timeoutMs)}; it must be a number above 0 and at most ${MAX_TIMEOUT_MS}`,
    );
  }
  return { timeoutMs, signal: checkedSignal(signal), ...(retry && { retry }) };
}

/**
 * Checks only that the interval of `watchStats` is a number. The node that sends the stats clamps the interval to the
 * allowed range.
 */
export function checkInterval(intervalMs: number | undefined): void {
  if (intervalMs === undefined || Number.isFinite(intervalMs)) return;
  throw new MeshError("MESH_E_BAD_OPTION", `intervalMs is ${describe(intervalMs)}; it must be a number`);
}

function invalid(what: string, value: unknown, expected: string): MeshError {
  return new MeshError("MESH_E_BAD_ARGUMENT", `${what} is ${describe(value)}; it must be ${expected}`);
}
