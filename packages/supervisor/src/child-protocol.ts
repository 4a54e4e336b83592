/**
 * The messages between the supervisor and its children, over Node.js's IPC channel. Each message from a child is fully
 * validated, because the child may be of another version or faulty. Calls between the console and the supervisor use
 * the same channel with `kind: "rpc-…"` (console-link.ts). If several nodes share a process (`mesh up --inline`),
 * `slot` identifies the node that a message concerns. A process with a single node omits `slot`.
 */
import type { ReadyInfo } from "./types.js";
import { isLabel, isNodeId, isNodeName, isRecord, isSeed, isSlot } from "./validate.js";

export type ChildMessage = { readonly slot?: string } & (
  | { readonly kind: "step"; readonly step: string }
  | ({ readonly kind: "ready" } & ReadyInfo)
  | {
      readonly kind: "failed";
      readonly code: string;
      readonly message: string;
      readonly hint: string;
    }
  | { readonly kind: "stopped" }
  /** Sent only by the console, when its HTTP server listens. */
  | { readonly kind: "listening"; readonly url: string; readonly port: number }
);

export type ParentMessage =
  | { readonly kind: "stop"; readonly reason: string; readonly slot?: string }
  | { readonly kind: "add"; readonly slot: string; readonly env: Readonly<Record<string, string>> }
  | { readonly kind: "remove"; readonly slot: string; readonly reason: string };

const MAX_TEXT = 4_096;
const MAX_ADDRESSES = 32;

const text = (value: unknown, max = MAX_TEXT): value is string => typeof value === "string" && value.length <= max;
const texts = (value: unknown, max: number): value is string[] =>
  Array.isArray(value) && value.length <= max && value.every((item) => text(item, 256));
const code = (value: unknown): value is string => typeof value === "string" && /^[A-Z][A-Z0-9_]{0,63}$/.test(value);
const isUrl = (value: unknown): value is string => text(value, 512) && /^https?:\/\/[^\s]+$/.test(value);

/** Returns undefined if any field is invalid. Never throws. */
export function parseChildMessage(raw: unknown): ChildMessage | undefined {
  if (!isRecord(raw)) return undefined;
  const slot = slotOf(raw);
  if (slot === undefined) return undefined;
  switch (raw.kind) {
    case "step":
      return text(raw.step, 128) && raw.step !== "" ? { kind: "step", step: raw.step, ...slot } : undefined;
    case "ready": {
      const info = parseReady(raw);
      return info && { kind: "ready", ...info, ...slot };
    }
    case "failed": {
      const { message, hint } = raw;
      if (!code(raw.code) || !text(message) || !text(hint)) return undefined;
      return { kind: "failed", code: raw.code, message, hint, ...slot };
    }
    case "stopped":
      return { kind: "stopped", ...slot };
    case "listening": {
      const { url, port } = raw;
      if (!isUrl(url) || !Number.isInteger(port) || (port as number) < 1 || (port as number) > 65_535) return undefined;
      return { kind: "listening", url, port: port as number, ...slot };
    }
    default:
      return undefined;
  }
}

/**
 * Whether a message on the IPC channel is a command from the launcher. Only `kind` is checked, because a child trusts
 * the launcher that started it.
 */
export function isParentMessage(raw: unknown): raw is ParentMessage {
  return isRecord(raw) && ["stop", "add", "remove"].includes(raw.kind as string);
}

function parseReady(raw: Record<string, unknown>): ReadyInfo | undefined {
  const { id, name, mesh, type, addresses, seed, bootMs, bootTraceId, pid } = raw;
  if (!isNodeId(id) || !isNodeName(name) || !isLabel(mesh) || !isLabel(type)) return undefined;
  // A node's name is derived from its mesh, type and id. Reject a message whose name does not match them.
  if (!name.startsWith(`${mesh}.${type}.`) || !id.startsWith(name.slice(mesh.length + type.length + 2)))
    return undefined;
  if (!texts(addresses, MAX_ADDRESSES) || !isSeed(seed) || !seed.startsWith(`${id}@`)) return undefined;
  if (typeof bootMs !== "number" || !(bootMs >= 0) || !Number.isFinite(bootMs)) return undefined;
  if (typeof bootTraceId !== "string" || !/^[0-9a-f]{32}$/.test(bootTraceId)) return undefined;
  if (!Number.isInteger(pid) || (pid as number) < 1) return undefined;
  return { id, name, mesh, type, addresses, seed, bootMs, bootTraceId, pid: pid as number };
}

/**
 * Reads a message's optional field `slot`, which says which node of the child process the message concerns. Returns `{
 * slot }` if the field is valid, `{}` if it is absent, and undefined if it is invalid.
 */
function slotOf(raw: Record<string, unknown>): { slot?: string } | undefined {
  if (raw.slot === undefined) return {};
  return isSlot(raw.slot) ? { slot: raw.slot } : undefined;
}
