/** The kinds of problems of topics and their consumers. The folder `problems` has the rows. */
import { problemKinds } from "@meshwork/base";
import { ROWS } from "./problems/rows.js";
import { SINK_PROBLEMS } from "./problems/sink-problems.js";

export const EVENT_PROBLEMS = { ...problemKinds(ROWS), ...SINK_PROBLEMS };
