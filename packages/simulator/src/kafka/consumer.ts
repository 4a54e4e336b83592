/**
 * A consumer of all partitions at one port, which behaves like Kafka's Java client with `auto.offset.reset=earliest`.
 * After each new leader epoch, it asks where the epoch of its last record ends, and goes back if it is beyond that end
 * (KIP-320). The consumer judges each record as it arrives.
 */
import { ConnectionClosed, ErrorCode, type FetchedRecord, recordsIn, type TestClient } from "@meshwork/kafka/testing";
import { NEVER_GOES_BACK } from "./excuses.js";
import { GroupMember, type Place } from "./group-member.js";
import type { Site } from "./site.js";
import { type KafkaWorld, serialsIn, TOPIC, type Written } from "./world.js";

const MAX_WAIT_MS = 20_000;
/** Virtual time stands still while the port answers at once, so an endless series of such answers would hang the run. */
const MAX_FETCHES_AT_ONCE = 200;
const EARLIEST = -2;

const RETRIABLE: readonly number[] = [
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.OFFSET_NOT_AVAILABLE,
];

interface Receipt {
  readonly record: Written;
  readonly partition: number;
  readonly offset: number;
  /** The offsets of two receipts can be compared if they have the same lineage. */
  readonly lineage: string;
}

/** The consumer has to ask for the metadata again. */
class TryAgain extends Error {}

const textOf = (content: string | Buffer | null | undefined) => content && Buffer.from(content).toString("latin1");

const contentOf = ({ key, value, headers = [] }: Written | FetchedRecord): string =>
  JSON.stringify([key, value, ...headers.flat()].map(textOf));

export class Consumer {
  readonly name: string;
  readonly site: Site;
  /** All records in the order of their arrival, including those that have come again. */
  readonly received: Receipt[] = [];
  /** Whether the last Fetch has reached the end of each partition. */
  isAtEnd = false;
  readonly #world: KafkaWorld;
  readonly #member: GroupMember | undefined;
  readonly #maxBytes: number;
  #places: (Place | undefined)[];
  /** The number of fetches in a row that have ended with KAFKA_STORAGE_ERROR. */
  #failures = 0;
  /** The time of the last Fetch in which the port has accepted all offsets. */
  #acceptedAtMs = 0;

  constructor(world: KafkaWorld, site: Site, kind: "lone" | "group" | "new") {
    this.#world = world;
    this.site = site;
    this.name = `the ${kind} consumer at ${site.name}`;
    this.#member = kind === "group" ? new GroupMember(world, site) : undefined;
    this.#maxBytes = kind === "new" ? 2 ** 20 : world.random.pick([600, 2 ** 20, 2 ** 20]);
    this.#places = Array.from({ length: world.plan.partitions }, () => undefined);
  }

