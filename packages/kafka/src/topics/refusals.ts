/** Builds the refusals of requests about topics, and turns them into the fields of a response. */
import { meshNameOf } from "@meshwork/protocol";
import type { Call, Right } from "../call.js";
import { ErrorCode, Refusal } from "../wire/error-codes.js";

/** A node has at most 2,000 topics, so no real request names more than this many. */
const MAX_NAMED_TOPICS = 5_000;

/** Logs a refusal, and returns it for the caller to throw. */
export function refuse(call: Call, code: ErrorCode, message: string, cause?: unknown): Refusal {
  call.refused(message);
  return new Refusal(code, message, { cause });
}

export function forbidden(call: Call, right: Right, name: string): Refusal {
  const command = `mesh client allow ${call.user} --${right} ${meshNameOf(name)}`;
  const why = `the client may not ${right === "read" ? "read" : "append to"} ${name}; run ${command}`;
  return refuse(call, ErrorCode.TOPIC_AUTHORIZATION_FAILED, why);
}

interface Failure {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
}

/** Answers the items of a request one after the other. If `answer` throws a `Refusal`, `failed` answers that item. */
export async function answerEach<Item, Answer>(
  items: readonly Item[],
  call: Call,
  answer: (item: Item) => Answer | Promise<Answer>,
  failed: (item: Item, failure: Failure) => Answer,
): Promise<Answer[]> {
  if (items.length > MAX_NAMED_TOPICS) {
    call.refused(`a request names more than ${MAX_NAMED_TOPICS} topics; split it`);
    return items.map((item) => failed(item, { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: null }));
  }
  const answers: Answer[] = [];
  for (const item of items) {
    await call.share.turn();
    try {
      answers.push(await answer(item));
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      answers.push(failed(item, { errorCode: error.code, errorMessage: error.message }));
    }
  }
  return answers;
}
