/**
 * The routes for topics, groups and tables, without a listener. The simulator serves them on virtual connections.
 *
 * @module @meshwork/clients/service
 */
export type { Client } from "./access/clients-file.js";
export { answerOf, isInternal } from "./errors.js";
export { checkQuery, type Exchange, Router } from "./http/route.js";
export { HttpService } from "./http-service.js";
export { PortProblems } from "./port-problems.js";
export { parseQuery } from "./query.js";
export { Readers } from "./topics/readers.js";
