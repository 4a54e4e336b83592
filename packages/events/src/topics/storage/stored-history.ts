/** Tells `mesh rules` how much of this keeper's history a new rule would delete, on its disk and in its archive. */
import { MeshError, type Share } from "@meshwork/base";
import { classifyName, isRulePattern, ruleFor, type StoredHistory } from "@meshwork/protocol";
import { hasArchived } from "../../archive/state-file.js";
import { nameOf } from "../../topic-keys.js";
import type { Topics } from "../topics.js";
import { DAY_MS } from "./retention.js";

/** An answer lists at most this many topics, beginning with the archived topics. */
const MAX_TOPICS = 2_000;

/** `question` is a rule's topic or pattern, followed by a space and the rule's days. With 0 days, all events count. */
export async function storedHistory(topics: Topics, question: string, share: Share): Promise<StoredHistory[]> {
  const { host, kept, folders, replicas, rules } = topics;
  const [pattern = "", daysText] = question.split(" ");
  const days = Number(daysText);
  if (!isRulePattern(pattern) || !(days >= 0))
    throw new MeshError("MESH_E_BAD_ARGUMENT", "the body is not the topic of a rule and its days");
  const matches = (key: string) => ruleFor([{ topic: pattern }], nameOf(key)) !== undefined;
  const isArchived = (key: string) => Number(kept.limitsOf(key)?.archive === true);
  const onDisk = new Set(await folders.keysIn(host.self.mesh));
  // Include the pattern itself, because a keeper of `*` may have archived topics that are not on its disk.
  const keys = [...new Set([...onDisk, ...kept.named, `${host.self.mesh}/${pattern}`])]
    .filter(
      (key) => kept.has(key) && classifyName(key).kind !== "progress" && (matches(key) || matches(rules.rootOf(key))),
    )
    .sort((one, other) => isArchived(other) - isArchived(one));
  const all: StoredHistory[] = [];
  for (const key of keys.slice(0, MAX_TOPICS)) {
    await share.turn();
    const limits = kept.limitsOf(key)!;
    // A log that cannot be opened counts as empty. That failure has already been reported to the operator.
    const replica = onDisk.has(key) ? await replicas.open(key).catch(() => undefined) : undefined;
    const { log, archive } = replica ?? {};
    const objects = archive?.catalog.view?.objects;
    const old = objects?.filter(({ storedAtMs }) => days === 0 || host.clock.wallMs() - storedAtMs > days * DAY_MS);
    const bytes = log?.bytes ?? 0;
    all.push({
      topic: nameOf(key),
      days: limits.days,
      events: log?.held.distinctCount ?? 0,
      bytes,
      oldBytes:
        days === 0 ? bytes : limits.compact ? undefined : ((await log?.retention.bytesOlderThan(days * DAY_MS)) ?? 0),
      // A keeper that runs without its archive applies the rule to that archive once it has it again.
      archive:
        limits.archive || hasArchived(folders.of(key))
          ? { url: host.bucket?.url ?? "", bytes: sizeOf(objects), oldBytes: sizeOf(old) }
          : undefined,
    });
  }
  return all;
}

const sizeOf = (objects: readonly { readonly bytes: number }[] | undefined): number | undefined =>
  objects?.reduce((sum, { bytes }) => sum + bytes, 0);
