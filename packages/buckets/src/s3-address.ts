/**
 * Parses the address of an S3 bucket. Error messages never quote the address, because users sometimes put access keys
 * into it by mistake.
 */
import { MeshError } from "@meshwork/base";

export interface S3Address {
  /** The bucket's address as it is shown to the user. */
  readonly url: string;
  readonly origin: string;
  /**
   * The bucket's part of the URL path, such as `/events`. It is empty if the bucket's name is part of the host name.
   */
  readonly bucketPath: string;
  /** The path of the archive inside the bucket, as a list of folder names. */
  readonly prefix: readonly string[];
  readonly region: string;
}

const AMAZON = /^(.+\.)?(s3(?:-fips)?(?:\.dualstack)?)(?:[.-][a-z]+(?:-[a-z]+)+-\d+)?(\.amazonaws\.com(?:\.cn)?)$/;
/** Matches the hosts of providers that put the bucket's name in front of the endpoint's name. */
const BUCKET_IN_HOST = [
  /\.s3[.-](.+\.)?(amazonaws\.com(\.cn)?|backblazeb2\.com|wasabisys\.com|scw\.cloud)$/,
  /\.[^.]+\.(digitaloceanspaces|your-objectstorage|linodeobjects)\.com$/,
  /\.[\da-f]{32}\.(\w+\.)?r2\.cloudflarestorage\.com$/,
  /\.storage\.googleapis\.com$/,
];
const REGION_IN_HOST = /(?:^|\.)s3(?:-fips)?(?:\.dualstack)?[.-]([a-z]+(?:-[a-z]+)+-\d+)\./;
const REGION = /^[\w-]{1,40}$/;

export function parseS3Address(text: string): S3Address {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^(https?|s3):$/.test(url.protocol) || url.host === "")
    throw bad("is not valid; write https://HOST/BUCKET/FOLDER, s3://BUCKET/FOLDER or the path of a directory");
  if (url.username !== "" || url.password !== "") throw bad("contains a key; put the key into the key file");
  const { style, region: named, ...others } = Object.fromEntries(url.searchParams);
  if (Object.keys(others).length > 0 || url.hash !== "" || ![undefined, "host", "path"].includes(style))
    throw bad("may have only the parameters region=NAME and style=host or style=path");
  const region = named ?? REGION_IN_HOST.exec(url.hostname)?.[1] ?? "us-east-1";
  if (!REGION.test(region)) throw bad("has no valid region; write a name such as region=eu-central-1");
  const folders = foldersOf(url);
  const common = { url: `${url.protocol}//${url.host}${url.pathname.replace(/\/+$/, "")}`, region };
  if (url.protocol === "s3:") return { ...common, ...atAmazon(url.host, region), prefix: folders };
  const isInHost = style === undefined ? BUCKET_IN_HOST.some((host) => host.test(url.hostname)) : style === "host";
  if (isInHost) return { ...common, origin: url.origin, bucketPath: "", prefix: folders };
  const [bucket, ...prefix] = folders;
  if (bucket === undefined) throw bad("names no bucket; add /BUCKET, or ?style=host if the host names the bucket");
  return { ...common, origin: url.origin, bucketPath: `/${encodeSegment(bucket)}`, prefix };
}

/**
 * Returns the address of the same bucket in `region`, which the S3 server has named in a response. The host name
 * changes only for buckets at Amazon. The new host name is built from a fixed pattern, so that a response cannot
 * redirect signed requests to an arbitrary host or bucket.
 */
export function inRegion(address: S3Address, region: string): S3Address {
  if (!REGION.test(region)) return address;
  const url = new URL(address.origin);
  const [, bucket = "", service, domain] = AMAZON.exec(url.hostname) ?? [];
  if (service !== undefined) {
    if (!/^[a-z]{2,4}(-[a-z]+)+-\d+$/.test(region)) return address;
    url.hostname = `${bucket}${service}.${region}${domain}`;
  }
  return { ...address, origin: url.origin, region };
}

export const regionInHost = (host: string): string | undefined => REGION_IN_HOST.exec(host)?.[1];

/**
 * Percent-encodes one segment of a URL. The signatures of S3 requests need the encoding of RFC 3986, which escapes five
 * more characters than `encodeURIComponent` does.
 */
export function encodeSegment(text: string): string {
  return encodeURIComponent(text).replace(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);
}

function atAmazon(bucket: string, region: string): Pick<S3Address, "origin" | "bucketPath"> {
  if (!/^[\w.-]+$/.test(bucket)) throw bad("begins with s3://, which is only for Amazon; write https://HOST/BUCKET");
  const host = `s3.${region}.amazonaws.com${region.startsWith("cn-") ? ".cn" : ""}`;
  // Make the bucket's name part of the host name only if it consists of lower-case letters, digits and dashes. Amazon's
  // TLS certificates do not cover bucket names with a dot.
  if (/^[a-z\d-]+$/.test(bucket)) return { origin: `https://${bucket}.${host}`, bucketPath: "" };
  return { origin: `https://${host}`, bucketPath: `/${bucket}` };
}

function foldersOf(url: URL): string[] {
  try {
    return decodeURIComponent(url.pathname).split("/").filter(Boolean);
  } catch {
    throw bad("has a % that begins no escape; write it as %25");
  }
}

const bad = (why: string): MeshError => new MeshError("MESH_E_BAD_OPTION", `the archive's address ${why}`);
