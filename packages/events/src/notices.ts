/**
 * A notice reports a problem that cannot be returned to any caller. The node that uses this package turns the notice
 * into a message, and decides how often to show it. Each `topic` includes the mesh's name, as in `shop/sales`.
 */
import type { MeshError } from "@meshwork/base";

type Types = readonly string[];

export type Notice =
  /** A program has passed unknown options, which are ignored. */
  | { kind: "unknown-options"; call: string; names: readonly string[]; known: readonly string[] }
  /** This disk lacks recent events of this node, whose idempotency keys the node therefore does not know. */
  | { kind: "keys-lost"; topic: string }
  /** A listener of a table has thrown. */
  | { kind: "listener-threw"; error: unknown }
  /** A table lacks events, because the keeper's retention limit deleted them before the table read them. */
  | { kind: "table-missed-events"; topic: string; keeper: string }
  /** The node no longer follows a table, so its copy gets old while no program has the table open. */
  | { kind: "table-not-followed"; topic: string; why: string }
  /** A reader goes on without events that are lost. `reader` describes it, and `error` describes the events. */
  | { kind: "events-lost"; topic: string; reader: string; error: MeshError }
  /** This node cannot keep a topic as configured, for example because its disk or its bucket has failed. */
  | { kind: "cannot-keep"; error: MeshError }
  | { kind: "damaged-file"; topic: string; file: string }
  /** This node has replaced a damaged or missing object or file, which `what` names. Nothing was lost. */
  | { kind: "repaired"; topic: string; what: string }
  /** A topic has missing events when its log opens, or a keeper has heard of further missing events. */
  | { kind: "missing-events"; topic: string; count: number }
  /** A keeper closes with events that its archive may lack. */
  | { kind: "unarchived-events"; error: MeshError }
  /** Objects of a topic are damaged or missing in its bucket. */
  | { kind: "damaged-archive"; topic: string; error: MeshError }
  /** A keeper with an empty disk has taken over an archive, and cannot tell whether the newest objects are missing. */
  | { kind: "unconfirmed-archive"; error: MeshError }
  /** A topic's archive belongs to another mesh of the same name. */
  | { kind: "foreign-archive"; error: MeshError }
  /** The node deletes less than its limits say, because it doubts its clock or runs without a topic's archive. */
  | { kind: "deletions-held"; error: MeshError }
  /** A reader waits, and no node keeps its topic. */
  | { kind: "no-keeper"; topic: string; isRemote: boolean; isLeaf?: boolean }
  /** A program is waiting for a topic to be complete, but no keeper of the roster can answer the query. */
  | { kind: "cannot-tell-complete"; topic: string; error: MeshError }
  /** This keeper could not store records of the roster. */
  | { kind: "roster-not-written"; error: unknown }
  /** The site with this name belonged to the mesh before the roster began, so the roster may lack other sites. */
  | { kind: "young-roster"; site: string }
  /** An exchange with a keeper has failed, and will be retried. */
  | { kind: "replication-failed"; topic: string; keeper: string; error: unknown }
  /**
   * A keeper has sent events for which the writer's pass or signature is missing, or whose writer may not write to the
   * topic. These events are dropped.
   */
  | { kind: "unproven-events"; topic: string; keeper: string; writer: string; lacks: "pass" | "signature" | "right" }
  /** A member claims to keep a topic that it may not read. */
  | { kind: "false-keeper"; topic: string; keeper: string }
  /**
   * The option `keep` restricts the topic's `writers` or `readers`, but no signed rule protects the topic. `keeper` is
   * the type of this node.
   */
  | { kind: "unsigned-lists"; topic: string; writers: Types | undefined; readers: Types | undefined; keeper: string }
  /** The option `keep` or `follow` names a topic that a rule forbids this node to keep or to read. */
  | { kind: "forbidden-topic"; topic: string; why: string }
  /**
   * A node that is not a keeper has pushed records of a group's progress, which only keepers may write. The records are
   * dropped.
   */
  | { kind: "foreign-records"; topic: string; writer: string }
  /** Two processes of one writer produce the same event ids, because a running virtual machine was cloned. */
  | { kind: "copied-machine"; topic: string; writer: string }
  /** No keeper can tell which events of `writer` a reader's position covers, so the reader may get some again. */
  | { kind: "unclear-position"; topic: string; writer: string }
  /** The topic's size limit is so low that the keeper holds less than one day of events. */
  | { kind: "short-history"; topic: string; mainWriter: string }
  /** A linked mesh has used up its storage quota at this keeper. */
  | { kind: "tenant-full"; realm: string; error: MeshError }
  /** This node is closing, and `count` of its events have not reached any keeper. */
  | { kind: "unsent-events"; topic: string; count: number }
  /**
   * This keeper is closing, and some of its events may not have been copied to the keeper that the field `keeper`
   * names.
   */
  | { kind: "copies-not-passed-on"; topic: string; keeper: string; reason: string }
  /**
   * This keeper has stopped leading a group because of an error. If `stepsBack` is true, the error came from its disk,
   * and another keeper leads the group for a while.
   */
  | { kind: "leader-failed"; topic: string; group: string; error: unknown; stepsBack: boolean }
  /**
   * A worker has found no leader for several seconds. `group` is undefined if the worker is waiting for a lease, which
   * is the exclusive right to compute a derived topic.
   */
  | { kind: "no-leader"; topic: string; group: string | undefined; error: unknown }
  /** A topic has delayed events, and one of its keepers runs a version that would not hold them back. */
  | { kind: "keeper-ignores-delays"; error: MeshError }
  /** This keeper holds events for longer than its limit `days` says, because a delayed event is due only at `dueMs`. */
  | { kind: "kept-for-delays"; topic: string; dueMs: number }
  /** The keepers have deleted `count` delayed jobs of a group before the jobs have run. */
  | { kind: "delayed-jobs-lost"; topic: string; group: string; count: number }
  /** A part of a group's record is full, so the group holds events back. With `isOmitted`, the record lacks data. */
  | { kind: "group-record-full"; topic: string; group: string; part: "pauses" | "lanes" | "parked"; isOmitted: boolean }
  /** The handler of a group has failed for the event with this id. */
  | { kind: "job-failed"; topic: string; group: string; id: string; attempt: number; error: unknown }
  /** An operator has retried a failed event that cannot run, because it has expired or its content is deleted. */
  | { kind: "retry-not-run"; topic: string; group: string; id: string; hasExpired: boolean }
  /** Somebody else uses the name of a reader that runs on this node. */
  | { kind: "reader-used-twice"; topic: string; reader: string; otherNode: string }
  /** A keeper of an earlier version leads the group, and lacks something that this node's worker needs. */
  | { kind: "old-leader"; topic: string; group: string; leader: string; lacks: "filters" | "pauses" }
  /**
   * A source event deletes a key, but the deletion was not copied to the derived topic. The program's `labels`
   * callback, which computes the key in the derived topic, has thrown or returned no key for that event.
   */
  | { kind: "deletion-not-derived"; topic: string; source: string; eventId: string; error: unknown }
  /** A result of `derive` is stored, but the rule of its topic may delete it after `days`, before it is due. */
  | { kind: "result-due-too-late"; topic: string; source: string; eventId: string; days: number }
  /**
   * A rule has deleted the topic, so this node has stopped working for a group or computing a derived topic. `what`
   * describes the work that has stopped.
   */
  | { kind: "ended-by-deletion"; topic: string; what: string; error: MeshError }
  /**
   * A derived topic is making no progress. `eventId` identifies the source event whose result could not be computed.
   */
  | { kind: "derive-stalled"; topic: string; source: string; eventId: string | undefined; error: unknown };
