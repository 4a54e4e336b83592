/** The kinds of problems of topics and their consumers. */
import { SINK_PROBLEMS } from "./sinks/sink-problems.js";

export const EVENTS_PROBLEMS = { ...SINK_PROBLEMS };
