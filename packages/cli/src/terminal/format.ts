/** Formats numbers for people. An unknown value is shown as `-`, never as 0. */
import type { TimeZone } from "@meshwork/base";
import type { PathView } from "@meshwork/console/api-types";
import type { Place } from "./io.js";
import { zoneOf } from "./moments.js";

export const UNKNOWN = "-";

type Unknown = null | undefined;

export function duration(ms: number | Unknown): string {
  if (ms === null || ms === undefined) return UNKNOWN;
  if (ms < 10) return `${ms.toFixed(2)} ms`;
  if (ms < 1_000) return `${ms.toFixed(0)} ms`;
  if (ms < 60_000) return `${(ms / 1_000).toFixed(1)} s`;
  if (ms < 3_600_000) return `${Math.floor(ms / 60_000)} min ${Math.floor((ms % 60_000) / 1_000)} s`;
  return `${Math.floor(ms / 3_600_000)} h ${Math.floor((ms % 3_600_000) / 60_000)} min`;
}

export function bytes(count: number | Unknown): string {
  if (count === null || count === undefined) return UNKNOWN;
  if (count < 1_024) return `${Math.round(count)} B`;
  const power = Math.min(3, Math.floor(Math.log2(count) / 10));
  const value = count / 2 ** (10 * power);
  return `${value.toFixed(value < 10 ? 1 : 0)} ${["B", "KiB", "MiB", "GiB"][power]}`;
}

export function cores(used: number | Unknown, budget: number | Unknown): string {
  if (used === null || used === undefined) return UNKNOWN;
  return budget === null || budget === undefined ? used.toFixed(3) : `${used.toFixed(3)}/${budget}`;
}

export function memory(used: number | Unknown, budget: number | Unknown): string {
  if (used === null || used === undefined) return UNKNOWN;
  return budget === null || budget === undefined ? bytes(used) : `${bytes(used)}/${bytes(budget)}`;
}

export function number(value: number | Unknown): string {
  return value === null || value === undefined ? UNKNOWN : value.toFixed(0);
}

export function text(value: string | Unknown): string {
  return value === null || value === undefined || value === "" ? UNKNOWN : value;
}

/** Returns `direct`, or names the relay that forwards the packets, as in `relay gateway.example.org:3340`. */
export function pathKind(path: PathView | Unknown): string {
  if (path === null || path === undefined) return UNKNOWN;
  return path.kind === "direct" ? "direct" : `relay ${relayName(path.address)}`;
}

/** Describes a network path as `direct to <address>` or `relayed by <relay>`. */
export function pathLine(path: PathView | Unknown): string {
  if (path?.kind === "direct" && path.address !== null) return `direct to ${path.address}`;
  return path?.kind === "relay" ? `relayed by ${relayName(path.address)}` : pathKind(path);
}

/** A relay's URL without its scheme and the slash at its end. */
export function relayName(url: string | Unknown): string {
  return text(url?.replace(/^https?:\/\//, "").replace(/\/$/, ""));
}

/** Formats a time as `2026-01-31 14:03:22.481`. */
export function timeOf(atMs: number, zone: TimeZone): string {
  if (Number.isNaN(new Date(atMs).getTime())) return UNKNOWN;
  return new Date(zone.wallMsAt(atMs)).toJSON()?.slice(0, 23).replace("T", " ") ?? UNKNOWN;
}

/** Formats a time as `2026-01-31 14:03`, in the time zone of the user's terminal. */
export const minuteOf = (atMs: number, env: Place["env"]): string => timeOf(atMs, zoneOf(env)).slice(0, 16);
