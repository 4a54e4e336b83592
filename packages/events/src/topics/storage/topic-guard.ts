/**
 * Tells a topic's log what its deletions have to prove: how much time has passed, and whether the archive has the
 * events. A node that has once archived the topic deletes nothing of it without that archive, until the operator runs
 * `mesh archive forget`.
 *
 * A `Replica` owns the guard.
 */

import { MeshError } from "@meshwork/base";
import { type DeletionGuard, type Folder, type Log, type LogFile, type Position, writerOf } from "@meshwork/log";
import type { Archive } from "../../archive/archive.js";
import { hasArchived } from "../../archive/state-file.js";
import type { EventsHost } from "../../host.js";
import { isPlausible } from "../../time/mesh-clock.js";
import type { RetentionClock } from "../../time/retention-clock.js";
import { nameOf } from "../../topic-keys.js";
import { DeletedRequests } from "./deleted-requests.js";
import { FileAges } from "./file-ages.js";

interface TopicGuardOptions {
  readonly host: EventsHost;
  readonly key: string;
  readonly folder: Folder;
  readonly clock: RetentionClock;
  /** Whether the option `keep` says that the topic has an archive. */
  readonly wantsArchive: boolean;
  readonly archive: () => Archive | undefined;
}

export class TopicGuard implements DeletionGuard {
  readonly ages: FileAges;
  /** This field is set when the log has opened. */
  requests: DeletedRequests | undefined;
  /** Whether this node has archived the topic, and now runs without an archive for it. */
  lacksArchive: boolean;
  readonly #options: TopicGuardOptions;
  readonly #openedAtMs: number;
  #hadAgeLimit = false;

  constructor(options: TopicGuardOptions) {
    this.#options = options;
    this.ages = new FileAges(options.folder, options.clock);
    this.lacksArchive = !(options.wantsArchive && options.host.bucket !== undefined) && hasArchived(options.folder);
    this.#openedAtMs = options.host.clock.nowMs();
  }

  /** Tells readers and the operator that the keeper runs without its archive. Undefined if it does not. */
  get archiveFailure(): { readonly error: MeshError; readonly failingMs: number } | undefined {
    if (!this.lacksArchive) return undefined;
    const { host, key } = this.#options;
    const why = `the keeper has archived ${key}, and now runs without that archive`;
    const hint = `keep the topic with archive again, or give up the archived events with mesh archive forget ${nameOf(key)}`;
    const failingMs = Math.round(host.clock.nowMs() - this.#openedAtMs);
    return { error: new MeshError("MESH_E_ARCHIVE", why, { hint }), failingMs };
  }

  open(log: Log): void {
    const { host, key, clock, folder } = this.#options;
    this.requests = new DeletedRequests(folder, log, writerOf(host.self.id));
    // The age of the time 0 is the time of the log's newest event.
    clock.witness(log.retention.ageOf(0));
    this.ages.open(log);
    if (!this.lacksArchive) return;
    const why = `this node has archived ${key}, and now runs without that archive, so it deletes none of the topic's events until you run mesh archive forget ${nameOf(key)}`;
    const hint = "If the archive was dropped by mistake, keep the topic with archive again.";
    host.report({ kind: "archive-dropped", topic: key, error: new MeshError("MESH_E_ARCHIVE", why, { hint }) }, () =>
      hasArchived(folder),
    );
  }

  /** Call this when the log has opened, and every few seconds. */
  check(hasAgeLimit: boolean): void {
    const { folder, clock } = this.#options;
    this.lacksArchive &&= hasArchived(folder);
    this.ages.mark();
    if (hasAgeLimit) clock.watch();
    if (hasAgeLimit && !this.#hadAgeLimit) this.ages.store();
    this.#hadAgeLimit = hasAgeLimit;
  }

  needsArchive(): boolean {
    return this.#options.wantsArchive || this.lacksArchive;
  }

  /** If the bucket fails, the events stay. The archive reports such a failure with its next request. */
  async readBack(events: Position): Promise<boolean> {
    const reading = this.#options.archive()?.readBack.events(events);
    return (await reading?.catch(() => false)) ?? false;
  }

  beforeDeleting(events: () => Promise<Position> | Position): Promise<void> | undefined {
    return this.requests?.add(events);
  }

  heldMs(file: LogFile, newestMs: number): number {
    return this.ages.heldMs(file, newestMs);
  }

  passedMs(timeMs: number, file: LogFile): number {
    return isPlausible(timeMs) ? this.#options.clock.sinceTime(timeMs) : this.ages.heldMs(file, timeMs);
  }

  passedSince(timeMs: number, isWitnessed: boolean): number {
    return this.#options.clock.sinceTime(timeMs, isWitnessed ? Number.POSITIVE_INFINITY : timeMs);
  }
}
