/** Decides which settings are secrets. A node neither remembers nor prints them. */
import { rowOf } from "@meshwork/node/parts";

/** Matches a URL that may contain a secret: a password before its host, or a token in its query or fragment. */
const URL_WITH_SECRET = /:\/\/(?:[^/,]*@|[^,]*[?#])/;
/** The path of a webhook can be a token too. */
const WEBHOOK_WITH_PATH = /=\s*https?:\/\/[^/,]+\/[^,]/i;

export const isSecret = (variable: string, value: string): boolean =>
  rowOf(variable)?.isSecret ||
  URL_WITH_SECRET.test(value) ||
  (variable === "MESH_SINK" && WEBHOOK_WITH_PATH.test(value));
