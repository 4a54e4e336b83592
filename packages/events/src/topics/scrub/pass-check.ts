/**
 * Makes sure that a keeper has the pass of each writer whose events it stores, because readers drop the events of a
 * writer without a pass. The check compares the log's writers with the file `.passes`, so it notices any kind of damage
 * to that file. It gets a missing pass from memory, the connected writer, the other keepers or the archive.
 *
 * A `Scrub` owns this class. It holds the ids of the writers whose passes nobody could supply, until their topic is
 * checked again.
 */

import { MeshError, Serial, within } from "@meshwork/base";
import { Incarnations, type Log, writerOf } from "@meshwork/log";
import { learnArchivedPasses } from "../../archive/archived-passes.js";
import type { EventsHost } from "../../host.js";
import { realmOf } from "../../topic-keys.js";
import type { TopicRealms } from "../access/realms.js";
import type { WriterPasses } from "../access/writer-passes.js";
import type { Replica } from "../storage/replica.js";
import type { Replicas } from "../storage/replicas.js";

const ANSWER_MS = 2_000;

/** The parts of `Topics` that the check of passes needs. */
export interface CheckedTopics {
  readonly host: EventsHost;
  readonly realms: TopicRealms;
  readonly passes: WriterPasses;
  readonly replicas: Replicas;
}

export class PassCheck {
  readonly #topics: CheckedTopics;
  readonly #signal: AbortSignal;
  readonly #onRepaired: (key: string) => void;
  /** For each checked replica, the writers without a pass, and the keepers that were asked for their passes. */
  readonly #checked = new WeakMap<Replica, { readonly lacking: readonly string[]; readonly keepers: string }>();
  /** The time at which the file of each realm was last read. */
  readonly #readAtMs = new Map<string, number>();
  readonly #runs = new Serial(async () => {
    // The next tick tries again, and the next round reports a disk that keeps failing.
    for (const replica of this.#topics.replicas.opened)
      if (this.#isDue(replica)) await this.run(replica).catch(() => {});
  });

  constructor(topics: CheckedTopics, signal: AbortSignal, onRepaired: (key: string) => void) {
    this.#topics = topics;
    this.#signal = signal;
    this.#onRepaired = onRepaired;
  }

  /** Counts the lost passes that make reads fail. A read needs none for a revoked writer, or for deleted events. */
  countLacking(replica: Replica): number {
    const { key, log } = replica;
    const { passes, realms } = this.#topics;
    const isNeeded = (id: string): boolean =>
      !realms.admissionOf(realmOf(key))?.isRevoked(id) && log.readable.onlyWriter(writerOf(id)).count > 0;
    return this.#checked.get(replica)?.lacking.filter((id) => passes.lacks(key, id) && isNeeded(id)).length ?? 0;
  }

  /** Whether the replica was never checked, or lacks passes that a keeper which has not been asked may have. */
  #isDue(replica: Replica): boolean {
    const checked = this.#checked.get(replica);
    if (checked === undefined) return this.#needsPasses(replica);
    return checked.lacking.length > 0 && checked.keepers !== keepersOf(replica);
  }

  #needsPasses({ key, limits }: Replica): boolean {
    return limits !== undefined && this.#topics.realms.isClosed(realmOf(key));
  }

  /**
   * Writes the passes that are in memory to the file again, if the file has lost them since it was loaded. All topics
   * of a realm share the file, so this method does nothing if it has read the file within `freshMs`.
   */
  async restoreFile(key: string, freshMs: number): Promise<void> {
    const nowMs = this.#topics.host.clock.nowMs();
    if (nowMs - (this.#readAtMs.get(realmOf(key)) ?? Number.NEGATIVE_INFINITY) < freshMs) return;
    this.#readAtMs.set(realmOf(key), nowMs);
    if ((await this.#topics.passes.restoreFile(key)) > 0) this.#reportRepair(key);
  }

  /** Checks the open topics that are due. Never rejects. */
  runDue(): Promise<void> {
    return this.#topics.replicas.opened.some((replica) => this.#isDue(replica))
      ? this.#runs.request()
      : Promise.resolve();
  }

  idle(): Promise<void> {
    return this.#runs.idle();
  }

  async run(replica: Replica): Promise<void> {
    if (!this.#needsPasses(replica)) return;
    const { host, passes } = this.#topics;
    const { key, log, archive, replicator } = replica;
    const keepers = keepersOf(replica);
    const known = new Map(passes.idsOf(key).map((id) => [writerOf(id), id]));
    const wanted: string[] = [];
    for (const writer of [...log.held.writers]) {
      // The id in the file may itself be damaged, so trust it only if its pass is valid.
      const listed = known.get(writer);
      const id = listed !== undefined && !passes.lacks(key, listed) ? listed : await idOf(log, writer, this.#signal);
      if (id !== undefined && !passes.provesRight(key, id)) wanted.push(id);
      await host.shares.own.turn();
      this.#signal.throwIfAborted();
    }
    const lacking = (): string[] => wanted.filter((id) => passes.lacks(key, id));
    const lacked = lacking().length;
    if (wanted.length > 0) await passes.reload(key, wanted);
    for (const { id, name = id } of wanted.length > 0 ? replicator.keepers : [])
      await within(host.clock, ANSWER_MS, passes.askForRights(key, { id, name }, wanted), this.#signal);
    // The archive reports its own failures, and the next round asks it again.
    if (archive !== undefined && lacking().length > 0)
      await within(
        host.clock,
        5 * ANSWER_MS,
        archive.catalog.look().then(() => learnArchivedPasses(archive.context, archive.catalog, lacking())),
        this.#signal,
      );
    const left = lacking();
    this.#checked.set(replica, { lacking: left, keepers });
    if (left.length < lacked) {
      await passes.sync(key, wanted);
      this.#reportRepair(key);
    }
    if (this.countLacking(replica) === 0) return;
    const writers = left.length === 1 ? `the writer ${left[0]}` : `${left.length} writers`;
    const why = `${passes.pathOf(key)} lacks the pass of ${writers}, so readers of ${key} cannot verify their events`;
    const hint =
      "Start another keeper of the topic or the writer, or restore the file from a backup and restart the node.";
    const error = new MeshError("MESH_E_UNPROVEN_EVENTS", why, { hint });
    host.report({ kind: "missing-passes", topic: key, error }, () => replica.isOpen && this.countLacking(replica) > 0);
  }

  #reportRepair(key: string): void {
    this.#topics.host.report({ kind: "repaired", topic: key, what: `a pass in ${this.#topics.passes.pathOf(key)}` });
    this.#onRepaired(key);
  }
}

const keepersOf = ({ replicator }: Replica): string => replicator.keepers.map(({ id, boot }) => id + boot).join();

/** Positions name a writer only by a prefix of its id, so this function reads the whole id from one of its batches. */
async function idOf(log: Log, writer: string, signal: AbortSignal): Promise<string | undefined> {
  const others = log.seen.without(log.heldOf(writer)).rebasedOn(new Incarnations(log.seen.incarnations));
  for await (const batches of log.read(others, { signal })) {
    const id = batches.find((batch) => batch.writer === writer)?.id;
    if (id !== undefined) return id;
  }
  return undefined;
}
