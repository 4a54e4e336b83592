/**
 * An idempotent producer, which behaves like Kafka's Java client. It has up to five batches under way, and repeats each
 * batch until the port has acknowledged it. It also loses answers, as a client does whose connection breaks.
 */
import { batchOf, ConnectionClosed, ErrorCode, partitionOfKey, type TestClient } from "@meshwork/kafka/testing";
import { KNOWS_PRODUCER } from "./excuses.js";
import type { Site } from "./site.js";
import { type KafkaWorld, TOPIC, type Written } from "./world.js";

const MAX_IN_FLIGHT = 5;
const TIMEOUT_MS = 3_000;
const FEW_KEYS = 4;
/** The log splits a batch with this many keys, so a power failure can leave a part of it. */
const MANY_KEYS = 14;
const TIMES = [0, -1, 1_700_000_000_000, 2 ** 47 + 1];

const RETRIABLE: readonly number[] = [
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.REQUEST_TIMED_OUT,
];

interface Pending {
  readonly partition: number;
  readonly records: readonly Written[];
  baseSequence?: number | undefined;
}

export const drawKey = ({ random }: KafkaWorld): string => `key${random.int(FEW_KEYS)}`;
export const drawValue = ({ random }: KafkaWorld, serial: number): string =>
  `{"serial":${serial},"text":"${"x".repeat(random.int(200))}"}`;

export class Producer {
  readonly #world: KafkaWorld;
  readonly #site: Site;
  readonly #name: string;
  /** The batches without an acknowledgement, oldest first. */
  #pending: Pending[] = [];
  #id: number | undefined;
  #sequences: number[] = [];
  #generation = 0;
  /** The time at which the producer gave up its previous id. */
  #sinceMs = 0;
  #client: TestClient | undefined;
  #isSending = false;

  constructor(world: KafkaWorld, site: Site) {
    this.#world = world;
    this.#site = site;
    this.#name = `the producer at ${site.name}`;
  }

  get pendingCount(): number {
    return this.#pending.length;
  }

  /** Whether the node has deleted the producer's last record before another keeper had it, so that no copy can come. */
  async waitsInVain(): Promise<boolean> {
    const { policy, copies } = this.#world.plan;
    const topic = this.#site.machine.node?.events.topic(TOPIC);
    return (
      ["retention", "compact"].includes(policy) &&
      copies > 0 &&
      topic?.isKept === true &&
      (await topic.lastAbsentOwnEvent(1)) > 0
    );
  }

