/**
 * Converts the numeric codes with which connections are closed to fixed names, called tokens. A token is sent to the
 * peer as the close reason, and is also used as the name of a counter.
 */
import type { LinkCloseReason } from "./link/link.js";
import { CloseCode } from "./types.js";

export type CloseToken = keyof typeof CloseCode;

const TOKEN_BY_CODE = new Map<number, CloseToken>(
  (Object.entries(CloseCode) as [CloseToken, number][]).map(([token, code]) => [code, token]),
);

/** The name of the close code; `peer` for an unknown code. */
export function closeToken(code: number): CloseToken | "peer" {
  return TOKEN_BY_CODE.get(code) ?? "peer";
}

/**
 * Maps a close reason to one of a fixed set of tokens: our own tokens, `timeout`, `lost`, or `peer` for anything that
 * another implementation sends.
 */
export function reasonToken(reason: LinkCloseReason): string {
  if (reason.by === "timeout" || reason.by === "lost") return reason.by;
  const token = closeToken(reason.code);
  if (reason.code === CloseCode.notAdmitted) return token;
  // Trust a peer's close code only if the reason string is meshwork's name for that code. Other implementations also
  // close with code 0, but send their own reason string.
  return reason.by === "local" || reason.reason === token ? token : "peer";
}
