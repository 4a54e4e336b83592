/**
 * `meshwork/client`: a client for pages and scripts that goes on working while its node is out of reach
 * (docs/how-to/web-pages.md). The build turns it into one file without imports, which nodes serve as `/client.js`.
 */
export type { Client, ClientOptions, FollowedEvent, RefusedEvent, Status, Table } from "./client/api.js";
export { connect } from "./client/connect.js";
export { fileStore } from "./client/file-store.js";
export { indexedDbStore } from "./client/indexed-db-store.js";
export type { Schema } from "./client/schema.js";
export type { Entry, Shelf, Store } from "./client/store.js";
