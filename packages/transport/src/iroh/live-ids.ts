/**
 * The ids of the endpoints in this process, used to refuse a second endpoint with the same key. Peers merge all
 * addresses of an id, so each of the two endpoints could get the other's traffic. An endpoint removes its id when its
 * sockets are closed.
 */
export const liveIds = new Set<string>();
