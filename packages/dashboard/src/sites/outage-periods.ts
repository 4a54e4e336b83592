/** A pure function that lays out a site's outages on a time line. */
import type { SiteDetail } from "@meshwork/console/api-types";

export interface Period {
  readonly kind: "offline" | "stopped" | "unknown";
  readonly fromMs: number;
  readonly toMs: number;
  /** True for the outage that has not ended yet. */
  readonly isOpen?: boolean;
}

/** Returns the periods since `fromMs` in which the site was not known to be online. They keep their whole length. */
export function periodsOf(
  { site, history, atMs }: Pick<SiteDetail, "site" | "history" | "atMs">,
  fromMs: number,
): Period[] {
  const { state, lastContactMs } = site;
  const kind = state === "stopped" ? "stopped" : state === "away" || state === "silent" ? "offline" : "unknown";
  const periods: Period[] = [
    { kind: "unknown", fromMs, toMs: history?.sinceMs ?? atMs },
    ...(history?.unobserved ?? []).map((period): Period => ({ ...period, kind: "unknown" })),
    ...(history?.outages ?? []).map(
      ({ isClean, ...times }): Period => ({ ...times, kind: isClean ? "stopped" : "offline" }),
    ),
    ...(state === "present" ? [] : [{ kind, fromMs: lastContactMs, toMs: atMs, isOpen: true } as const]),
  ];
  return periods.filter(({ toMs }) => toMs > fromMs);
}
