/** Decides which settings are secrets. A node neither remembers nor prints them. */

const SECRET_NAME = /^MESH_(TICKET|BACKBONE|ALERT_WEBHOOK|SINK_URL|\w*TOKEN)$|^OTEL_\w*HEADERS$/;
/** Matches a URL that may contain a secret: a password before its host, or a token in its query or fragment. */
const URL_WITH_SECRET = /:\/\/(?:[^/,]*@|[^,]*[?#])/;

export const isSecret = (variable: string, value: string): boolean =>
  SECRET_NAME.test(variable) || URL_WITH_SECRET.test(value);
