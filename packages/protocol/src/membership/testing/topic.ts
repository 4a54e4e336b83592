/**
 * Runs one node's `Membership` state machine in virtual time, with real codecs. The test supplies the machine's inputs.
 * The callback `answer` receives each output, so that the test can simulate the rest of the network.
 */
import { Random } from "../../testing/random.js";
import { type Broadcast, decodeBroadcast } from "../../wire/broadcast.js";
import type { NodeRecord } from "../../wire/record.js";
import { Membership } from "../membership.js";
import type { MembershipEvent, MembershipOutput } from "../membership-events.js";
import { Driven } from "./clock.js";
import { testHash, testId, testRecord } from "./records.js";
import { testSignedBy, testSigner, testVerify, testWitness } from "./signatures.js";

export interface TopicSetup {
  readonly self?: string;
  readonly role?: "member" | "observer";
  /** Members that the directory knows from the start. */
  readonly members?: readonly string[];
  readonly maxMembers?: number;
  readonly random?: () => number;
  readonly verify?: (id: string, message: Uint8Array, signature: Uint8Array) => boolean;
  readonly own?: { readonly startedAtMs?: number; readonly bootNonce?: string; readonly generation?: number };
  readonly answer?: (output: MembershipOutput, topic: Topic) => void;
}

export interface Topic extends Driven<MembershipEvent, MembershipOutput> {
  readonly machine: Membership;
  /** When each peer last gave a sign of life over a connection. */
  readonly heardAtMs: Map<string, number>;
  /** The number of signatures verified so far. */
  readonly verified: { count: number };
  receive(content: Uint8Array, deliveredBy?: string): readonly MembershipOutput[];
  /** What the node has broadcast, decoded. */
  broadcasts(): readonly Broadcast[];
  records(): readonly NodeRecord[];
  /** Returns the kind of each change that the directory has reported so far, such as `joined` or `left`. */
  changes(): readonly string[];
}

const RELAY = testId(9_999);

export function makeTopic(setup: TopicSetup = {}): Topic {
  const { self = testId(1), role = "member", members = [], random = new Random(1).next, answer = () => {} } = setup;
  const { bootNonce = "0011223344556677", startedAtMs = 1_000, generation = 1 } = setup.own ?? {};
  const verify = setup.verify ?? testVerify;
  const heardAtMs = new Map<string, number>();
  const verified = { count: 0 };
  let latest = generation;
  const { id: _, mesh, ...described } = testRecord({ startedAtMs });
  const own = {
    bootNonce,
    generation,
    describe: () => described,
    sign: testSigner(self),
    nextGeneration: (atLeast: number) => {
      latest = Math.max(latest + 1, atLeast);
      return latest;
    },
    unpublishable: (error: unknown) => {
      throw error;
    },
  };
  const machine = new Membership({
    mesh,
    self,
    role,
    hash: testHash,
    random,
    maxMembers: setup.maxMembers,
    verify: (id, message, signature) => {
      verified.count++;
      return verify(id, message, signature);
    },
    lastHeardMs: (peer) => heardAtMs.get(peer),
    ...(role === "observer" ? {} : { own }),
  });
  const driven = new Driven<MembershipEvent, MembershipOutput>(machine, { kind: "tick" }, (output) =>
    answer(output, topic),
  );
  const broadcasts = () => driven.of("broadcast").map(({ output }) => decodeBroadcast(output.content));
  const topic: Topic = Object.assign(driven, {
    machine,
    heardAtMs,
    verified,
    broadcasts,
    receive: (content: Uint8Array, deliveredBy = RELAY) => driven.hand({ kind: "broadcast", content, deliveredBy }),
    records: () => broadcasts().flatMap((read) => (read.kind === "record" ? [read.signed.record] : [])),
    changes: () => driven.of("change").map(({ output }) => output.change.kind),
  });
  topic.hand({ kind: "boot" });
  for (const id of members) if (id !== self) topic.receive(testSignedBy({ id }).bytes);
  return topic;
}

/**
 * Simulates a network in which no ping is answered. Each member that is asked to probe a suspect returns a signed
 * statement that it could not reach the suspect.
 */
export function nobodyReaches(output: MembershipOutput, topic: Topic): void {
  if (output.kind === "try") topic.hand({ kind: "tried", ask: output.ask });
  if (output.kind !== "ask") return;
  const { helper, accusation } = output;
  const { generation, sequence } = accusation;
  const { signature } = testWitness(accusation, helper);
  const reply = { outcome: "unreached", generation, sequence, signature } as const;
  topic.hand({ kind: "answered", helper, accusation, reply });
}

/** Simulates a network in which every ping is answered at once. */
export function everybodyAnswers(output: MembershipOutput, topic: Topic): void {
  if (output.kind === "ping") topic.heardAtMs.set(output.peer, topic.nowMs);
  if (output.kind === "try") topic.hand({ kind: "tried", ask: output.ask, heardAgoMs: 0 });
}

export function of<Kind extends MembershipOutput["kind"]>(outputs: readonly MembershipOutput[], kind: Kind) {
  return outputs.filter((output): output is Extract<MembershipOutput, { kind: Kind }> => output.kind === kind);
}

/** Returns a copy with an invalid signature, made by changing the last byte. */
export function forged(content: Uint8Array): Uint8Array {
  return content.with(-1, content.at(-1)! ^ 1);
}
