/**
 * Checks a client's MQTT permissions. A client may publish and subscribe within its permitted filters, such as
 * `home/lamp/#`. Filters and topic names consist of levels, separated by `/`. `+` stands for one level, and `#` at the
 * end for any number of levels. `%c` stands for the client id, so that many devices can share one login and still have
 * separate topics.
 */
import type { Client } from "./clients-file.js";

const MAX_BYTES = 65_535;
/** Matches invalid filters. In a valid filter, a wildcard fills a whole level, and `#` is the last level. */
const NOT_A_FILTER = /[^/][+#]|\+[^/]|#.|\0/s;
const SHARED = /^\$share\/[^/+#]+\/(?=.)/;

export function isMqttFilter(text: string): boolean {
  return text !== "" && Buffer.byteLength(text) <= MAX_BYTES && !NOT_A_FILTER.test(text);
}

type Rights = Partial<Pick<Client, "mqtt" | "mqttPublish" | "mqttSubscribe">>;

export function mayPublish({ mqtt = [], mqttPublish = [] }: Rights, topic: string, clientId = ""): boolean {
  const allows = (right: string) => covers(filterOf(right, clientId), topic);
  const isName = /^[^+#\0]+$/.test(topic) && Buffer.byteLength(topic) <= MAX_BYTES;
  return isName && (mqtt.some(allows) || mqttPublish.some(allows));
}

/**
 * Whether the client may subscribe to `filter`. One of the client's permitted filters must cover every topic that
 * `filter` matches. A shared subscription needs no additional right.
 */
export function maySubscribe({ mqtt = [], mqttSubscribe = [] }: Rights, filter: string, clientId = ""): boolean {
  const wanted = filter.replace(SHARED, "");
  const allows = (right: string) => covers(filterOf(right, clientId), wanted);
  return isMqttFilter(wanted) && !wanted.startsWith("$share/") && (mqtt.some(allows) || mqttSubscribe.some(allows));
}

/**
 * Whether the client may connect with this MQTT client id. In the patterns of `mqttIds`, `*` matches any characters.
 */
export function mayUseId({ mqttIds }: Pick<Client, "mqttIds">, clientId: string): boolean {
  return mqttIds.length === 0 || mqttIds.some((pattern) => fits(pattern.split("*"), clientId));
}

function fits([first = "", ...parts]: readonly string[], text: string): boolean {
  const last = parts.pop();
  if (last === undefined || !text.startsWith(first)) return text === first && last === undefined;
  let at = first.length;
  for (const part of parts) at = at < 0 || !text.includes(part, at) ? -1 : text.indexOf(part, at) + part.length;
  return at >= 0 && text.length - last.length >= at && text.endsWith(last);
}

/** Replaces `%c` with the client id. Returns undefined if the id would add levels or wildcards to the filter. */
function filterOf(right: string, clientId: string): string | undefined {
  if (!right.includes("%c")) return right;
  return /^[^/+#]+$/.test(clientId) ? right.replaceAll("%c", () => clientId) : undefined;
}

/** Whether each topic that matches `wanted` also matches `allowed`. */
function covers(allowed: string | undefined, wanted: string): boolean {
  // The permission `#` also covers system topics such as `$SYS/clients`.
  if (allowed === undefined || allowed === "#") return allowed === "#";
  // Fast path for the usual kind of permission, such as `home/#`. Speed matters, because one client can request ten
  // thousand subscriptions at once.
  if (allowed.endsWith("/#") && !allowed.includes("+") && wanted.startsWith(allowed.slice(0, -1))) return true;
  const levels = wanted.split("/");
  const rights = allowed.split("/");
  // Except in the permission `#`, a leading wildcard does not match system topics such as `$SYS/clients`.
  if (wanted.startsWith("$") && /^[+#]/.test(allowed)) return false;
  for (const [at, right] of rights.entries()) {
    if (right === "#") return true;
    const level = levels[at];
    if (level === undefined || level === "#" || (right !== "+" && right !== level)) return false;
  }
  return levels.length === rights.length;
}
