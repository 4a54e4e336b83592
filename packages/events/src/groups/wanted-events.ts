/** Decides which events of a topic a consumer waits for. Its backlog and `mesh topics --for` both use these rules. */
import { headersForHub, keyMatcher, LARGE_KEY, type LabelledEvent, PRODUCT_HEADER } from "@meshwork/protocol";
import type { RecordContent } from "../state/record-format.js";

export interface Wanted {
  /** Tests an event by its labels and its time. Undefined if the consumer wants every event. */
  readonly wants?: ((labels: LabelledEvent | undefined, timeMs: number) => boolean) | undefined;
  /** Whether the consumer also gets events that have expired. */
  readonly takesExpired?: boolean | undefined;
}

export function wantedBy({ about = {} }: Pick<RecordContent, "about">): Wanted {
  const { key, share, sink, sinceMs } = about;
  if (sink !== undefined)
    return { takesExpired: true, wants: sinceMs === undefined ? undefined : (_, timeMs) => timeMs >= sinceMs };
  if (share !== undefined) return { wants: mqttMatcher([share.split("/").slice(2).join("/")]) };
  if (key === undefined) return {};
  const matches = keyMatcher(key);
  return { wants: (labels) => matches(labels?.key) };
}

/**
 * Returns a test for the events whose MQTT messages match one of the filters. A large message counts once, by its last
 * event. As MQTT demands, a leading wildcard does not match a name such as `$SYS/load`.
 */
export function mqttMatcher(filters: readonly string[]): (labels: LabelledEvent | undefined) => boolean {
  const matchers = filters.map((filter) => ({ matches: keyMatcher(filter), isWild: /^[+#]/.test(filter) }));
  return (labels) => {
    const head = labels?.key === LARGE_KEY ? headersForHub(labels)[PRODUCT_HEADER.mqttHead] : undefined;
    const name = labels?.key === LARGE_KEY ? head?.slice(head.indexOf(" ") + 1) : labels?.key;
    return matchers.some(({ matches, isWild }) => matches(name) && !(isWild && name![0] === "$"));
  };
}
