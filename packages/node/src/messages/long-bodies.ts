/**
 * Requests to a peer normally share one stream. A body that is longer than this travels on a stream of its own. `npm
 * run bench -- request` measures the length above which a shared stream costs more than it saves.
 */
export const SHARED_STREAM_MAX_BODY_BYTES = 16 * 1024;
