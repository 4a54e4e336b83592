/**
 * Every suite with real processes uses this file. It removes leftover processes and directories after each test file,
 * even if the file's setup failed.
 */
import { afterAll } from "vitest";
import { removeLeftovers } from "./leftovers.mjs";

// The commands of a test must not find the services of the machine on which the test runs.
process.env.MESH_SERVICES_DIR = "/nonexistent";

afterAll(removeLeftovers);
