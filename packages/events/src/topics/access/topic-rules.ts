/**
 * Finds the signed rule of a topic, and the topic to which a companion belongs. Topics of linked meshes have neither.
 *
 * Owner: Topics. Bound: the lookups of the last `MAX_CACHED` topics.
 */
import { DEFAULT_MQTT_TOPIC, ownerOfTopic, type Rule, ruleFor, setNewest } from "@meshwork/protocol";
import type { EventsHost } from "../../host.js";
import { meshOf, nameOf, tenantOf } from "../keys.js";

const MAX_CACHED = 4_096;

export class TopicRules {
  readonly #host: EventsHost;
  readonly #mqttTopic: string | undefined;
  /** Every append needs its rule. */
  readonly #cached = new Map<string, Rule | undefined>();
  readonly #listeners: (() => void)[] = [];
  readonly stop: () => void;

  /** `mqttTopic` is the topic of this node's own hub. */
  constructor(host: EventsHost, mqttTopic?: string) {
    this.#host = host;
    this.#mqttTopic = mqttTopic;
    this.stop = host.access.onRulesChange(() => {
      this.#cached.clear();
      for (const listener of this.#listeners) listener();
    });
  }

  /** The listener is called after other rules have begun to apply in any mesh. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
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
    // A rule of its own makes a name such as `orders.payment.failed` an ordinary topic.
    return owner !== undefined && this.#matching(key)?.topic === nameOf(key) ? undefined : owner;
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
