/** The problems of a node's key, and of the files in its data directory. */
import { problemKinds } from "@meshwork/base";

export const FILE_PROBLEMS = problemKinds({
  "file-not-written": {
    policy: "condition",
    code: "MESH_E_DATA_DIR",
    severity: "warning",
    meaning: "The node cannot write a small file, such as its identity or its rules, and keeps the content in memory.",
    advice: "Free space on the disk, or make the data directory writable.",
    ends: "the node has written the file",
  },
  "files-were-missing": {
    policy: "incident",
    code: "MESH_E_DATA_DIR",
    severity: "warning",
    meaning: "Files have disappeared from the data directory, and the node has written them again.",
    advice: "Find the program that deletes files there, and stop it.",
  },
  "lock-not-removed": {
    policy: "incident",
    code: "MESH_E_DATA_DIR",
    severity: "note",
    meaning: "A closing node could not remove its lock file.",
    advice: "Make the data directory writable.",
  },
  "directory-in-use": {
    policy: "incident",
    code: "MESH_E_DUPLICATE_IDENTITY",
    severity: "note",
    meaning: "A starting node waits for another process to release the data directory.",
    advice: "Stop the other process, or give each node its own directory.",
  },
  "sync-failed": {
    policy: "incident",
    code: "MESH_E_DATA_DIR",
    severity: "error",
    meaning: "A deferred sync has failed, so the disk may lack the most recent events.",
    advice: "Check the disk, and run `mesh check`.",
  },
  "key-file-damaged": {
    policy: "mistake",
    code: "MESH_E_SECRET_KEY",
    severity: "warning",
    meaning: "A bit of the secret key file has flipped, and the node corrects it in memory.",
    advice: "Restore the file from a backup, and restart the node.",
  },
  "new-name": {
    policy: "incident",
    code: "MESH_E_IDENTITY_CORRUPT",
    severity: "warning",
    meaning: "The node has another key than at its last start, and therefore a new name.",
    advice: "If that is a mistake, stop the node and restore its key from a backup.",
  },
  "rules-lost": {
    policy: "condition",
    code: "MESH_E_DATA_DIR",
    severity: "error",
    meaning: "The node has lost its stored rules, so it exchanges no events.",
    advice: "Start another member of the mesh, or restore `rules.json` from a backup.",
    ends: "a member has supplied the rules",
  },
});
