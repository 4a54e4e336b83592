/**
 * Finds the signed rule of a topic, and the topic to which a companion belongs. Topics of linked meshes have neither.
 *
 * Owner: Topics. Bound: the lookups of the last `MAX_CACHED` topics.
 */
import { DEFAULT_MQTT_TOPIC, groupOfFailed, ownerOfTopic, type Rule, ruleFor, setNewest } from "@meshwork/protocol";
import type { EventsHost } from "../../host.js";
import { meshOf, nameOf, tenantOf } from "../keys.js";

const MAX_CACHED = 4_096;

export class TopicRules {
  readonly #host: EventsHost;
  readonly #mqttTopic: string | undefined;
  /** Every append needs its rule. */
  readonly #cached = new Map<string, Rule | undefined>();
  readonly #listeners = new Set<() => void>();
  readonly stop: () => void;

  /** `mqttTopic` is the topic of this node's own hub. */
  constructor(host: EventsHost, mqttTopic?: string) {
    this.#host = host;
    this.#mqttTopic = mqttTopic;
    this.stop = host.access.onRulesChange(() => {
      this.#cached.clear();
      for (const listener of [...this.#listeners]) listener();
    });
  }

  /** The listener is called after other rules have begun to apply in any mesh. Returns a function that removes it. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Returns the rule that applies to a topic. For a companion, that is the rule of its owner. */
  of(key: string): Rule | undefined {
    if (this.#cached.has(key)) return this.#cached.get(key);
    const owner = this.ownerOf(key);
    const rule = owner === undefined ? this.#matching(key) : this.of(owner);
    setNewest(this.#cached, key, rule, MAX_CACHED);
    return rule;
  }

  /** Returns the key of the topic to which this one belongs, or undefined if it is not a companion. */
  ownerOf(key: string): string | undefined {
    const owner = ownerOfTopic(key, (topic) => this.#isMqtt(topic));
    const own = owner === undefined ? undefined : this.#matching(key);
    if (owner === undefined || own === undefined || groupOfFailed(key) === undefined) return owner;
    // A name such as `orders.payment.failed` is an ordinary topic if a rule names it, or covers it but not `orders`.
    return own.topic === nameOf(key) || this.of(owner) === undefined ? undefined : owner;
  }

  /** Like `ownerOf`, but it also follows the owners of owners, and returns an ordinary topic itself. */
  rootOf(key: string): string {
    const owner = this.ownerOf(key);
    return owner === undefined ? key : this.rootOf(owner);
  }

  #isMqtt(key: string): boolean {
    const name = nameOf(key);
    return name === DEFAULT_MQTT_TOPIC || name === this.#mqttTopic || this.#matching(key)?.isMqtt === true;
  }

  #matching(key: string): Rule | undefined {
    if (tenantOf(key) !== undefined) return undefined;
    return ruleFor(this.#host.access.rulesOf(meshOf(key))?.rules ?? [], nameOf(key));
  }
}
