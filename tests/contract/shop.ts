/**
 * The scene of each promise: the keeper `office` appends sales, and a consumer's program processes them at another node.
 * Everything runs on virtual time.
 */
import { type AppendOptions, askForStatus } from "@meshwork/events";
import type { VirtualMesh, VirtualNode } from "@meshwork/events/testing";
import { newestGroups } from "@meshwork/protocol";
import { type Consumer, type Got, type Job, type Program, TOPIC } from "./consumer.js";
import { DERIVED_TOPIC } from "./consumers/library.js";

export type Place = "member" | "leaf";

/** Within this time, a new node learns of the keeper and the keeper learns of the node. */
const MEETING_MS = 1_000;
/** Within this time, a consumer gets an event that it must not get, and the keepers store its last confirmation. */
const SETTLE_MS = 1_500;

/** A leaf publishes the progress of its sink only once a minute. */
const PUBLISH_MS = 70_000;

interface Figures {
  /** The number of events that the consumer has not finished. */
  readonly open: number;
  readonly failed: number;
}

export const range = (count: number, first = 0): string[] => Array.from({ length: count }, (_, n) => `${first + n}`);

export class Shop {
  readonly mesh: VirtualMesh;
  readonly consumer: Consumer;
  office: VirtualNode;
  /** The node at which the consumer's program runs. */
  node: VirtualNode;
  /** The events that the programs have begun to process, including repeats. */
  readonly begun: Got[] = [];
  /** The bodies of the events that a program has processed to the end. */
  readonly finished: string[] = [];
  /** What a program does with each event. */
  process: (event: Got) => Promise<unknown> = async () => {};
  readonly #place: Place;

  private constructor(mesh: VirtualMesh, consumer: Consumer, place: Place) {
    this.mesh = mesh;
    this.consumer = consumer;
    this.#place = place;
    this.office = mesh.start("office", { keep: [TOPIC, DERIVED_TOPIC] });
    this.node = this.#start("first");
  }

  static async open(mesh: VirtualMesh, consumer: Consumer, place: Place): Promise<Shop> {
    const shop = new Shop(mesh, consumer, place);
    await mesh.sleep(MEETING_MS);
    return shop;
  }

  #start(name: string): VirtualNode {
    return this.mesh.start(name, this.#place === "leaf" ? { leaf: {} } : this.consumer.machine);
  }

  /** Call this when the consumer's node has ended. If the consumer can move, the new node has another disk. */
  async replaceNode(): Promise<void> {
    this.node = this.#start(this.consumer.staysAtNode ? "first" : "second");
    await this.mesh.sleep(MEETING_MS);
  }

  async restartOffice(): Promise<void> {
    this.office = this.mesh.start("office");
    await this.mesh.sleep(MEETING_MS);
  }

  /** Returns the figures that `mesh topics` shows for the consumer. */
  async #figures(): Promise<Figures> {
    const { answers } = await askForStatus(
      this.office,
      this.office.members.entries().filter(({ record }) => record.keeps),
      TOPIC,
    );
    const groups = newestGroups(answers.map(({ status }) => status.groups ?? []));
    const sessions = answers.flatMap(({ status }) => status.sessions ?? []);
    const sum = (counts: readonly number[]) => counts.reduce((total, count) => total + count, 0);
    return {
      open: sum(
        groups.length > 0
          ? groups.map(({ waiting, running }) => waiting + running)
          : sessions.map(({ behind, unconfirmed, awayMs }) => behind + (awayMs === undefined ? unconfirmed : 0)),
      ),
      failed: sum(groups.map(({ failed }) => failed)),
    };
  }

  /** Waits until the figures have this number of open events. Returns the last figures even if they have not. */
  async figuresWith(open: number): Promise<Figures> {
    const endMs = this.mesh.clock.nowMs() + PUBLISH_MS;
    for (;;) {
      await this.mesh.sleep(SETTLE_MS);
      const figures = await this.#figures();
      if (figures.open === open || this.mesh.clock.nowMs() > endMs) return figures;
    }
  }

  get texts(): string[] {
    return this.begun.map(({ text }) => text);
  }

  startProgram(options: Pick<Job, "key" | "isPatient"> = {}): Promise<Program> {
    const { mesh, node, consumer } = this;
    const handle = async (event: Got) => {
      this.begun.push(event);
      await this.process(event);
      if (node.life.isAlive || !consumer.isInNode) this.finished.push(event.text);
    };
    return consumer.start({ mesh, node, handle, ...options });
  }

  async sell(texts: readonly string[], options: AppendOptions = {}): Promise<void> {
    await Promise.all(texts.map((text) => this.office.append(TOPIC, text, { key: "berlin", ...options })));
  }

  /** Waits until the programs have finished these events, and a little longer. */
  async untilFinished(texts: readonly string[]): Promise<void> {
    await this.mesh
      .until(() => texts.every((text) => this.finished.includes(text)), 30_000)
      .catch(() => {
        throw new Error(`the programs have finished [${this.finished}] instead of [${texts}]`);
      });
    await this.mesh.sleep(SETTLE_MS);
  }
}
