/**
 * Reads the option `archive` and the environment variables MESH_ARCHIVE and MESH_ARCHIVE_KEY_FILE. The archive's URL
 * and key file are validated later, by `openBucket`.
 */

import { MeshError } from "@meshwork/base";
import type { BucketOptions } from "@meshwork/buckets";
import { warnOfUnknown } from "../values/unknown-names.js";
import { textOption } from "./known-options.js";
import type { Settings } from "./settings.js";

export function archiveOptions(settings: Settings): BucketOptions | undefined {
  const given = settings.archive;
  if (given === undefined) return undefined;
  const fields: { url?: unknown; keyFile?: unknown } =
    typeof given !== "object" || isUrl(given) ? { url: given } : given;
  warnOfUnknown("archive", Object.keys(fields), ["url", "keyFile"]);
  const url = isUrl(fields.url) ? fields.url.href : fields.url;
  // The error does not quote the value, because users sometimes put access keys into this option by mistake.
  if (typeof url !== "string")
    throw new MeshError("MESH_E_BAD_OPTION", "archive has no address; pass { url, keyFile }, or a directory's path");
  const keyFile = fields.keyFile ?? settings.MESH_ARCHIVE_KEY_FILE;
  return { url, keyFile: keyFile === undefined ? undefined : textOption("archive.keyFile", keyFile) };
}

const isUrl = (value: unknown): value is URL => typeof (value as Partial<URL> | undefined)?.href === "string";
