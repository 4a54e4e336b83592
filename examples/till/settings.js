/** The address of the shop's node, which also serves the client. */
export const NODE = "http://127.0.0.1:7400";
export const SHOP = "Berlin";
