/** Classifies a failed request to S3: whether it should be retried, and what the user can do about it. */
import { DecodeError } from "@meshwork/base";

export interface Failure {
  readonly why: string;
  readonly hint: string | undefined;
  readonly isTransient: boolean;
}

/**
 * The statuses after which a request is retried. Cloudflare answers 520 to 524 where other proxies answer 502 or 504.
 */
const TRANSIENT_STATUSES = [408, 429, 500, 502, 503, 504, 520, 521, 522, 523, 524];
const TRANSIENT_CODES = /^(RequestTimeout|OperationAborted|BadDigest|IncompleteBody|XAmzContentSHA256Mismatch)$/;
const CHECK_ENDPOINT = "check that the address names the store's S3 endpoint and a bucket, and check any proxy between";
const HINTS = new Map([
  ["NoSuchBucket", "create the bucket, or correct its name in the address"],
  ["NoSuchKey", "if the host names the bucket, add ?style=host to the address"],
  ["AccessDenied", "allow the key to list the bucket, and to get, put and delete its objects"],
  ["InvalidAccessKeyId", "put a key of this store into the key file"],
  ["SignatureDoesNotMatch", "check the secret in the key file, and that no proxy changes the Host header"],
  ["ExpiredToken", "put a new key into the key file"],
  ["AuthorizationHeaderMalformed", "add ?region=NAME with the bucket's region to the address"],
  ["RequestTimeTooSkewed", "set the clocks of this machine and of the store"],
  ["InvalidObjectState", "move the object back from cold storage, and remove the lifecycle rule that put it there"],
]);

export function failureOfAnswer(status: number, fields: ReadonlyMap<string, string>): Failure {
  const code = fields.get("Code");
  const isTransient = TRANSIENT_STATUSES.includes(status) || TRANSIENT_CODES.test(code ?? "");
  if (status >= 300 && status < 400) {
    const hint = "put the bucket's final endpoint into the address; signed requests go to no other host";
    return { why: `the store redirects with status ${status}`, hint, isTransient };
  }
  if (code === undefined) {
    const hint = status === 413 ? "let the proxy accept uploads of 64 MiB" : CHECK_ENDPOINT;
    return { why: `the answer has status ${status} and does not come from S3`, hint, isTransient };
  }
  const said = [code, fields.get("Message")]
    .filter(Boolean)
    .join(": ")
    .replace(/\p{C}+/gu, " ")
    .slice(0, 200);
  const hint = isTransient ? "the store is overloaded or failing; check it if this lasts" : HINTS.get(code);
  return { why: `the store answers ${status} ${said}`, hint, isTransient };
}

export function failureOfError(error: unknown): Failure {
  if (error instanceof DecodeError)
    return { why: `the answer cannot be used, because ${error.message}`, hint: CHECK_ENDPOINT, isTransient: true };
  const { code = "", message } = error as NodeJS.ErrnoException;
  if (code === "EPROTO")
    return { why: "the TLS handshake failed", hint: "check the port, and whether it speaks TLS", isTransient: false };
  if (code.endsWith("ALERT_CERTIFICATE_REQUIRED")) {
    const hint = "use an endpoint that accepts the access key alone";
    return { why: "the store demands a client certificate", hint, isTransient: false };
  }
  if (code.endsWith("BAD_RECORD_MAC"))
    return { why: "a TLS record was damaged on its way", hint: "check the network to the store", isTransient: true };
  if (/CERT|^UNABLE_TO_/.test(code)) {
    const hint = "check the store's certificate; name your own authority's file in NODE_EXTRA_CA_CERTS";
    return { why: message, hint, isTransient: false };
  }
  const isBroken = code === "ECONNRESET" || code === "EPIPE";
  return {
    why: isBroken ? "the connection broke before the answer was complete" : message || code,
    hint: "check that the store runs, and that this machine can reach it",
    isTransient: isBroken || code === "ECONNREFUSED" || code === "EAI_AGAIN",
  };
}
