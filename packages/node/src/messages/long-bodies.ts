/**
 * Bodies that are longer than this travel on a stream of their own. `npm run bench -- request` measures the length
 * above which a shared stream costs more than it saves.
 */
export const SHARED_STREAM_MAX_BODY_BYTES = 16 * 1024;
