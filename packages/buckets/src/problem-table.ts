/** The kinds of problems of buckets. */
import { problemKinds } from "@meshwork/base";

export const BUCKETS_PROBLEMS = problemKinds({
  "bucket-keeps-versions": {
    policy: "mistake",
    code: "MESH_E_ARCHIVE",
    severity: "note",
    meaning:
      "The bucket seems to keep deleted objects as old versions. The node cannot see whether a lifecycle rule removes them.",
    advice: "Turn versioning off, or add a lifecycle rule that expires noncurrent versions.",
  },
});
