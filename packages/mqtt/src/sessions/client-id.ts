/**
 * Returns the user name from `<user>/<client id>`, or "" for a client without a user. Hubs use this form so that
 * different users can have the same client id.
 */
export const userOf = (clientId: string): string => clientId.slice(0, clientId.indexOf("/"));
