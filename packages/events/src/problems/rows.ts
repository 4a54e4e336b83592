import { ARCHIVE_ROWS } from "./archive-rows.js";
import { DISK_ROWS } from "./disk-rows.js";
import { GROUP_ROWS } from "./group-rows.js";
import { MESH_ROWS } from "./mesh-rows.js";
import { READER_ROWS } from "./reader-rows.js";

export const ROWS = { ...DISK_ROWS, ...ARCHIVE_ROWS, ...MESH_ROWS, ...GROUP_ROWS, ...READER_ROWS };
