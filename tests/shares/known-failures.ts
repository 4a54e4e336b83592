/**
 * The checks that rows still fail. This list may only shrink, and a new row must not be on it. A row on the list still
 * has to pass its other checks.
 */
import type { Failure } from "./checks.js";

type Checks = readonly Failure["check"][];

export const KNOWN_FAILURES: Readonly<Record<string, Checks>> = {
  // Requests that wait take up to five times what is counted for them.
  "stream request": ["memory"],
  "stream message": ["memory"],
  "mesh.topic.starts": ["memory"],
  "mesh.topic.read": ["memory"],
  "mesh.topic.work": ["memory", "leftovers"],
  "POST /topics/{topic}/read": ["memory", "leftovers"],
  "PUT /topics/{topic}/groups/{group}": ["memory"],
  "POST /call/{target}/{operation}": ["memory", "leftovers"],
  "GET /mqtt": ["memory", "leftovers"],

  // An open topic takes about 130 kB that no pool counts.
  "mesh.topic.compare": ["memory", "leftovers"],
  "mesh.topic.append": ["memory", "leftovers"],
  "POST /topics/{topic}": ["time", "memory", "leftovers"],
  "DELETE /topics/{topic}/readers/{reader}": ["time", "memory", "leftovers"],

  // Hundreds of connections that close or send in one turn take up to 300 ms, and so do a large table and a heavy position.
  "GET /openapi.json": ["time"],
  "GET /topics/{topic}": ["time", "memory"],
  "PUT /topics/{topic}/readers/{reader}": ["time"],
  "GET /tables/{topic}": ["time", "memory", "leftovers"],
  "GET /tables/{topic}/{key}": ["time"],
  "PUT /tables/{topic}/{key}": ["time", "memory"],
  "DELETE /tables/{topic}/{key}": ["time", "memory"],

  // The hub handles all packets that have arrived before a connection's end, and that takes longer than the test waits.
  "MQTT connect": ["time", "memory", "leftovers"],
  "MQTT publish": ["time", "memory", "leftovers"],
  "MQTT subscribe": ["memory", "leftovers"],
  "MQTT unsubscribe": ["memory", "leftovers"],

  // The memory that stays is slightly more than the pools count.
  ...Object.fromEntries(["puback", "pubrec", "pubrel", "pubcomp"].map((type) => [`MQTT ${type}`, ["leftovers"]])),
  "MQTT disconnect": ["memory", "leftovers"],

  // If restarts arrive out of order, each batch walks the whole lineage of each branch. That takes seconds at a time.
  "mesh.topic.give": ["time", "memory", "others", "leftovers"],
};
