/** Derives a hub's configuration from the node's settings, and checks the rules that only the hub knows. */
import { isLoopback, listItems, MeshError, readQuantity } from "@meshwork/base";
import { type TlsFiles, tlsFiles } from "@meshwork/clients";
import type { Settings } from "@meshwork/node/parts";
import {
  DEFAULT_MQTT_TOPIC,
  isOperationName,
  isReservedOperation,
  retainedTopicOf,
  sessionsTopicOf,
} from "@meshwork/protocol";
import { type HubLimits, readLimits } from "./limits.js";
import { isTopicFilter, parseShared } from "./packets/filters.js";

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

/** The longest lifetime of a message. MQTT expresses it as a 32-bit number of seconds. */
const MAX_EXPIRY_MS = 2 ** 32 * 1_000;

/** Returns the hub's two compacted topics, which hold retained messages and sessions. */
export const valueTopicsOf = (topic: string): readonly string[] => [retainedTopicOf(topic), sessionsTopicOf(topic)];

const bad = (detail: string): MeshError => new MeshError("MESH_E_BAD_OPTION", detail);

/** Validates the MQTT options. Returns undefined if `mqtt` is not set. Throws MESH_E_BAD_OPTION. */
export function mqttSettings(settings: Settings): MqttSettings | undefined {
  const { mqtt } = settings;
  if (mqtt === undefined) return undefined;
  const { ip, port } = mqtt;
  const tls = tlsFiles("mqtt", settings.mqttCertificate, settings.mqttKey);
  const { mqttPlain: isPlain, mqttLogin: needsLogin = false, mqttTopic: topic = DEFAULT_MQTT_TOPIC } = settings;
  if (!isLoopback(ip) && tls === undefined && !isPlain)
    throw bad(
      `--mqtt ${mqtt.text} would send passwords unencrypted over the network. Add --mqtt-certificate and --mqtt-key, or --mqtt-plain if you trust the network`,
    );
  if (!isOperationName(retainedTopicOf(topic)) || isReservedOperation(topic))
    throw bad(`--mqtt-topic (MESH_MQTT_TOPIC) is ${JSON.stringify(topic.slice(0, 200))}; use a name such as devices`);
  return {
    ip,
    port,
    tls,
    needsLogin,
    topic,
    copies: settings.mqttCopies,
    expire: expiries(settings),
    limits: readLimits(settings.mqttLimits),
  };
}

function expiries({ mqttExpire = {} }: Settings): MqttSettings["expire"] {
  const pairs = typeof mqttExpire === "string" ? listItems(mqttExpire).map(pairOf) : Object.entries(mqttExpire);
  return pairs.map(([filter, time]) => {
    // A string needs a unit, because a bare `10` would mean ten milliseconds, which nobody intends.
    const ms = readQuantity(typeof time === "number" ? "ms" : "time", String(time), 1, MAX_EXPIRY_MS);
    if (typeof ms === "number" && isTopicFilter(filter) && parseShared(filter) === undefined) return { filter, ms };
    throw bad(
      `--mqtt-expire (MESH_MQTT_EXPIRE) has ${JSON.stringify(`${filter}${filter && "="}${time}`.slice(0, 200))}; write it as cmnd/#=10s${typeof ms === "object" && ms.cause !== undefined ? `; ${ms.cause}` : ""}`,
    );
  });
}

/** Splits `filter=time` at the last `=`, because the filter may contain that character too. */
function pairOf(text: string): [filter: string, time: string] {
  const at = text.lastIndexOf("=");
  return [text.slice(0, Math.max(0, at)).trim(), text.slice(at + 1).trim()];
}
