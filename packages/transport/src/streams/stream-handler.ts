/**
 * Calls the handler of an incoming stream. An error in the handler ends that stream, but never the loop that reads from
 * the connection.
 */
import { DecodeError, MeshError } from "@meshwork/base";
import { LinkError } from "../link/link.js";
import { CloseCode, type InboundStream } from "../types.js";

export type StreamHandler = (stream: InboundStream) => void | Promise<void>;

/**
 * Runs a stream's handler, and never rejects. Failures of the stream itself are ignored. Any other error surfaces as an
 * uncaught exception.
 */
export async function runHandler(handler: StreamHandler, stream: InboundStream): Promise<void> {
  try {
    await handler(stream);
  } catch (error) {
    stream.recv.stop(CloseCode.shutdown);
    stream.send?.reset(CloseCode.shutdown);
    if (error instanceof LinkError || error instanceof DecodeError || error instanceof MeshError) return;
    throwLater(error);
  }
}

/** Throws the error later as an uncaught exception, so that it does not interrupt the current work. */
export function throwLater(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}
