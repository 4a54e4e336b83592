/** The names and limits of a mesh's roster, which lists its sites (docs/how-to/sites.md). */

import { siteTitle } from "@meshwork/base";
import { NAME_ID_DIGITS, parseName } from "../names.js";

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

/** Normalises case, Unicode form and spaces. A Mac's file names and some keyboards write "ü" as two characters. */
export const foldLabel = (text: string): string => text.normalize("NFC").toLowerCase().replace(/\s+/g, " ").trim();

/**
 * Returns the sites that a person can mean by `text`: a name, a label, both as `siteTitle` prints them, or the first
 * digits of an id. A name wins over a label, because a node can choose its own label. A site for which `isFormer` is
 * true counts only if no other site matches, because its replacement often gets the same label.
 */
export function sitesNamed<T extends { readonly id: string; readonly name: string; readonly label?: string | null }>(
  sites: readonly T[],
  text: string,
  isFormer: (site: T) => boolean,
  minIdDigits = NAME_ID_DIGITS,
): T[] {
  const wanted = foldLabel(text);
  const parsed = parseName(wanted);
  const byName = sites.filter(
    (site) =>
      foldLabel(siteTitle(site)) === wanted ||
      site.name === wanted ||
      (parsed && site.name.startsWith(`${parsed.mesh}.${parsed.type}.`) && site.id.startsWith(parsed.idPrefix)),
  );
  const byLabelOrId = ({ id, label }: T) =>
    (label && foldLabel(label) === wanted) || (wanted.length >= minIdDigits && id.startsWith(wanted));
  const matching = byName.length > 0 ? byName : sites.filter(byLabelOrId);
  const current = matching.filter((site) => !isFormer(site));
  return current.length > 0 ? current : matching;
}
