/**
 * A notice reports a problem that cannot be returned to any caller. The host words the message, and decides how often
 * to show it. Each `topic` is a key, such as `shop/sales`.
 */
import type { MeshError } from "@meshwork/protocol";

type Types = readonly string[];

export type Notice =
  /** A program has passed options that nothing reads. */
  | { kind: "unknown-options"; call: string; names: readonly string[]; known: readonly string[] }
  /** A listener of a table has thrown. */
  | { kind: "listener-threw"; error: unknown }
  /** A table lacks events that a limit of this keeper has deleted. */
  | { kind: "table-missed-events"; topic: string; keeper: string }
  /** This node cannot keep topics as it was told to. */
  | { kind: "cannot-keep"; error: MeshError }
  | { kind: "damaged-file"; topic: string; file: string }
  /** A keeper closes with events that its archive may lack. */
  | { kind: "unarchived-events"; error: MeshError }
  /** Objects of a topic are damaged or missing in its bucket. */
  | { kind: "damaged-archive"; topic: string; error: MeshError }
  /** A reader waits, and no node keeps its topic. */
  | { kind: "no-keeper"; topic: string; isRemote: boolean; isLeaf?: boolean }
  /** A program waits until a topic is complete, and no keeper can tell. */
  | { kind: "cannot-tell-complete"; topic: string; error: MeshError }
  /** This keeper could not store records of the roster. */
  | { kind: "roster-not-written"; error: unknown }
  /** An exchange with a keeper has failed, and will be retried. */
  | { kind: "replication-failed"; topic: string; keeper: string; error: unknown }
  /** A keeper has sent events that lack their writer's pass, signature or right. These events are dropped. */
  | { kind: "unproven-events"; topic: string; keeper: string; writer: string; lacks: "pass" | "signature" | "right" }
  /** A member claims to keep a topic that it may not read. */
  | { kind: "false-keeper"; topic: string; keeper: string }
  /** The option `keep` has these lists, but no signed rule protects the topic. `keeper` is the type of this node. */
  | { kind: "unsigned-lists"; topic: string; writers: Types | undefined; readers: Types | undefined; keeper: string }
  /** This node keeps a topic whose rule names only other types as its keepers. */
  | { kind: "unlisted-keeper"; topic: string; keepers: Types }
  /** A node has pushed records of groups that only keepers may write. They are left out. */
  | { kind: "foreign-records"; topic: string; writer: string }
  /** Two processes of one writer give their events the same names, because a running machine was copied. */
  | { kind: "copied-machine"; topic: string; writer: string }
  /** New events fill the topic's limit of bytes within a day. */
  | { kind: "short-history"; topic: string; mainWriter: string }
  /** A linked mesh has stored all that it may. */
  | { kind: "tenant-full"; realm: string; error: MeshError }
  /** This node closes, and no keeper has this many of its events. */
  | { kind: "unsent-events"; topic: string; count: number }
  /** This node closes, and another keeper may lack events that it has. */
  | { kind: "copies-not-passed-on"; topic: string; keeper: string; reason: string }
  /** The leader of a group has ended. With `stepsBack`, its disk has failed, and another keeper leads for a while. */
  | { kind: "leader-failed"; topic: string; group: string; error: unknown; stepsBack: boolean }
  /** A member of a group has found no leader for several seconds. The lease of `derive` has no `group`. */
  | { kind: "no-leader"; topic: string; group: string | undefined; error: unknown }
  /** The handler of a group has failed for the event with this id. */
  | { kind: "job-failed"; topic: string; group: string; id: string; attempt: number; error: unknown }
  /** `labels` of `derive` has failed for the deletion of a key, so the derived topic does not get the deletion. */
  | { kind: "deletion-not-derived"; topic: string; source: string; eventId: string; error: unknown }
  /** A rule has deleted the topic, so a group or a derivation of this node has ended. `what` names it. */
  | { kind: "ended-by-deletion"; topic: string; what: string; error: MeshError }
  /** A derived topic does not grow. `eventId` names the event of the source whose result has failed. */
  | { kind: "derive-stalled"; topic: string; source: string; eventId: string | undefined; error: unknown };
