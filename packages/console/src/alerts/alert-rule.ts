/** The columns of the catalogue of alert rules. */

export type AlertTrait =
  /** Events or messages are lost, refused or at risk. The summary ranks such an alert above other alerts. */
  | "about-data"
  /** Any member can invent the subjects, such as names of topics, so the rule gets only a share of the open alerts. */
  | "capped"
  /** A dismissed alert is raised again as soon as its value is higher than at the dismissal. */
  | "returns-on-rise"
  /** The value counts sites or sinks, so a rise is a further fault, and the chat hears of it. */
  | "posts-rise"
  /** The rule decides how long its alert about an offline site lasts. Other alerts stay until the site is back. */
  | "own-end"
  /** The alert ends when the cluster is stopped on purpose. */
  | "ends-at-stop"
  /** The alert is about a departure, and stays for a day even if the console no longer knows its subject. */
  | "lasts-a-day"
  /** The alert says that other nodes are unreachable, which a node that is cut off itself believes too. */
  | "if-cut-off"
  /** The alert waits, so that a restart sends no message. Meanwhile the summary already warns of its problem. */
  | "shown-at-once"
  /** The faults of a chaos run can cause the alert. */
  | "chaos";

export interface AlertRule {
  readonly title: string;
  readonly severity: "warn" | "error";
  readonly meaning: string;
  readonly advice: string;
  /** The unit of the value that the alert measures, and of the alert's threshold. */
  readonly unit:
    | "cores"
    | "bytes"
    | "peers"
    | "connections"
    | "per minute"
    | "nodes"
    | "ms"
    | "spans"
    | "calls"
    | "messages"
    | "events"
    | "readers"
    | "sites"
    | "files";
  readonly raiseAfterMs: number;
  readonly clearAfterMs: number;
  /**
   * What it means for the alert that a site is offline within its allowance:
   * - `no-excuse`: The alert is raised all the same.
   * - `excuses`: The outage can cause the problem, so the alert waits until the site has caught up.
   * - `excuses-target`: Like `excuses`, but a server that is back has no reason to fail at its bucket or its database,
   *   so the alert does not wait for a server to catch up.
   * - `asks-roster`: The alert is about the absence itself, and waits for the roster's answer.
   */
  readonly outage: "no-excuse" | "excuses" | "excuses-target" | "asks-roster";
  readonly traits: readonly AlertTrait[];
  /** The dashboard links the alert to this page. */
  readonly page?: "sites" | "directory" | "profile";
}
