/** The names and limits of a mesh's roster, which lists its sites (docs/how-to/sites.md). */

/** The compacted topic that holds the roster. */
export const SITES_TOPIC = "mesh.sites";

export const SITE_TAG = {
  /** The label that a node suggests for itself. */
  label: "label",
  /** Marks a short-lived node that a command has started. The roster leaves such nodes out. */
  temporary: "temporary-command",
} as const;

export const SITE_LIMITS = {
  /** The roster accepts no new site while it has this many sites that are not retired. */
  sites: 20_000,
  /** The most memory that the roster's entries may take at a keeper, including the entries of retired sites. */
  bytes: 64 * 1024 * 1024,
  /** The maximum size of a node's label, which has to fit into a tag of the node's record. */
  labelBytes: 64,
  /** A site or a type can be declared as a writer of this many topics. */
  writes: 32,
} as const;

/**
 * Whether the string is a valid node label. Labels are shown in terminals and web pages, so control characters and
 * bidirectional overrides are not allowed.
 */
export const isSiteLabel = (text: string): boolean =>
  text.trim() === text &&
  text !== "" &&
  new TextEncoder().encode(text).length <= SITE_LIMITS.labelBytes &&
  !/[\p{Cc}\p{Cs}\u2028-\u202e\u2066-\u2069]/u.test(text);

export const SITE_LABEL_RULE = `a label has 1 to ${SITE_LIMITS.labelBytes} bytes, and no control characters`;
