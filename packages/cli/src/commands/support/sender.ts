/** Sends the requests of `mesh send` and `mesh ping`: through a console, or from the leaf in which the command runs. */
import type { SendRequest, SendResult } from "@meshwork/console/api-types";
import { isLeaf } from "@meshwork/node/parts";
import { type ClientOptions, clientOf } from "../../console-client/console-client.js";
import type { CommandContext } from "../../terminal/command.js";
import { rosterFor, targetOf, withNodeNamed } from "./site-names.js";

/**
 * A command waits for the console's answer this much longer than the console waits for the target node. If the node
 * does not answer, the user then sees that the node has timed out, and not that the console has.
 */
const MARGIN_MS = 5_000;

type Message = Omit<SendRequest, "to"> & { timeoutMs: number; oneWay: boolean };
type Transport = (request: Message & Pick<SendRequest, "to">) => Promise<SendResult>;

/** Returns a function that sends a message to the node that the user means by `to`. */
export function senderOf(context: CommandContext, options: ClientOptions) {
  const [roster, send] = [rosterFor(context, options), transportOf(context, options)];
  return (to: string, message: Message): Promise<SendResult> =>
    withNodeNamed(roster, to, (name) => send({ to: targetOf(name), ...message }));
}

function transportOf(context: CommandContext, options: ClientOptions): Transport {
  const { node } = context;
  if (node !== undefined && isLeaf(node)) {
    const signal = context.io.untilInterrupted();
    return async (request) => (await import("@meshwork/console")).sendMessage(node, request, signal);
  }
  const client = clientOf(context, options);
  return (body) => client.call("POST /api/send", { body }, { timeoutMs: body.timeoutMs + MARGIN_MS });
}
