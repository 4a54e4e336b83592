/** The kinds of problems of small stored files. */
import { problemKinds } from "@meshwork/base";

export const LOG_PROBLEMS = problemKinds({
  "small-file-damaged": {
    policy: "incident",
    code: "MESH_E_DATA_DIR",
    severity: "warning",
    meaning: "A small file was damaged, missing or changed by hand. The message says what has replaced it.",
    advice: "Check the disk.",
  },
});
