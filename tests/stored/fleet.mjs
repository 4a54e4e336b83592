/** The closed mesh whose files record-fleet.mjs stores with a released version, and which tests start with today's. */
import { join } from "node:path";

export const FLEETS = join(import.meta.dirname, "fleet");
/** The operator has the authority's files, the office keeps all topics, and the truck is a leaf. The rest are tills. */
export const MACHINES = ["operator", "office", "truck", "till", "stolen", "lost"];
/** These events fill more than two log files of 1 MiB, so the office writes indexes. They compress well. */
export const PHOTOS = Array.from({ length: 24 }, (_, n) => ({ key: `camera/${n}`, text: String(n).padEnd(100_000) }));

/**
 * Starts the node of a till in this process.
 * @param {typeof import("meshwork").startNode} startNode
 * @param {string} directory
 * @param {string} name The name of the till's machine.
 * @param {import("meshwork").NodeOptions} [options]
 */
export const startMember = (startNode, directory, name, options) =>
  startNode({ mesh: "fleet", type: "till", dataDir: join(directory, name), sharedProcess: true, ...options });
