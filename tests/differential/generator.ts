/**
 * Generates a script of MQTT client actions from a random seed. The generator tracks the state of each client, so that
 * every step is valid.
 */
import { Random } from "@meshwork/protocol/testing";
import {
  mayHaveIdentifier,
  mosquittoLosesWill,
  NO_LOCAL_FILTERS,
  QOS_BEFORE_CLOSING,
  QOS_FOR_ABSENT_MEMBERS,
} from "./intended-differences.js";
import { ALL_QOS, FILTERS, RandomMessages } from "./random-messages.js";
import { type Action, GROUP_IDENTIFIER, type Message, type Script, type Subscription, WITNESS } from "./script.js";

/**
 * A client's MQTT will message has one of these two delays. If the delay is short, the test script waits until the will
 * is published. The long delay outlasts the script.
 */
const SHORT_DELAY_SECONDS = 1;
const LONG_DELAY_SECONDS = 3_000;
const GROUP_CHANCE = 0.25;

interface Actor {
  readonly name: string;
  readonly version: 4 | 5;
  readonly mayLast: boolean;
  readonly retainAsPublished: boolean;
  readonly usesNoLocal: boolean;
  state: "away" | "connected" | "hold acknowledgements" | "stop reading" | "ignore messages";
  isLasting?: boolean;
  /** The will message that the client has registered at the broker. */
  will?: Message;
  isInGroup?: boolean;
}

export const generateScript = (seed: number): Script => ({ seed, steps: new Generator(seed).generate() });

class Generator {
  readonly #random: Random;
  readonly #messages: RandomMessages;
  readonly #steps: Script["steps"][number][] = [];
  readonly #witness: Actor;
  readonly #ordinary: Actor[];
  /**
   * The clients that can join the shared subscription. Brokers may choose different clients for a message. All these
   * clients have the same options, so the delivered message looks the same whichever client is chosen.
   */
  readonly #members: Actor[];
  readonly #shared: Subscription;

  constructor(seed: number) {
    const random = new Random(seed, "script");
    this.#random = random;
    this.#messages = new RandomMessages(random);
    this.#witness = { ...this.#actor(WITNESS), version: 5 };
    this.#ordinary = ["c1", "c2", "c3", "c4"].slice(0, random.intBetween(2, 4)).map((name) => this.#actor(name));
    const member = this.#actor("");
    const memberCount = random.chance(GROUP_CHANCE) ? random.intBetween(1, 3) : 0;
    this.#members = ["g1", "g2", "g3"].slice(0, memberCount).map((name) => ({ ...member, name }));
    const rap = member.version === 5 && member.retainAsPublished;
    this.#shared = { filter: random.pick(["#", "a/#", "+/x"]), qos: random.pick(ALL_QOS), isShared: true, rap };
  }

  generate(): Script["steps"] {
    const random = this.#random;
    this.#add(this.#witness, { do: "connect", version: 5, cleanStart: true, isLasting: false });
    this.#subscribeWitness();
    for (const member of this.#members) this.#connectMember(member);
    for (let left = random.intBetween(15, 45); left > 0; left--) {
      if (this.#members.length > 0 && random.chance(0.25)) this.#moveMember(random.pick(this.#members));
      else this.#move(random.pick(this.#ordinary));
    }
    this.#finish();
    return this.#steps;
  }

  #actor(name: string): Actor {
    const random = this.#random;
    const [mayLast, retainAsPublished, usesNoLocal] = [random.chance(0.65), random.chance(0.5), random.chance(0.4)];
    return { name, version: random.chance(0.65) ? 5 : 4, mayLast, retainAsPublished, usesNoLocal, state: "away" };
  }

  #add({ name }: Actor, action: Action): void {
    this.#steps.push({ client: name, ...action });
  }

