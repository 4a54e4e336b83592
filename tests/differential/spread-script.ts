/**
 * Runs a test script of MQTT actions, with its clients spread over three hubs. Then checks that all hubs have the same
 * retained messages.
 *
 * Subscribers must also have seen the final value of each retained message. The script's own clients are unsuitable for
 * that check, because MQTT options such as No Local hide messages from them. Extra subscribers ("watchers") therefore
 * connect to each hub before each part of the script. They stay connected, and subscribe with the option Retain As
 * Published, so that they can see which messages are retained.
 */
import { Random } from "@meshwork/protocol/testing";
import { expect } from "vitest";
import { eventually } from "../kit/wait.mjs";
import { HUBS, type LinkedHubs } from "./linked-hubs.js";
import { Player } from "./player.js";
import { ALL_QOS } from "./random-messages.js";
import { type Message, prefixOf, printScript, type Script } from "./script.js";

/**
 * How long the hubs may take to agree on the retained messages. After a partition, retained messages can take longer to
 * replicate than live messages.
 */
const AGREEMENT_LIMIT_MS = 60_000;

export class SpreadScript {
  readonly #script: Script;
  readonly #random: Random;
  readonly #player: Player;
  readonly #hubOf = new Map<string, number>();
  readonly #watchers: string[] = [];
  #markers = 0;

  constructor(script: Script, hubs: LinkedHubs) {
    this.#script = script;
    this.#random = new Random(script.seed, "hubs");
    // Assign the clients to the hubs in turn. A client always reconnects to the same hub, because its session belongs
    // to that hub.
    for (const { client } of script.steps)
      if (!this.#hubOf.has(client)) this.#hubOf.set(client, (script.seed + this.#hubOf.size) % HUBS.length);
    const addressFor = (client: string) => hubs.addressOf(this.#hubOf.get(client)!);
    this.#player = new Player(prefixOf(script), { isMosquitto: false, addressFor });
  }

  /** Runs one of `count` equal parts of the script. */
  async playPart(part: number, count: number): Promise<void> {
    for (const hub of HUBS) this.#watchers.push(await this.#subscriber(`watcher${part}`, hub));
    const { steps } = this.#script;
    const [from, to] = [part, part + 1].map((border) => Math.floor((steps.length * border) / count));
    // When a client disconnects, do not wait for its delayed MQTT will message. The client's hub may be cut off from
    // the other hubs, so the message may not arrive.
    for (const step of steps.slice(from, to))
      await this.#player.take(step.do === "close" ? { ...step, awaitedWill: undefined } : step);
  }

  /**
   * Checks that all hubs and their subscribers agree on the retained messages. Call it after all network cuts have
   * ended.
   */
  async judge(): Promise<void> {
    const markers = await Promise.all(HUBS.map((hub) => this.#mark(`watcher0@${hub}`)));
    const hasAllMarkers = (watcher: string) => markers.every((marker) => this.#has(watcher, marker));
    await eventually("each watcher has a marker from each hub", () => this.#watchers.every(hasAllMarkers));
    await eventually("all agree", () => this.#expectAgreement().then(() => true), AGREEMENT_LIMIT_MS);
  }

  /**
   * Returns an error whose message also has the test script and its random seed, so that the failure can be reproduced.
   */
  explain(error: Error): Error {
    const hubs = [...this.#hubOf].filter(([client]) => !client.includes("@")).map((pair) => pair.join("@"));
    const repeat = `Repeat it with: node scripts/test-differential.mjs --seed ${this.#script.seed} three-hubs`;
    return new Error(`seed ${this.#script.seed}: ${error.message}\n${hubs}\n${printScript(this.#script)}\n${repeat}`);
  }

  end(): void {
    this.#player.end();
  }

  async #expectAgreement(): Promise<void> {
    const states = await Promise.all(HUBS.map((hub) => this.#retainedAt(hub)));
    const views = [
      ...states.map((state, hub) => [`hub ${hub}`, state] as const),
      ...this.#watchers.map((watcher) => [watcher, this.#lastChangesOf(watcher)] as const),
    ];
    for (const [name, view] of views)
      for (const topic of new Set([...states[0]!.keys(), ...view.keys()]))
        expect(view.get(topic), `${topic} at ${name}, compared with hub 0`).toBe(states[0]!.get(topic));
    // Check that the messages still exist, because the hubs would also agree if they had all lost a message.
    for (const topic of this.#topicsThatStayRetained()) expect([...states[0]!.keys()]).toContain(topic);
  }

  #topicsThatStayRetained(): string[] {
    const changes = this.#script.steps
      .flatMap((step) => ("messages" in step ? step.messages : []))
      .filter(({ retain }) => retain);
    const isDeleted = (topic: string) => changes.some((change) => change.topic === topic && change.bytes === 0);
    return changes.filter(({ topic }) => !isDeleted(topic)).map(({ topic }) => `${prefixOf(this.#script)}/${topic}`);
  }

  /**
   * Returns a hub's retained messages. A new client subscribes, and then publishes a marker message. The hub sends
   * retained messages first, so the list is complete when the marker comes back.
   */
  async #retainedAt(hub: number): Promise<Map<string, string>> {
    const client = await this.#subscriber("reader", hub);
    const marker = await this.#mark(client);
    await this.#player.progress.until(`${client} has its marker`, () => this.#has(client, marker));
    await this.#player.take({ client, do: "close", how: "disconnect", messages: [] });
    const state = this.#lastChangesOf(client);
    this.#player.inboxes.delete(client);
    return state;
  }

  #lastChangesOf(client: string): Map<string, string> {
    const changes = this.#player.inboxOf(client).messages.filter(({ retain }) => retain);
    const last = new Map(changes.map(({ topic, payload }) => [topic, payload]));
    return new Map([...last].filter(([, payload]) => payload !== ""));
  }

  async #subscriber(role: string, hub: number): Promise<string> {
    const client = `${role}@${hub}`;
    this.#hubOf.set(client, hub);
    const [receiveMaximum, qos] = [this.#random.length(20), this.#random.pick(ALL_QOS)];
    await this.#player.take({ client, do: "connect", version: 5, cleanStart: true, isLasting: false, receiveMaximum });
    await this.#player.take({ client, do: "subscribe", subscriptions: [{ filter: "#", qos, rap: true }] });
    return client;
  }

  /** Publishes a uniquely named message for which the test can wait, and returns its name. */
  async #mark(client: string): Promise<string> {
    const marker: Message = { name: `k${++this.#markers}`, topic: "marker", bytes: 8, qos: 1, retain: false };
    await this.#player.take({ client, do: "publish", messages: [marker] });
    return marker.name;
  }

  #has(client: string, name: string): boolean {
    return this.#player.inboxOf(client).messages.some(({ payload }) => payload.startsWith(`${name}:`));
  }
}
