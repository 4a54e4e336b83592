/** Implements `POST /call/{target}/{operation}`, which sends a request to a node and returns the reply. */
import type { Target } from "@meshwork/node";
import type { RealHost } from "@meshwork/node/parts";
import { checkCall } from "../access/permissions.js";
import { CLIENT_LEFT, ClientError } from "../errors.js";
import { answer, JSON_TYPE, mediaTypeOf } from "../http/answer.js";
import { cancelAtHalfClose } from "../http/half-close.js";
import type { Route } from "../http/route.js";
import { quantityIn, textIn } from "../query.js";

const MAX_CALL_BYTES = 1024 * 1024;

export const callRoute = (host: RealHost): Route => ({
  method: "POST",
  path: "/call/{target}/{operation}",
  name: "call",
  about: "Sends a request to a node. Its reply is the body of the answer.",
  query: {
    timeout: { about: "How long to wait for the reply, such as 10s. Default 5s." },
    retry: { about: "With `idempotent`, another node of the type gets the request if the first one falls silent." },
    mesh: { about: "With a type: the mesh of the node. Default: the node's own one." },
  },
  takes: "The request. Other media types reach the node as they are, too.",
  answers: { 200: ["The reply.", JSON_TYPE, { description: "Whatever the handler returns." }] },
  otherTypes: ["text/plain", "application/octet-stream"],
  run: async ({ response, client, share, params, query, body }) => {
    const { target = "", operation = "" } = params;
    const mesh = textIn(query, "mesh");
    checkCall(host, client, targetOf(target, mesh), operation);
    const retry = textIn(query, "retry");
    if (retry !== undefined && retry !== "idempotent")
      throw new ClientError("MESH_E_INVALID_INPUT", "retry can only be idempotent");
    const timeoutMs = quantityIn(query, "timeout", "time");
    cancelAtHalfClose(response);
    share.hold("httpCalls");
    const gone = new AbortController();
    response.once("close", () => gone.abort(CLIENT_LEFT));
    const sent = await body(MAX_CALL_BYTES);
    // Reading the body has already counted it against the client's memory share. Count it a second time, because
    // `host.request` keeps an encoded copy of the body.
    share.hold("memory", sent.length);
    const reply = await host.request(targetOf(target, mesh), operation, sent, {
      signal: gone.signal,
      ...(timeoutMs !== undefined && { timeoutMs }),
      ...(retry !== undefined && { retry }),
    });
    answer(response, 200, reply.body, { "content-type": mediaTypeOf(reply.body), "mesh-from": reply.from.name });
  },
});

/**
 * Parses the target of a call. A string with dots is a node's name, 64 hex digits are a node's id, and anything else is
 * a node type.
 */
const targetOf = (target: string, mesh: string | undefined): Target =>
  target.includes(".") || /^[0-9a-f]{64}$/.test(target)
    ? target
    : { type: target, ...(mesh !== undefined && { mesh }) };
