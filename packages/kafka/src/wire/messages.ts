/**
 * The types of Kafka's requests and responses. Fields have Kafka's names in camel case, and an int64 is a number.
 *
 * A decoded message has all fields. If its version lacks a field, the field has its default. A message that is to be
 * encoded may leave out each field that has its default, and the codec ignores fields that the version lacks.
 */
import type { Requests } from "./generated/requests.js";
import type { Responses } from "./generated/responses.js";

export type ApiName = keyof Requests;

type Sparse<T> = T extends Buffer | string | number | boolean | null
  ? T
  : T extends readonly (infer Item)[]
    ? readonly Sparse<Item>[]
    : {
        readonly [Name in keyof T]?: Sparse<T[Name]> | (Name extends "records" ? readonly Buffer[] : never) | undefined;
      };

/** A request as a handler gets it. Its buffers are views of the frame, so copy a buffer that you keep. */
export type RequestOf<A extends ApiName> = Requests[A];
/** A response as a handler returns it. */
export type ResponseOf<A extends ApiName> = Sparse<Responses[A]>;
/** A request as a client passes it to the codec. */
export type SentRequestOf<A extends ApiName> = Sparse<Requests[A]>;
/** A response as a client gets it from the codec. */
export type ReceivedResponseOf<A extends ApiName> = Responses[A];