  #move(actor: Actor): void {
    const random = this.#random;
    if (actor.state === "away") this.#connect(actor);
    else if (actor.state === "connected") this.#moveConnected(actor);
    else if (random.chance(0.5)) this.#publish(this.#witness);
    else if (actor.state === "hold acknowledgements" && random.chance(0.4)) this.#subscribe(actor);
    else this.#recover(actor);
  }

  #moveConnected(actor: Actor): void {
    const random = this.#random;
    const move = random.weighted({ publish: 8, subscribe: 6, unsubscribe: 1, close: 3, takeOver: 1, slowDown: 2.5 });
    if (move === "publish") this.#publish(actor);
    else if (move === "subscribe") this.#subscribe(actor);
    else if (move === "close") this.#close(actor);
    else if (move === "takeOver") this.#connect(actor);
    else if (move === "unsubscribe") {
      const subscriptions = random.sample([...new Set(FILTERS)], random.length(6)).map((filter) => ({ filter }));
      this.#add(actor, { do: "unsubscribe", subscriptions });
    } else {
      actor.state = random.weighted({ "hold acknowledgements": 2, "stop reading": 1, "ignore messages": 1 });
      this.#add(actor, { do: actor.state });
    }
  }

  /** Adds a step that ends a client's slow or unresponsive state. */
  #recover(actor: Actor): void {
    if (actor.state !== "ignore messages") {
      this.#add(actor, { do: "resume" });
      actor.state = "connected";
    } else if (this.#random.chance(0.3)) this.#connect(actor);
    else this.#close(actor);
  }

  #connect(actor: Actor): void {
    const random = this.#random;
    const { version } = actor;
    let isLasting = actor.mayLast && random.chance(0.85);
    let cleanStart = version === 5 ? random.chance(0.2) : !isLasting;
    if (actor.will !== undefined && mosquittoLosesWill(actor.will, actor.isLasting === true, cleanStart)) {
      cleanStart = !cleanStart;
      if (version === 4) isLasting = !cleanStart;
    }
    const will = random.chance(0.4) ? this.#will(version, isLasting) : undefined;
    const receiveMaximum = version === 5 && random.chance(0.6) ? random.length(4) : undefined;
    this.#add(actor, { do: "connect", version, cleanStart, isLasting, receiveMaximum, will });
    Object.assign(actor, { state: "connected", isLasting, will });
  }

  #will(version: 4 | 5, isLasting: boolean): Message {
    const will = this.#messages.small(version);
    if (version === 4 || !isLasting || this.#random.chance(0.5)) return will;
    const willDelayInterval = this.#random.pick([SHORT_DELAY_SECONDS, LONG_DELAY_SECONDS]);
    return { ...will, properties: { ...will.properties, willDelayInterval } };
  }

  #close(actor: Actor): void {
    const random = this.#random;
    const how = random.weighted({ disconnect: 2, drop: 3, "disconnect with will": actor.version === 5 ? 1 : 0 });
    const messages = random.chance(0.4) ? this.#messages.several(actor.version, QOS_BEFORE_CLOSING) : [];
    const delay = how === "disconnect" ? undefined : actor.will?.properties?.willDelayInterval;
    const awaitedWill = delay === SHORT_DELAY_SECONDS ? actor.will?.name : undefined;
    this.#add(actor, { do: "close", how, messages, awaitedWill });
    actor.state = "away";
    if (delay !== LONG_DELAY_SECONDS) actor.will = undefined;
  }

  #publish(actor: Actor, levels = ALL_QOS): void {
    this.#add(actor, { do: "publish", messages: this.#messages.several(actor.version, levels) });
  }

  #subscribe(actor: Actor): void {
    const random = this.#random;
    const subscriptions = [...new Set(random.sample(FILTERS, random.length(3)))].map((filter) => ({
      filter,
      qos: random.pick(ALL_QOS),
      ...(actor.version === 5 && {
        nl: actor.usesNoLocal && NO_LOCAL_FILTERS.includes(filter),
        rap: actor.retainAsPublished,
        rh: random.pick([0, 0, 1, 2]),
      }),
    }));
    const levels = subscriptions.map(({ qos }) => qos);
    const hasIdentifier = actor.version === 5 && mayHaveIdentifier(levels, actor.mayLast) && random.chance(0.6);
    const identifier = hasIdentifier ? 100 + this.#steps.length : undefined;
    this.#add(actor, { do: "subscribe", subscriptions, identifier });
  }

  #subscribeWitness(): void {
    this.#add(this.#witness, { do: "subscribe", subscriptions: [{ filter: "#", qos: 2, rap: true }] });
  }

  #connectMember(member: Actor): void {
    const { version, mayLast } = member;
    const receiveMaximum = version === 5 ? this.#random.length(20) : undefined;
    this.#add(member, { do: "connect", version, cleanStart: !mayLast, isLasting: mayLast, receiveMaximum });
  }

  #moveMember(member: Actor): void {
    const random = this.#random;
    // A client of the shared subscription may also have ordinary subscriptions only if it uses MQTT 5. The test needs
    // subscription identifiers to tell which subscription delivered a message, and MQTT 3.1.1 lacks them.
    if (member.version === 5 && random.chance(0.15)) this.#subscribe(member);
    else if (member.isInGroup && random.chance(0.4)) this.#publish(member);
    else {
      this.#add(member, { do: "compare group" });
      if (!member.isInGroup) this.#join(member);
      else if (member.mayLast && this.#shared.qos > 0 && random.chance(0.7)) this.#publishWhileMembersAreAway();
      else this.#leave(member);
    }
  }

  #join(member: Actor): void {
    const identifier = member.version === 5 ? GROUP_IDENTIFIER : undefined;
    this.#add(member, { do: "subscribe", subscriptions: [this.#shared], identifier });
    member.isInGroup = true;
  }

  #leave(member: Actor): void {
    member.isInGroup = false;
    if (member.mayLast || this.#random.chance(0.5)) {
      this.#add(member, { do: "unsubscribe", subscriptions: [this.#shared] });
    } else {
      this.#add(member, { do: "close", how: "drop", messages: [] });
      this.#connectMember(member);
    }
  }

  #publishWhileMembersAreAway(): void {
    const absent = this.#random.sample(this.#members, this.#random.intBetween(1, 3));
    for (const member of absent) this.#add(member, { do: "close", how: "disconnect", messages: [] });
    this.#publish(this.#witness, QOS_FOR_ABSENT_MEMBERS);
    for (const member of absent) this.#connectMember(member);
  }

  /**
   * Adds the last steps of the test script. Disconnected clients reconnect, and one client subscribes in order to fetch
   * the retained messages. Then a final message is published. Any message that a broker sends by mistake arrives before
   * that final message, so the test cannot miss it.
   */
  #finish(): void {
    for (const actor of this.#ordinary) {
      if (actor.state !== "away" && actor.state !== "connected") this.#recover(actor);
      if (actor.state === "away") this.#connect(actor);
      this.#add(actor, { do: "subscribe", subscriptions: [{ filter: "a/x", qos: 1, rap: actor.retainAsPublished }] });
    }
    this.#subscribeWitness();
    const marker = { name: "end", topic: "a/x", bytes: 8, qos: 1, retain: false } as const;
    this.#add(this.#witness, { do: "publish", messages: [marker] });
    this.#add(this.#witness, { do: "compare group" });
  }
}
