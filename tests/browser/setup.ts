/** Closes all browser pages after each test, so that no test sees another test's pages. */
import { afterAll, afterEach } from "vitest";
import { removeLeftovers } from "../kit/leftovers.mjs";
import { closePages } from "./browser.js";

afterEach(closePages);
afterAll(removeLeftovers);
