/** What programs see of a mesh's roster (docs/how-to/sites.md). All times are Unix times in ms. */

/**
 * - `present`: the site is a member now.
 * - `away`: it has died or is cut off.
 * - `stopped`: it has shut down cleanly.
 * - `invited`: it was admitted, and has not joined since.
 * - `unknown`: the keeper has just started, and does not know the members yet.
 * - `retired`: somebody has retired or revoked it.
 */
export type SiteState = "present" | "away" | "stopped" | "invited" | "unknown" | "retired";

export interface Site {
  /** The id of the site's node. */
  readonly id: string;
  /** The name of its node. */
  readonly name: string;
  /** Absent if nobody has given or suggested one. */
  readonly label?: string;
  /** The type of its node. */
  readonly type: string;
  /** The version of meshwork that it ran last. Absent until the site has joined. */
  readonly version?: string;
  /** `present`, `away`, `stopped`, `invited`, `unknown` or `retired`. */
  readonly state: SiteState;
  /** True if the site ran as a leaf at its last contact. Absent for full members. */
  readonly isLeaf?: boolean;
  /** The name of a leaf's home. Absent unless the leaf is present. */
  readonly home?: string;
  /** The Unix time at which a witness first saw or admitted the site. */
  readonly firstContactMs: number;
  /** The Unix time at which a witness last saw the site. */
  readonly lastContactMs: number;
  /** The site may be out of contact for this long. Absent if there is no limit. */
  readonly expectMs?: number;
  /** The topics for which the site or its type is declared as a writer. */
  readonly writes: readonly string[];
  /** The site has been out of contact for longer than `expectMs`. */
  readonly isOverdue: boolean;
  /** Like `isOverdue`, but a keeper that has just started gives each site 15 minutes to find it. */
  readonly isSilent: boolean;
}

export interface Expectation {
  /** How long a site may be out of contact. Without it, the type's time or the default applies. */
  readonly withinMs?: number | "never" | undefined;
  /** A topic is complete only when these sites have answered for it, even if they have never written to it. */
  readonly writes?: readonly string[] | undefined;
}

export interface SiteList {
  /** Includes the retired sites. */
  readonly sites: readonly Site[];
  /** The expectation of each type that has one. */
  readonly types: readonly (Expectation & { readonly type: string })[];
  /** The name of the keeper that has answered. */
  readonly keeper: string;
  /** The Unix time of the answer, by that keeper's clock. */
  readonly atMs: number;
  /** False if another keeper of the roster has not answered in time, so its latest changes may be missing. */
  readonly isCurrent: boolean;
  /** The roster has reached its limit, and takes no new sites. */
  readonly isFull: boolean;
}

export interface SitesOptions {
  /** A mesh that this node observes. Default: its own mesh. */
  readonly mesh?: string | undefined;
  /** Cancels the call with MESH_E_CANCELLED. */
  readonly signal?: AbortSignal | undefined;
}

export interface CompletenessOptions extends SitesOptions {
  /** The question is about all events up to this time. */
  // biome-ignore lint/style/noRestrictedGlobals: a type reads no clock
  readonly until: Date | number;
  /** Counts a writer that has delivered all its events and stopped cleanly, although it may have restarted offline. */
  readonly acceptStopped?: boolean | undefined;
}

export interface CompleteOptions extends CompletenessOptions {
  /** Gets each answer that is not complete. */
  readonly onProgress?: ((completeness: Completeness) => void) | undefined;
}

/**
 * - `silent`: the writer is not a member now.
 * - `stopped`: it has delivered all its events and shut down cleanly, before the time in question.
 * - `sending`: it has answered, and some of its events have not reached the keeper yet.
 * - `clock-behind`: the time in question has not come yet on its clock.
 * - `asking`: it is a member, and has not answered for this time yet.
 * - `unknown`: its version does not know the question.
 * - `unlisted`: it has written events, and no keeper of the roster has ever seen it.
 */
export type MissingReason = "silent" | "stopped" | "sending" | "clock-behind" | "asking" | "unknown" | "unlisted";

export interface MissingWriter {
  /** The id of the writer's node. For an unlisted writer, only the first 16 digits are known. */
  readonly id: string;
  /** The name of its node, or those 16 digits. */
  readonly name: string;
  /** The label of its site. */
  readonly label?: string;
  /** `silent`, `stopped`, `sending`, `clock-behind`, `asking`, `unknown` or `unlisted`. */
  readonly reason: MissingReason;
  /** The Unix time at which a witness last saw the writer. */
  readonly lastContactMs?: number;
  /** The keeper has all events that the writer has appended before this time. */
  readonly deliveredUntilMs?: number;
  /** With `sending`: the number of events that the keeper lacks. */
  readonly events?: number;
  /** With `clock-behind`: how far the writer's clock is behind that of the keeper. */
  readonly behindMs?: number;
}

export type MissingKeeper = Pick<Site, "id" | "name" | "label" | "lastContactMs">;

export interface Completeness {
  /** The topic of the question. */
  readonly topic: string;
  /** The Unix time of the question. */
  readonly untilMs: number;
  /** The topic has events or a declared writer, all its writers are complete, and no keeper is missing. */
  readonly isComplete: boolean;
  /** The number of expected writers. */
  readonly writers: number;
  /** The number of expected writers that are complete. */
  readonly complete: number;
  /** Names up to 1,000 writers that are not complete. */
  readonly missing: readonly MissingWriter[];
  /** These keepers may know of further writers, and have not answered. */
  readonly missingKeepers: readonly MissingKeeper[];
  /** These keepers are off, and the answer does not wait for them. A writer that only they know is not counted. */
  readonly absentKeepers: readonly MissingKeeper[];
  /** The events that the keeper had when it answered. A read after this position finds all that came later. */
  readonly position: string;
  /** The name of the keeper that has answered. */
  readonly keeper: string;
  /** The Unix time of the answer, by that keeper's clock. */
  readonly atMs: number;
}

/** Each change of a site resolves with the changed site. */
export interface Sites {
  /** Resolves with all sites. Rejects with MESH_E_NO_ROSTER if no keeper of the roster answers. */
  list(options?: SitesOptions): Promise<SiteList>;
  /** Lists a node before its first contact, if no issuer has admitted it. */
  add(id: string, type: string, options?: SitesOptions): Promise<Site>;
  /** Gives a site a label, or removes it with "". A `site` is a label, a name, or the beginning of an id. */
  label(site: string, label: string, options?: SitesOptions): Promise<Site>;
  /** Stops expecting a site until it returns. */
  retire(site: string, options?: SitesOptions): Promise<Site>;
  /**
   * Sets `withinMs` (a number, "never", or null for the default) and the topics that the site `writes`. A field that is
   * left out keeps its value.
   */
  expect(site: string, expectation: ExpectationChange, options?: SitesOptions): Promise<Site>;
  /** Like `expect`, for all sites of a type. */
  expectType(type: string, expectation: ExpectationChange, options?: SitesOptions): Promise<Expectation>;
  /** Asks once whether a topic is complete. `node.complete` waits until it is. */
  completeness(topic: string, options: CompletenessOptions): Promise<Completeness>;
}

export interface ExpectationChange extends Pick<Expectation, "writes"> {
  readonly withinMs?: Expectation["withinMs"] | null;
}
