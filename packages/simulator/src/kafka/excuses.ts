/** The cases in which the manual does not keep a promise, because a fault has taken data from a disk. */
import type { Site } from "./site.js";
import type { KafkaWorld, Written } from "./world.js";

/**
 * A retry can store a record again if the port has lost what it knew of the first attempt. The ledger's knowledge can
 * be rebuilt only from events that the node still has.
 */
export function mayBeStoredTwice(world: KafkaWorld, record: Written): boolean {
  const { site, serial, atMs, acknowledgedAtMs = Number.POSITIVE_INFINITY, producer } = record;
  const isMeanwhile = (harmMs: number) => atMs <= harmMs && harmMs <= acknowledgedAtMs;
  const deletesEvents = !world.isKeeper(site.name) || world.plan.policy !== "keep";
  const wasUnreadable = world.history
    .since(atMs)
    .some((each) => each.kind === "unreadable" && each.machine === site.name);
  const isLedgerLost = deletesEvents && site.harmsMs.ledger.some(isMeanwhile);
  return producer !== undefined && (world.isHarmed(serial) || isLedgerLost || wasUnreadable);
}

/** Whether a node may have counted the record as lost, at least for a while. */
export const mayHaveBeenLost = (world: KafkaWorld, { serial, atMs }: Written): boolean =>
  world.isHarmed(serial) || world.history.since(atMs).some(({ kind }) => kind === "unreadable");

/** Whether an operator may have given the record up. */
export const mayBeGivenUp = (world: KafkaWorld, record: Written): boolean =>
  world.hasAcceptedLoss && mayHaveBeenLost(world, record);

/** An event that was given up gets a new offset if it comes back. */
export const mayMove = (world: KafkaWorld, record: Written): boolean =>
  mayBeStoredTwice(world, record) || mayBeGivenUp(world, record);

/** Compaction at a keeper may have deleted this value for a newer one, which a fault has then destroyed. */
export const mayHaveGivenWay = (world: KafkaWorld, { key, atMs }: Written): boolean =>
  world.written.some((other) => other.key === key && other.atMs >= atMs && world.isHarmed(other.serial));

/** Whether the port may have begun a new range, or taken offsets back. It then also moves the commits of its groups. */
export function mayLoseOffsets({ plan }: KafkaWorld, { harmsMs }: Site): boolean {
  // Without the port, or on a full disk, the log can remove a file before the ledger has stored its offsets.
  const mayOutrun = plan.policy !== "keep" && (plan.mishaps.includes("no-port") || plan.faults.includes("full-disk"));
  return mayOutrun || harmsMs.log.length + harmsMs.ledger.length + plan.damages.length > 0;
}
