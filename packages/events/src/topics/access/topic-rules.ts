/**
 * Finds the signed rule of a topic, its kind, and the main topic to which a companion topic belongs. Topics of linked
 * meshes have no rule, and are ordinary.
 *
 * `Topics` owns this object. The object caches the rules of up to `MAX_CACHED` recent topics.
 */
import { setNewest } from "@meshwork/base";
import { classify, classifyName, ORDINARY_TOPIC, type Rule, rightsRuleFor, type TopicClass } from "@meshwork/protocol";
import type { EventsHost } from "../../host.js";
import { meshOf, nameOf, tenantOf } from "../../topic-keys.js";

const MAX_CACHED = 4_096;

export class TopicRules {
  readonly #host: EventsHost;
  readonly #mqttTopic: string | undefined;
  readonly #targetOf: (key: string) => string | undefined;
  /** Caches the rule of each topic, because every append needs it. */
  readonly #cached = new Map<string, Rule | undefined>();
  readonly #listeners = new Set<() => void>();
  readonly stop: () => void;

  /** `mqttTopic` is the topic of this node's own hub. `targetOf` returns the `target` of a local topic. */
  constructor(host: EventsHost, mqttTopic: string | undefined, targetOf: (key: string) => string | undefined) {
    this.#targetOf = targetOf;
    this.#host = host;
    this.#mqttTopic = mqttTopic;
    this.stop = host.access.onRulesChange(() => {
      this.#cached.clear();
      for (const listener of [...this.#listeners]) listener();
    });
  }

  /** Calls the listener after the rules of any mesh have changed. Returns a function that removes the listener. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Returns the rule that applies to a topic. A companion topic inherits the rule of the topic that it belongs to. */
  of(key: string): Rule | undefined {
    if (this.#cached.has(key)) return this.#cached.get(key);
    const name = this.#targetOf(key) ?? nameOf(key);
    const rule = tenantOf(key) === undefined ? rightsRuleFor(this.#in(key), name, this.#mqttTopic) : undefined;
    setNewest(this.#cached, key, rule, MAX_CACHED);
    return rule;
  }

  /** Like the function `classify`, but takes a key, and returns the owner as a key. */
  classify(key: string): TopicClass {
    const named = classifyName(key);
    if (named.owner === undefined) return named;
    return classify(this.#in(key), nameOf(key), this.#mqttTopic).kind === "ordinary" ? ORDINARY_TOPIC : named;
  }

  /** Returns the key of a companion topic's main topic. Returns undefined if `key` is not a companion topic. */
  ownerOf(key: string): string | undefined {
    return this.classify(key).owner;
  }

  /**
   * Returns the key of the ordinary topic to which a companion topic belongs, directly or through other companion
   * topics. For an ordinary topic, it returns `key` itself.
   */
  rootOf(key: string): string {
    const owner = this.ownerOf(key);
    return owner === undefined ? key : this.rootOf(owner);
  }

  #in(key: string): readonly Rule[] {
    return this.#host.access.rulesOf(meshOf(key))?.rules ?? [];
  }
}
