/** A script is a list of steps that several MQTT clients take. It is plain data, so a failing test can print it. */
import type { IPublishPacket, QoS } from "mqtt-packet";

/**
 * The name of the client that subscribes to all topics of a script. A step is complete only when this client has
 * received the step's messages.
 */
export const WITNESS = "witness";
/** With MQTT 5, this subscription identifier marks the messages of the shared subscription. */
export const GROUP_IDENTIFIER = 99;

export interface Message {
  /** A name that is unique in the script. The message's payload consists of repetitions of this name. */
  readonly name: string;
  /** The MQTT topic, without the prefix that all topics of the script share. */
  readonly topic: string;
  readonly bytes: number;
  readonly qos: QoS;
  readonly retain: boolean;
  readonly properties?: IPublishPacket["properties"] & { willDelayInterval?: number };
}

export interface Subscription {
  /** The topic filter, without the prefix that all topics of the script share. */
  readonly filter: string;
  readonly qos: QoS;
  readonly isShared?: boolean;
  /**
   * The subscription options No Local (`nl`), Retain As Published (`rap`) and Retain Handling (`rh`), named as in
   * `mqtt-packet`.
   */
  readonly nl?: boolean;
  readonly rap?: boolean;
  readonly rh?: number;
}

export type Action =
  /** If the client is already connected, the new connection takes its session over. */
  | {
      do: "connect";
      version: 4 | 5;
      cleanStart: boolean;
      isLasting: boolean;
      receiveMaximum?: number;
      will?: Message;
    }
  | { do: "subscribe"; subscriptions: Subscription[]; identifier?: number }
  | { do: "unsubscribe"; subscriptions: Pick<Subscription, "filter" | "isShared">[] }
  | { do: "publish"; messages: Message[] }
  /**
   * The client sends `messages` and then closes its connection at once. If the client's MQTT will message has a delay,
   * `awaitedWill` is that message's name, and the step waits until the broker has published it.
   */
  | { do: "close"; how: "disconnect" | "disconnect with will" | "drop"; messages: Message[]; awaitedWill?: string }
  /** "hold acknowledgements" and "stop reading" simulate a slow client. "resume" returns the client to normal. */
  | { do: "hold acknowledgements" | "stop reading" | "resume" }
  /** The client neither records nor acknowledges messages until its connection ends, as if the network had failed. */
  | { do: "ignore messages" }
  /**
   * Compares the messages that the clients of the shared subscription have received so far. Other steps do not compare
   * these messages.
   */
  | { do: "compare group" };

export type Step = Action & { readonly client: string };

export interface Script {
  readonly seed: number;
  readonly steps: readonly Step[];
}

/**
 * A script's topics, its client ids and the name of its shared subscription all begin with this prefix, so that scripts
 * can share a broker.
 */
export const prefixOf = ({ seed }: Script): string => `s${seed}`;

/** Returns one line for each step, up to the step with the index `last`. */
export function printScript({ steps }: Script, last = steps.length - 1): string {
  const lines = steps.slice(0, last + 1).map(({ client, do: action, ...details }, index) => {
    const text = JSON.stringify(details, (_, value) => (value === false ? undefined : (value?.data?.join() ?? value)));
    return `${String(index).padStart(3)} ${client} ${action} ${text.slice(1, -1).replaceAll('"', "")}`;
  });
  return lines.join("\n");
}