  /** Sends a few new records. */
  produce(): void {
    const { random, plan, written, nowMs } = this.#world;
    const isLong = random.chance(0.05);
    const fallback = random.int(plan.partitions);
    const records = Array.from({ length: isLong ? MANY_KEYS : random.intBetween(1, 4) }, (_, index) => {
      const serial = written.length;
      const keys = plan.policy === "compact" ? [drawKey(this.#world)] : [drawKey(this.#world), null, Buffer.of(255)];
      const key = isLong ? `key${index}` : random.pick(keys);
      const record: Written = {
        ...{ serial, key, site: this.#site, atMs: nowMs, producer: `${this.#name} (${this.#generation})` },
        partition: plan.policy === "compact" ? partitionOfKey(plan.partitions, Buffer.from(key!)) : fallback,
        value: random.chance(0.1) ? null : drawValue(this.#world, serial),
        time: random.pick(TIMES),
        headers: [["id", `"serial":${serial}`], ...(random.chance(0.2) ? [["id", null] as const] : [])],
      };
      written.push(record);
      return record;
    });
    for (const partition of new Set(records.map((record) => record.partition!)))
      this.#pending.push({ partition, records: records.filter((record) => record.partition === partition) });
    if (!this.#isSending) void this.#sendAll();
  }

  async #sendAll(): Promise<void> {
    const { mesh, random } = this.#world;
    this.#isSending = true;
    for (let pauseMs = 100; this.#pending.length > 0 && this.#world.phase !== "over"; ) {
      const isDone = await this.#sendSome().catch((error) => {
        if (error instanceof ConnectionClosed) return false;
        throw error;
      });
      if (isDone) continue;
      await mesh.sleep(random.intBetween(pauseMs, 4 * pauseMs));
      pauseMs = Math.min(2 * pauseMs, this.#world.phase === "faults" ? 1_000 : 4_000);
    }
    this.#isSending = false;
  }

  /** Resolves with whether all batches that it has sent are acknowledged. */
  async #sendSome(): Promise<boolean> {
    const world = this.#world;
    if (this.#client?.stream.destroyed !== false) this.#client = await this.#site.connect("producer");
    const client = this.#client;
    this.#id ??= (await client.call("InitProducerId", { transactionalId: null })).producerId;
    const batches = this.#pending.slice(0, MAX_IN_FLIGHT);
    const answers = Promise.all(batches.map((batch) => this.#send(client, batch)));
    if (world.phase === "faults" && world.random.chance(0.2)) {
      world.mesh.clock.after(world.random.int(8), () => client.close());
      await answers;
      return false;
    }
    const failed = new Set<number>();
    for (const [index, { errorCode, baseOffset }] of (await answers).entries()) {
      const batch = batches[index]!;
      const serials = batch.records.map(({ serial }) => serial);
      world.log(`${this.#name} gets ${errorCode || `${batch.partition}/${baseOffset}`} for ${serials}`);
      if (errorCode === ErrorCode.NONE) this.#acknowledged(batch, baseOffset);
      else if (errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) this.#acknowledged(batch, undefined);
      else if (RETRIABLE.includes(errorCode) || failed.has(batch.partition)) failed.add(batch.partition);
      else return this.#beginAgain(errorCode, batch);
    }
    return failed.size === 0;
  }

  async #send(client: TestClient, batch: Pending) {
    const { partition, records } = batch;
    if (batch.baseSequence === undefined) {
      batch.baseSequence = this.#sequences[partition] ?? 0;
      this.#sequences[partition] = batch.baseSequence + records.length;
    } else this.#world.count("repeated batches");
    const bytes = batchOf(records, { producerId: this.#id!, producerEpoch: 0, baseSequence: batch.baseSequence });
    const topicData = [{ name: TOPIC, partitionData: [{ index: partition, records: bytes }] }];
    const { responses } = await client.call("Produce", { acks: -1, timeoutMs: TIMEOUT_MS, topicData });
    return responses[0]!.partitionResponses[0]!;
  }

  #acknowledged(batch: Pending, baseOffset: number | undefined): void {
    const world = this.#world;
    this.#pending = this.#pending.filter((each) => each !== batch);
    this.#violates(false);
    if (baseOffset !== undefined && baseOffset < 0) world.find("served/no-offset", `${this.#name} gets ${baseOffset}`);
    for (const [index, record] of batch.records.entries()) {
      const { serial } = record;
      record.acknowledgedAtMs = world.nowMs;
      world.count("acknowledged");
      const sighting = { serial, partition: batch.partition, offset: baseOffset! + index };
      if (baseOffset !== undefined) this.#site.saw(sighting);
    }
  }

  /** The port has lost track of the producer. The producer gives up the batches that it has sent, and takes a new id. */
  #beginAgain(errorCode: number, { records }: Pending): false {
    if (errorCode !== ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER || this.#violates(true))
      this.#world.find("served/refused", `${this.#name} gets the error ${errorCode} for ${records[0]!.serial}`);
    this.#pending = this.#pending.filter(({ baseSequence }) => baseSequence === undefined);
    this.#id = undefined;
    this.#sequences = [];
    this.#generation++;
    this.#sinceMs = this.#world.nowMs;
    return false;
  }

  #violates(isForgotten: boolean): boolean {
    const world = this.#world;
    return world.cases.violates(KNOWS_PRODUCER, { world, site: this.#site, sinceMs: this.#sinceMs }, isForgotten);
  }
}
