/**
 * Deliberate bugs that break rules 3 to 7 and 12 of the archive (docs/reference/archive-format.md). The simulator
 * injects them to prove that its checks detect them.
 */
import { LogRetention } from "@meshwork/log";
import { ArchiveRead } from "../archive/archive-read.js";
import { Chain } from "../archive/chain.js";
import { Fetcher } from "../archive/fetcher.js";
import { objectsIn } from "../archive/names.js";
import { Ownership } from "../archive/ownership.js";
import { Rescue } from "../archive/rescue.js";
import { RetentionClock } from "../time/retention-clock.js";
import { Scrub } from "../topics/scrub/scrub.js";
import { TopicGuard } from "../topics/storage/topic-guard.js";
import { type Restore, replace } from "./planted-faults.js";

async function* nothing(): AsyncGenerator<never> {}

function together(...restores: Restore[]): Restore {
  return () => {
    for (const restore of restores) restore();
  };
}

/**
 * Disables the class `Rescue` while an injected bug is active. `Rescue` re-uploads events that the archive has lost,
 * and would therefore hide the bug.
 */
const withoutRescue = (restore: Restore): Restore =>
  together(
    restore,
    replace(Rescue, "isDue", () => () => false),
  );

export const ARCHIVE_FAULTS = {
  "follow-named-twin": () => withoutRescue(replace(Chain, "choose", (choose) => (twins) => choose(twins, undefined))),
  "wait-until-settled": () =>
    withoutRescue(replace(Chain, "settledIn", () => (listed) => objectsIn(listed).at(-1)?.number ?? 0)),
  "delete-only-archived": () =>
    together(
      replace(LogRetention, "trimArchived", (_, retention) => (bytes) => retention.trim(bytes)),
      replace(TopicGuard, "needsArchive", () => () => false),
    ),
  "read-back": () => replace(TopicGuard, "readBack", () => async () => true),
  "hold-without-archive": () =>
    replace(TopicGuard, "open", (open, guard) => (log) => {
      guard.lacksArchive = false;
      open(log);
    }),
  "doubt-bucket-clock": () => replace(RetentionClock, "sinceTime", () => () => Number.POSITIVE_INFINITY),
  "fetch-from-bucket": () => replace(Fetcher, "fetch", () => async () => {}),
  "check-owner": () => replace(Ownership, "check", () => async () => {}),
  "scrub-objects": () => replace(Scrub, "checkObject", () => async () => {}),
  "read-deleted": () => replace(ArchiveRead, "owed", () => nothing),
  "read-overtaken": () => {
    const begun = new WeakSet<ArchiveRead>();
    return replace(ArchiveRead, "owed", (owed, read) => () => {
      if (begun.has(read)) return nothing();
      begun.add(read);
      return owed();
    });
  },
} satisfies Record<string, () => Restore>;

export type ArchiveFault = keyof typeof ARCHIVE_FAULTS;
