/**
 * Simulates the network between the machines. Each pair of machines has a connection with a latency, and faults can cut
 * the connection. `networkOf` returns the interface through which a simulated node pushes and pulls events.
 */

import { MeshError } from "@meshwork/base";
import { forever, type Life } from "@meshwork/log/testing";
import { decodeTopicGive, TOPIC_OPERATIONS } from "@meshwork/protocol";
import type { Network } from "@meshwork/replicator";
import { ChannelEnd, type Link, SILENCE_MS } from "@meshwork/replicator/testing";
import type { Surroundings, TopicMachine } from "./topic-machine.js";
import type { TopicWorld } from "./topic-world.js";

/** This long after a machine has restarted, its peers see the streams to its previous process fail with a reset. */
const RESET_MS = 50;

export class Links {
  readonly #world: TopicWorld;
  readonly #links = new Map<string, Link>();
  #messages = 0;

  constructor(world: TopicWorld) {
    this.#world = world;
  }

  /** The number of messages sent so far. */
  get messages(): number {
    return this.#messages;
  }

  get all(): Iterable<Link> {
    return this.#links.values();
  }

  between(one: TopicMachine, other: TopicMachine): Link {
    const name = [one.options.address, other.options.address].sort().join(" ");
    let link = this.#links.get(name);
    if (link === undefined) {
      link = { latencyMs: this.#world.random.intBetween(1, 60), isCut: false, ends: [] };
      this.#links.set(name, link);
    }
    return link;
  }

  cut(one: TopicMachine, other: TopicMachine): void {
    if (one === other) return;
    const link = this.between(one, other);
    link.isCut = true;
    const { ends } = link;
    this.#world.clock.after(SILENCE_MS, () => {
      if (link.isCut) for (const end of ends) end.fail("no answer");
    });
  }

  hasCrashed(life: Life): void {
    this.#failStreamsOf((end) => end.life === life, SILENCE_MS);
  }

  /**
   * Called when a machine has restarted. Resets the streams to processes that have ended, because a restarted process
   * does not know the streams of its predecessor.
   */
  hasRestarted(): void {
    this.#failStreamsOf((end) => !end.life.isAlive, RESET_MS);
  }

  #failStreamsOf(isDead: (end: ChannelEnd) => boolean, afterMs: number): void {
    for (const { ends } of this.all) for (const end of ends) if (isDead(end)) end.otherCrashed(afterMs);
  }

  networkOf(machine: TopicMachine, topic: string, life: Life, around: Surroundings): Network {
    const { clock, random } = this.#world;
    const count = () => {
      this.#messages++;
    };
    const reach = async (to: string, operation: string) => {
      count();
      const target = this.#world.at(to);
      const link = this.between(machine, target);
      await clock.sleep(2 * link.latencyMs);
      if (!life.isAlive) return forever();
      const running = target.running?.get(topic);
      if (link.isCut || running === undefined) {
        await clock.sleep(random.intBetween(100, 8_000));
        throw new Error("no answer");
      }
      if (!target.keeps && operation !== TOPIC_OPERATIONS.compare)
        throw new MeshError("MESH_E_REFUSED", "it does not keep the topic");
      return { target, link, running };
    };
    const from = machine.options.address;
    return {
      open: async (to, operation, body) => {
        const { target, link, running } = await reach(to, operation);
        const [near, far] = ChannelEnd.pair(clock, link, [life, target.life!], count);
        const serving =
          operation === TOPIC_OPERATIONS.read
            ? running.server.read(far, body, new AbortController().signal)
            : running.server.acceptPush(
                far,
                running.log.admit(decodeTopicGive(body).position),
                machine.options.id,
                target.receiverOf(topic, from, around),
              );
        serving.catch(() => far.destroy());
        return near;
      },
      request: async (to, operation, body) => {
        const { running, link } = await reach(to, operation);
        const { server } = running;
        const answer = operation === TOPIC_OPERATIONS.compare ? server.compare(body, from) : server.incarnations(body);
        await clock.sleep(link.latencyMs);
        if (link.isCut) throw new Error("no answer");
        return answer;
      },
    };
  }
}