  async run(): Promise<void> {
    const world = this.#world;
    while (world.phase !== "over") {
      const client = await this.site.connect("consumer");
      await this.#consume(client).catch((error) => {
        if (!(error instanceof ConnectionClosed || error instanceof TryAgain)) throw error;
      });
      this.isAtEnd = false;
      client.close();
      // After a long pause, a restored port has given the consumer's next offsets to other records.
      const isLong = world.phase === "faults" && world.random.chance(0.3);
      await world.mesh.sleep(world.random.int(isLong ? 12_000 : 1_000));
    }
  }

  async #consume(client: TestClient): Promise<void> {
    const world = this.#world;
    const topic = (await client.call("Metadata", { topics: [{ name: TOPIC }] })).topics[0]!;
    this.#check(topic.errorCode || topic.partitions[0]!.errorCode);
    const epoch = topic.partitions[0]!.leaderEpoch;
    // A member of a group remembers nothing, like a program that starts again.
    const places = this.#member === undefined ? this.#places : await this.#member.join(client);
    if (places === undefined) return;
    this.#places = places;
    for (const partition of places.keys()) await this.#validate(client, partition, epoch);
    for (let [fetches, idle] = [0, 0]; world.phase !== "over"; fetches++) {
      const { nowMs } = world;
      const hasMoved = await this.#fetch(client, epoch, fetches === 0 ? 0 : MAX_WAIT_MS);
      idle = world.nowMs > nowMs ? 0 : idle + 1;
      if (idle > MAX_FETCHES_AT_ONCE) {
        world.find("served/spins", `${this.name} gets endless answers at once at ${JSON.stringify(places)}`);
        await world.mesh.sleep(MAX_WAIT_MS);
      }
      if (hasMoved && (await this.#member?.commit(client, places as Place[])) === false) return;
      if (this.#failures > 0) await world.mesh.sleep(250 * 2 ** Math.min(this.#failures, 5));
      // A slow consumer lets compaction and retention overtake it.
      if (world.phase === "faults" && world.random.chance(0.15)) await world.mesh.sleep(world.random.int(4_000));
    }
  }

  #check(errorCode: number): void {
    if (errorCode === ErrorCode.NONE) return;
    this.#world.log(`${this.name} gets the error ${errorCode}`);
    if (!RETRIABLE.includes(errorCode)) this.#world.find("served/refused", `${this.name} gets the error ${errorCode}`);
    throw new TryAgain();
  }

  async #validate(client: TestClient, partition: number, currentLeaderEpoch: number): Promise<void> {
    const place = this.#places[partition];
    if (place === undefined || place.epoch < 0) return;
    const partitions = [{ partition, currentLeaderEpoch, leaderEpoch: place.epoch }];
    const { topics } = await client.call("OffsetForLeaderEpoch", { topics: [{ topic: TOPIC, partitions }] });
    const { errorCode, endOffset, leaderEpoch } = topics[0]!.partitions[0]!;
    this.#check(errorCode);
    this.#judgePlace(endOffset < place.offset, false, `from ${partition}/${place.offset} to ${endOffset}`);
    if (endOffset >= place.offset) return;
    this.#places[partition] = endOffset < 0 ? undefined : { offset: endOffset, epoch: leaderEpoch };
  }

  #judgePlace(goesBack: boolean, isFetch: boolean, how: string): void {
    const world = this.#world;
    if (goesBack) world.log(`${this.name} goes back ${how}`);
    world.count("resets", Number(goesBack));
    const sinceMs = this.#member?.committedAtMs ?? this.#acceptedAtMs;
    if (world.cases.violates(NEVER_GOES_BACK, { world, site: this.site, sinceMs, isFetch }, goesBack))
      world.find("offsets/given-up", `${this.name} has to go back ${how}`);
  }

  async #earliest(client: TestClient, partitionIndex: number, currentLeaderEpoch: number): Promise<Place> {
    const partitions = [{ partitionIndex, currentLeaderEpoch, timestamp: EARLIEST }];
    const { topics } = await client.call("ListOffsets", { replicaId: -1, topics: [{ name: TOPIC, partitions }] });
    const { errorCode, offset } = topics[0]!.partitions[0]!;
    this.#check(errorCode);
    return { offset, epoch: -1 };
  }

  /** Resolves with whether the consumer has got on. */
  async #fetch(client: TestClient, currentLeaderEpoch: number, maxWaitMs: number): Promise<boolean> {
    const places = this.#places;
    for (const at of places.keys()) places[at] ??= await this.#earliest(client, at, currentLeaderEpoch);
    const partitions = places.map((place, partition) => ({
      ...{ partition, currentLeaderEpoch, fetchOffset: place!.offset, partitionMaxBytes: this.#maxBytes },
    }));
    const request = { maxWaitMs, minBytes: 1, topics: [{ topic: TOPIC, partitions }] };
    const { nowMs } = this.#world;
    const answers = (await client.call("Fetch", request)).responses[0]!.partitions;
    let hasMoved = false;
    for (const { partitionIndex: partition, errorCode, records: bytes } of answers) {
      const from = places[partition]!.offset;
      const { records, next, epoch } = recordsIn(bytes, from);
      const isOutOfRange = errorCode === ErrorCode.OFFSET_OUT_OF_RANGE;
      this.#judgePlace(isOutOfRange, true, `from ${partition}/${from} to the start`);
      if (isOutOfRange) places[partition] = undefined;
      if (next === from) continue;
      const serials = records.map((record) => this.#receive(record, partition));
      this.#world.log(`${this.name} gets ${partition}/${from} to ${next} in epoch ${epoch}: ${serials}`);
      this.#checkHoles(next - from - records.length, `${partition}/${from}`);
      places[partition] = { offset: next, epoch };
      hasMoved = true;
    }
    this.isAtEnd = answers.every((each) => places[each.partitionIndex]?.offset === each.highWatermark);
    if (answers.every(({ errorCode }) => errorCode === ErrorCode.NONE)) this.#acceptedAtMs = nowMs;
    const codes = new Set<number>(answers.map(({ errorCode }) => errorCode));
    this.#failures = codes.delete(ErrorCode.KAFKA_STORAGE_ERROR) ? this.#failures + 1 : 0;
    if (this.#failures > 0) this.#world.count("waits for a repair");
    for (const code of codes) if (code !== ErrorCode.OFFSET_OUT_OF_RANGE) this.#check(code);
    return hasMoved && !places.includes(undefined);
  }

  #checkHoles(count: number, where: string): void {
    const { plan, hasAcceptedLoss } = this.#world;
    if (count === 0) return;
    this.#world.count("holes", count);
    if (["keep", "archive"].includes(plan.policy) && !hasAcceptedLoss)
      this.#world.find("consumed/hole", `${this.name} passes ${count} offsets without a record after ${where}`);
  }

  #receive(fetched: FetchedRecord, partition: number): number {
    const world = this.#world;
    const [serial = -1] = serialsIn(`${fetched.value}${fetched.headers[0]?.[1]}`);
    const record = world.written[serial];
    const isSame =
      record !== undefined &&
      contentOf(record) === contentOf(fetched) &&
      (record.time ?? fetched.time) === fetched.time &&
      (record.partition ?? partition) === partition;
    if (!isSame) world.find("stored/changed", `${this.name} gets ${contentOf(fetched)} in partition ${partition}`);
    if (record === undefined) return serial;
    world.count("fetched");
    this.site.saw({ serial, partition, offset: fetched.offset, epoch: fetched.leaderEpoch });
    this.received.push({ record, partition, offset: fetched.offset, lineage: this.site.lineageOf(fetched.offset) });
    return serial;
  }
}
