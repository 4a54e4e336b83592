/** The only member of a consumer group. It joins, commits, and judges the offsets that the port gives back to it. */
import { ErrorCode, type TestClient } from "@meshwork/kafka/testing";
import { KEEPS_COMMITS } from "./excuses.js";
import type { Site } from "./site.js";
import { type KafkaWorld, TOPIC } from "./world.js";

/** The next offset of a partition, and the epoch of the record before it. An unknown epoch is -1. */
export interface Place {
  readonly offset: number;
  readonly epoch: number;
}

/** A static member replaces its earlier self at once, so the run does not wait for a session to end. */
const MEMBER = { groupId: "billing", groupInstanceId: "billing-1" };
const SESSION_MS = 120_000;

export class GroupMember {
  /** The time at which the member sent the last commit that the port has acknowledged. */
  committedAtMs = 0;
  readonly #world: KafkaWorld;
  readonly #site: Site;
  #memberId = "";
  #generationId = -1;
  /** The last commit that the port has acknowledged, followed by the later commits, which may be stored too. */
  #commits: string[];

  constructor(world: KafkaWorld, site: Site) {
    this.#world = world;
    this.#site = site;
    this.#commits = [Array(world.plan.partitions).fill(-1).join()];
  }

  /** Resolves with the committed place of each partition, or with undefined if the member has to try again. */
  async join(client: TestClient): Promise<(Place | undefined)[] | undefined> {
    const world = this.#world;
    const timeouts = { sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs: SESSION_MS };
    const protocols = [{ name: "all" }];
    const joined = await client.call("JoinGroup", { ...MEMBER, ...timeouts, protocolType: "consumer", protocols });
    const { memberId, generationId } = joined;
    if (joined.errorCode !== ErrorCode.NONE) return undefined;
    const synced = await client.call("SyncGroup", { ...MEMBER, memberId, generationId, assignments: [{ memberId }] });
    if (synced.errorCode !== ErrorCode.NONE) return undefined;
    [this.#memberId, this.#generationId] = [memberId, generationId];
    const topics = [{ name: TOPIC, partitionIndexes: [...Array(world.plan.partitions).keys()] }];
    const [group] = (await client.call("OffsetFetch", { groups: [{ groupId: MEMBER.groupId, topics }] })).groups;
    const partitions = group!.topics[0]?.partitions ?? [];
    if (group!.errorCode !== ErrorCode.NONE || partitions.some(({ errorCode }) => errorCode)) return undefined;
    const found = partitions.map(({ committedOffset }) => committedOffset).join();
    world.log(`the group at ${this.#site.name} resumes at ${found}`);
    world.count("resumed commits");
    const since = { world, site: this.#site, sinceMs: this.committedAtMs };
    if (world.cases.violates(KEEPS_COMMITS, since, !this.#commits.includes(found)))
      world.find("consumed/wrong-commit", `the group at ${this.#site.name} gets ${found} for ${this.#commits[0]}`);
    return partitions.map(({ committedOffset: offset, committedLeaderEpoch: epoch }) =>
      offset < 0 ? undefined : { offset, epoch },
    );
  }

  /** Resolves with false if the member has to join again. */
  async commit(client: TestClient, places: readonly Place[]): Promise<boolean> {
    const text = places.map(({ offset }) => offset).join();
    const partitions = places.map(({ offset, epoch }, partitionIndex) => ({
      ...{ partitionIndex, committedOffset: offset, committedLeaderEpoch: epoch },
    }));
    const member = { ...MEMBER, memberId: this.#memberId, generationIdOrMemberEpoch: this.#generationId };
    const { nowMs } = this.#world;
    this.#commits.push(text);
    const { topics } = await client.call("OffsetCommit", { ...member, topics: [{ name: TOPIC, partitions }] });
    if (topics[0]!.partitions.some(({ errorCode }) => errorCode)) return false;
    [this.#commits, this.committedAtMs] = [[text], nowMs];
    return true;
  }
}
