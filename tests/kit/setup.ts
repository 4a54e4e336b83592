/**
 * Every suite with real processes uses this file. It removes leftover processes and directories after each test file,
 * even if the file's setup failed.
 */
import { afterAll } from "vitest";
import { removeLeftovers } from "./leftovers.mjs";

afterAll(removeLeftovers);
