/** @module meshwork/demo: gives a node the demo's behaviour for its type. */
export * from "@meshwork/cli/demo";
