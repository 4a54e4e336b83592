/** Parses and validates a hub's options, such as `--mqtt` and `--mqtt-expire`. */
import { isLoopback } from "@meshwork/base";
import { listenAddress, type TlsFiles, tlsFiles } from "@meshwork/clients";
import { readSwitch } from "@meshwork/node";
import {
  DEFAULT_MQTT_TOPIC,
  isOperationName,
  isReservedOperation,
  listItems,
  MeshError,
  readQuantity,
  retainedTopicOf,
  sessionsTopicOf,
} from "@meshwork/protocol";
import { type HubLimits, readLimits } from "./limits.js";
import { isTopicFilter, parseShared } from "./packets/filters.js";

export interface MqttOptions {
  readonly mqtt?: string | undefined;
  readonly mqttCertificate?: string | undefined;
  readonly mqttKey?: string | undefined;
  readonly mqttPlain?: boolean | string | undefined;
  readonly mqttLogin?: boolean | string | undefined;
  readonly mqttLimits?: Readonly<Record<string, number | string>> | string | undefined;
  readonly mqttTopic?: string | undefined;
  readonly mqttCopies?: number | string | undefined;
  readonly mqttExpire?: Readonly<Record<string, number | string>> | string | undefined;
}

export interface MqttSettings {
  readonly ip: string;
  /** The port to listen on, or 0 for any free port. */
  readonly port: number;
  readonly tls: TlsFiles | undefined;
  /** Whether even programs on the hub's own machine have to log in. */
  readonly needsLogin: boolean;
  readonly limits: HubLimits;
  /** The topic in which the mesh stores the messages. `valueTopicsOf` names its two companion topics. */
  readonly topic: string;
  /** How many keepers besides this node must have a message before it is confirmed. */
  readonly copies: number;
  /** Messages whose MQTT topic matches `filter` expire after `ms`. */
  readonly expire: readonly { readonly filter: string; readonly ms: number }[];
}

/** The upper limit of `--mqtt-copies`. The option `copies` of `append` has the same limit. */
const MAX_COPIES = 3;
/** The longest lifetime of a message. MQTT expresses it as a 32-bit number of seconds. */
const MAX_EXPIRY_MS = 2 ** 32 * 1_000;

/** Returns the hub's two compacted topics, which hold retained messages and sessions. */
export const valueTopicsOf = (topic: string): readonly string[] => [retainedTopicOf(topic), sessionsTopicOf(topic)];

const bad = (detail: string): MeshError => new MeshError("MESH_E_BAD_OPTION", detail);

/** Validates the MQTT options. Returns undefined if `mqtt` is not set. Throws MESH_E_BAD_OPTION. */
export function mqttSettings(options: MqttOptions): MqttSettings | undefined {
  const { mqtt, mqttCertificate, mqttKey, mqttPlain, mqttTopic = DEFAULT_MQTT_TOPIC, mqttCopies = 0 } = options;
  if (mqtt === undefined) return undefined;
  const { ip, port } = listenAddress("mqtt", mqtt);
  const tls = tlsFiles("mqtt", mqttCertificate, mqttKey);
  const isPlain = switchOf("--mqtt-plain (MESH_MQTT_PLAIN)", mqttPlain);
  const needsLogin = switchOf("--mqtt-login (MESH_MQTT_LOGIN)", options.mqttLogin);
  if (!isLoopback(ip) && tls === undefined && !isPlain)
    throw bad(
      `--mqtt ${mqtt} would send passwords unencrypted over the network. Add --mqtt-certificate and --mqtt-key, or --mqtt-plain if you trust the network`,
    );
  const topic = mqttTopic.trim().toLowerCase();
  if (!isOperationName(retainedTopicOf(topic)) || isReservedOperation(topic))
    throw bad(
      `--mqtt-topic (MESH_MQTT_TOPIC) is ${JSON.stringify(mqttTopic.slice(0, 200))}; use a name such as devices`,
    );
  const copies = readQuantity("whole", String(mqttCopies), 0, MAX_COPIES);
  if (typeof copies !== "number")
    throw bad(`--mqtt-copies (MESH_MQTT_COPIES) is ${JSON.stringify(mqttCopies)}; it must be ${copies.wanted}`);
  return {
    ip,
    port,
    tls,
    needsLogin,
    topic,
    copies,
    expire: expiries(options),
    limits: readLimits(options.mqttLimits),
  };
}

function switchOf(name: string, given: boolean | string = false): boolean {
  const isOn = typeof given === "string" ? readSwitch(given) : given;
  if (typeof isOn !== "boolean") throw bad(`${name} is ${JSON.stringify(given)}; it must be 0 or 1`);
  return isOn;
}

function expiries({ mqttExpire = {} }: MqttOptions): MqttSettings["expire"] {
  const pairs = typeof mqttExpire === "string" ? listItems(mqttExpire).map(pairOf) : Object.entries(mqttExpire);
  return pairs.map(([filter, time]) => {
    // A string needs a unit, because a bare `10` would mean ten milliseconds, which nobody intends.
    const hasUnit = typeof time === "number" || /[a-z]$/i.test(time.trim());
    const ms = hasUnit ? readQuantity("ms", String(time), 1, MAX_EXPIRY_MS) : undefined;
    if (typeof ms === "number" && isTopicFilter(filter) && parseShared(filter) === undefined) return { filter, ms };
    throw bad(
      `--mqtt-expire (MESH_MQTT_EXPIRE) has ${JSON.stringify(`${filter}${filter && "="}${time}`.slice(0, 200))}; write it as cmnd/#=10s`,
    );
  });
}

/** Splits `filter=time` at the last `=`, because the filter may contain that character too. */
function pairOf(text: string): [filter: string, time: string] {
  const at = text.lastIndexOf("=");
  return [text.slice(0, Math.max(0, at)).trim(), text.slice(at + 1).trim()];
}
