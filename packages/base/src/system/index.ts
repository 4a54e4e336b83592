/** Small helpers that use the APIs of Node.js. */
export { allowSlowHandshakes, slowHandshakes } from "./slow-handshakes.js";
export { decoderFor, decodeText, readTextFile } from "./text-file.js";
export { authorityList, pathList, userPath } from "./user-paths.js";
