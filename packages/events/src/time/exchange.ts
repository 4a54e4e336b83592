/** One comparison of two clocks, with the JSON of `mesh.topic.time` (docs/internals/protocol/topics.proto). */
import { MeshError } from "@meshwork/base";
import { TOPIC_OPERATIONS } from "@meshwork/protocol";
import type { EventsHost } from "../host.js";
import { confirmsMachine, type Offer } from "./judgement.js";
import { isPlausible } from "./mesh-clock.js";

export const ANSWER_MS = 10_000;
const MAX_BYTES = 512;
/** Times from the year 5000 on are refused, so that each sum of times is still a valid date. */
const MAX_MS = 1e14;
const ATTEMPTS = 3;
/** A node that needs a correction repeats a comparison that was less exact than this. */
const EXACT_MS = 250;

export interface Question {
  readonly machineMs: number;
  /** How far the asker believes its clock to be ahead. Only the asker can allow for the round trip. */
  readonly aheadMs: number;
  /** The generation of the asker's record, which grows with each start. */
  readonly generation: number;
  readonly votes: boolean;
  readonly isConfirmed: boolean;
}

export interface Answer {
  readonly machineMs: number;
  readonly supporters: number;
  readonly isValid: boolean;
  readonly isInMajority: boolean;
  /** Whether the question's `aheadMs` has matched what the keeper has seen. If not, the node asks again. */
  readonly isRecorded: boolean;
  /** The trusted time of the keeper's retention, or 0 if the keeper has run too briefly to vouch for it. */
  readonly trustedMs: number;
}

export const encode = (message: Question | Answer): Uint8Array => Buffer.from(JSON.stringify(message));

function decode<T>(body: Uint8Array, numbers: readonly (keyof T)[], flags: readonly (keyof T)[]): T {
  try {
    const fields = JSON.parse(Buffer.from(body.subarray(0, MAX_BYTES)).toString());
    const hasNumbers = numbers.every((name) => typeof fields[name] === "number" && Math.abs(fields[name]) < MAX_MS);
    if (hasNumbers && flags.every((name) => typeof fields[name] === "boolean")) return fields;
  } catch {
    // Invalid JSON gets the same error as a missing field.
  }
  throw new MeshError("MESH_E_BAD_ARGUMENT", "the message is not a comparison of clocks");
}

export const decodeQuestion = (body: Uint8Array): Question =>
  decode<Question>(body, ["machineMs", "aheadMs", "generation"], ["votes", "isConfirmed"]);

/** Measures a keeper's clock. This takes one request if both clocks show the same time. */
export async function askTime(
  { time, network, members, self }: EventsHost,
  keeper: string,
  votes: boolean,
): Promise<Offer & Pick<Answer, "trustedMs">> {
  const { isConfirmed } = time;
  const generation = members.byId(self.id)?.record.generation ?? 0;
  for (let attempt = 1, ownAheadMs = 0; ; attempt++) {
    const sentAtMs = time.sinceBootMs();
    const question = encode({ machineMs: time.machineMs(), aheadMs: ownAheadMs, generation, votes, isConfirmed });
    const body = await network.request(keeper, TOPIC_OPERATIONS.time, question, ANSWER_MS);
    const answer = decode<Answer>(
      body,
      ["machineMs", "supporters", "trustedMs"],
      ["isValid", "isInMajority", "isRecorded"],
    );
    const { machineMs, supporters, trustedMs, isRecorded, isInMajority } = answer;
    const uncertaintyMs = (time.sinceBootMs() - sentAtMs) / 2;
    if (uncertaintyMs > ANSWER_MS) throw new MeshError("MESH_E_TIMEOUT", "this process was paused");
    const aheadMs = Math.round(machineMs + uncertaintyMs - time.machineMs());
    const offer = {
      aheadMs,
      uncertaintyMs,
      supporters,
      trustedMs,
      isInMajority,
      isValid: answer.isValid && isPlausible(machineMs),
    };
    if (attempt === ATTEMPTS || (isRecorded && (confirmsMachine(offer) || uncertaintyMs <= EXACT_MS))) return offer;
    ownAheadMs = -aheadMs;
  }
}
