/** The kinds of problems that a node has apart from its topics. */
import { FILE_PROBLEMS } from "./logging/file-problems.js";
import { MESH_PROBLEMS } from "./logging/mesh-problems.js";
import { PROGRAM_PROBLEMS } from "./logging/program-problems.js";

export const NODE_PROBLEMS = { ...PROGRAM_PROBLEMS, ...FILE_PROBLEMS, ...MESH_PROBLEMS };
