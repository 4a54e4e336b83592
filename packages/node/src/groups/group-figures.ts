/**
 * How far the groups and named readers of a topic are, as its keepers know it. They read what is new in `mesh.groups.sales` each time that somebody asks.
 * Questions that come before the answer is ready share it.
 *
 * Owner: Groups. Bound: the topics that this node keeps, and `MAX_SHOWN` groups of each.
 */
import type { Log, ReadOffset } from "@meshwork/log";
import { encodeEvent, failedTopicOf, type GroupFigures, groupsTopicOf, parseTopicKey } from "@meshwork/protocol";
import type { Directories } from "../directory/directories.js";
import type { KeptTopics } from "../kept-topics/kept-topics.js";
import { isLate } from "../kept-topics/topic-figures.js";
import { type GroupRecord, GroupRecords, recordKey } from "./group-records.js";
import { isMemberGone } from "./kept-group.js";
import { OldestEvents } from "./oldest-events.js";

const MAX_SHOWN = 50;
const STORE_MS = 10_000;

interface Known {
  readonly records: GroupRecords;
  readonly oldest: OldestEvents;
  after: string;
  /** Where the records were read to. */
  readonly place: ReadOffset;
  /** The last reading. The next one waits for it. */
  reading: Promise<void>;
}

export interface KnownGroupsOptions {
  readonly topics: KeptTopics;
  readonly directories: Directories;
}

export class KnownGroups {
  readonly #options: KnownGroupsOptions;
  readonly #topics: KeptTopics;
  readonly #known = new Map<string, Known>();
  readonly #running = new Map<string, Promise<readonly GroupFigures[]>>();

  constructor(options: KnownGroupsOptions) {
    this.#options = options;
    this.#topics = options.topics;
  }

  get size(): number {
    let size = 0;
    for (const { records } of this.#known.values()) size += records.size;
    return size;
  }

  of(key: string): Promise<readonly GroupFigures[]> {
    const running = this.#running.get(key);
    if (running !== undefined) return running;
    const figures = this.#figuresOf(key).finally(() => this.#running.delete(key));
    this.#running.set(key, figures);
    return figures;
  }

  /** Undefined if this node has no notes about groups of the topic. */
  async #knownOf(key: string): Promise<Known | undefined> {
    const groups = groupsTopicOf(key);
    if ((await this.#topics.logOf(groups)) === undefined) return undefined;
    const known = this.#known.get(key) ?? {
      records: new GroupRecords(),
      oldest: new OldestEvents(),
      after: "",
      place: {},
      reading: Promise.resolve(),
    };
    this.#known.set(key, known);
    known.reading = known.reading.catch(() => {}).then(() => this.#read(groups, known));
    await known.reading;
    return known;
  }

  async #read(groups: string, known: Known): Promise<void> {
    const { mesh, name } = parseTopicKey(groups);
    const options = { mesh, after: known.after, live: false, from: "disk", looks: true } as const;
    for await (const event of this.#topics.read(name, options, { includeExpired: true, place: known.place })) {
      known.records.add(event);
      if (!event.more) known.after = event.position;
    }
  }

  /** Without its keeper, nobody notes that a program has died. */
  #membersOf({ members }: Pick<GroupRecord, "members">): GroupRecord["members"] {
    const { directories } = this.#options;
    return members.filter(
      (member) => directories.byId(member.node) !== undefined && !isMemberGone(directories, member),
    );
  }

  /** Groups in which no program takes part, and for how long. */
  async idle(key: string): Promise<readonly Pick<GroupFigures, "name" | "idleMs">[]> {
    const records = [...((await this.#knownOf(key))?.records.entries() ?? [])];
    return records.flatMap(([record, noted]) => {
      const [kind, name = ""] = record.split("/");
      if (kind !== "group" || this.#membersOf(noted).length > 0) return [];
      return [{ name, idleMs: Math.max(0, Date.now() - noted.atMs) }];
    });
  }

  /** Resolves when the disk no longer has the group. */
  async forget(key: string, group: string): Promise<void> {
    const { records } = (await this.#knownOf(key)) ?? {};
    for (const record of [recordKey("again", group), recordKey("group", group)]) {
      if (records?.get(record) === undefined) continue;
      const changedAtMs = Math.max(records.latestMs + 1, Date.now());
      const deletion = encodeEvent({ key: record, body: undefined, changedAtMs });
      await this.#topics.store(groupsTopicOf(key), deletion, { copies: 0, timeoutMs: STORE_MS });
    }
  }

  async #figuresOf(key: string): Promise<readonly GroupFigures[]> {
    const log = await this.#topics.logOf(key);
    const known = await this.#knownOf(key);
    if (log === undefined || known === undefined) return [];
    const records = [...known.records.entries()].flatMap(([id, record]) => {
      const [kind, group = ""] = id.split("/");
      if (kind !== "group" && kind !== "reader") return [];
      const open = record.done.countDistinctLacking(log.held);
      return [{ ...record, id: `${id} ${record.begunMs}`, kind, name: group, open, isOpen: open > 0 } as const];
    });
    const oldest = await known.oldest.of(log, records);
    const found = await Promise.all(
      records.map(async (record): Promise<GroupFigures> => {
        const first = oldest.get(record.id);
        return {
          ...(await this.#countsOf(key, log, record)),
          ...(record.isOpen && { oldestMs: first === undefined ? 0 : Math.max(0, Date.now() - first.timeMs) }),
          // The keeper will soon delete it.
          ...(first !== undefined && { isLate: isLate(log, first, this.#topics.limitsOf(key) ?? {}) }),
        };
      }),
    );
    return found
      .sort((one, other) => other.waiting - one.waiting || (one.name < other.name ? -1 : 1))
      .slice(0, MAX_SHOWN);
  }

  async #countsOf(
    key: string,
    log: Log,
    {
      kind,
      name,
      open,
      done,
      again,
      atMs,
      ...noted
    }: GroupRecord & Pick<GroupFigures, "kind" | "name"> & { open: number },
  ): Promise<GroupFigures> {
    const failed = kind === "group" ? await this.#topics.logOf(failedTopicOf(key, name)) : undefined;
    const members = this.#membersOf(noted);
    const lost = done.countDistinctLacking(log.deleted);
    const running = members.length === 0 ? 0 : Math.min(noted.running, open);
    return {
      name,
      kind,
      // Also what has been deleted since. So it only grows.
      done: done.distinctCount,
      running,
      waiting: open - running,
      failed: failed === undefined ? 0 : again.countDistinctLacking(failed.held),
      members: members.length,
      ...(lost > 0 && { lost }),
      idleMs: Math.max(0, Date.now() - atMs),
    };
  }
}
