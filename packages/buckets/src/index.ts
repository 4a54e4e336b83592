/** The buckets that hold archives (docs/buckets.md): S3 and directories. */
export { type BucketOptions, openBucket } from "./open-bucket.js";
export type { OpenedBucket } from "./opened-bucket.js";
