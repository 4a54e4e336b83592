/** Logs what the hub refuses. A limit of the hub also causes a warning, which the operator sees even if logging is off. */
import type { HubProblems } from "../hub-problems.js";
import { type Fault, LimitError } from "../limits.js";

/** `who` identifies the client, and `about` describes the refused request. */
export function logRefusal(problems: HubProblems, who: string, fault: Fault, about?: string): void {
  const line = [who, about, typeof fault === "string" ? fault : fault.message].filter(Boolean).join(": ");
  if (fault instanceof LimitError) problems.raise("mqtt-limit-reached", fault.limit, line);
  problems.raise("client-refused", line, line);
}
