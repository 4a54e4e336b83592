/**
 * Defines the messages between the judge (../judge/judge.ts) and the agents. The judge injects faults and checks their
 * effects. An agent runs in the process of a node. It reports changes of the node's directory as they happen, and sends
 * requests and messages as a user's program would.
 *
 * All times are milliseconds of the machine's monotonic clock, which all processes share.
 */
import type { Ranges } from "@meshwork/log";
import type { NodeStats } from "@meshwork/node";
import type { ProcessFigures } from "./process-figures.js";

/** An entry of the node's own directory. */
export interface Listed {
  readonly id: string;
  readonly mesh: string;
  readonly suspected: boolean;
  readonly generation: number;
  readonly addresses: readonly string[];
}

/** A change of the node's own directory. */
export interface Change {
  readonly kind: "joined" | "updated" | "left" | "suspected" | "refuted" | "dead" | "expired";
  readonly id: string;
  readonly mesh: string;
  readonly generation: number;
  readonly addresses: readonly string[];
  readonly atMs: number;
}

/** The outcome of a test message: the receiver acknowledged it, or the request failed. */
export type NoteOutcome =
  | { readonly kind: "acknowledged"; readonly note: string; readonly to: string; readonly sentAtMs: number }
  | { readonly kind: "failed"; readonly to: string; readonly code: string; readonly sentAtMs: number };

/** An event that a keeper has stored on disk. `life` identifies the run of the process that appended the event. */
export interface ConfirmedEvent {
  readonly life: string;
  readonly number: number;
}

export interface ReadEvents {
  /**
   * The sequence numbers of the events that were read. Each key identifies one run of a writer's process, as
   * `ConfirmedEvent.life` does.
   */
  readonly received: Readonly<Record<string, Ranges>>;
  /** How many events were read more than once. */
  readonly doubled: number;
}

/** The calls that a chaos run can make to its agent inside a node's process, each with its input and output. */
export interface AgentCalls {
  directory: [input: Nothing, output: readonly Listed[]];
  stats: [input: Nothing, output: NodeStats];
  /** Sends a request to the target and waits for the answer. `address` is the remote address of the connection. */
  echo: [
    input: { readonly target: string; readonly timeoutMs: number },
    output: { readonly roundTripMs: number; readonly endedAtMs: number; readonly address: string | undefined },
  ];
  /** Asks the target over the mesh for its time, and resolves with the difference to this node's wall clock. */
  clockOf: [input: { readonly target: string }, output: { readonly aheadMs: number; readonly endedAtMs: number }];
  /**
   * Sends a test message to a random member of the node's mesh every `intervalMs`. `among` restricts the receivers. An interval of 0 stops the
   * traffic.
   */
  notes: [input: { readonly intervalMs: number; readonly among?: readonly string[] }, output: Nothing];
  /** Resolves a name through the host's name servers, with a single try. */
  resolve: [input: { readonly host: string; readonly timeoutMs: number }, output: { readonly address: string }];
  /** Blocks the event loop, as a faulty program would. The agent answers the call before it blocks. */
  block: [input: { readonly forMs: number }, output: Nothing];
  /** Starts or ends a thread that keeps a core busy. */
  burn: [input: { readonly on: boolean }, output: Nothing];
  /** Allocates memory and keeps it. */
  hoard: [input: { readonly bytes: number }, output: Nothing];
  /**
   * Turns blind mode on or off for the agent, which reports on a node during a chaos run. A blind agent keeps reporting
   * the node's earlier state and refuses requests, so the node seems not to notice any fault. The mode tests the chaos
   * run itself: with blind agents, the checks of every fault must fail.
   */
  blind: [input: { readonly shut: boolean }, output: Nothing];
  failure: [input: Nothing, output: { readonly code: string } | null];
  /** Measures the resource usage of the process, for soak tests. Processes without a node answer this call too. */
  figures: [input: { readonly collect: boolean }, output: ProcessFigures];
  /**
   * Appends an event to a stored topic every `intervalMs`; 0 stops the appending. Resolves with the directory that
   * stores the events.
   */
  append: [input: { readonly intervalMs: number; readonly seed: number }, output: { readonly dataDir: string }];
  /** Returns the events that this node has read from all writers, and restarts its reader if the reader has ended. */
  events: [input: Nothing, output: ReadEvents];
  /** Leaks memory on purpose. */
  leak: [input: { readonly bytesPerHour: number }, output: Nothing];
}

export type Nothing = Record<string, never>;
export type AgentCall = keyof AgentCalls;
export type AgentInput<K extends AgentCall> = AgentCalls[K][0];
export type AgentOutput<K extends AgentCall> = AgentCalls[K][1];

export interface AgentRequest {
  readonly call: number;
  readonly kind: AgentCall;
  readonly input: unknown;
}

export type AgentMessage =
  | { readonly kind: "answer"; readonly call: number; readonly value: unknown }
  | { readonly kind: "error"; readonly call: number; readonly code: string; readonly message: string }
  | ({ readonly kind: "told" } & Told);

/** What an agent reports without being asked. An agent is the code that a chaos run uses inside a node's process. */
export interface Told {
  readonly changes: readonly Change[];
  readonly notes: readonly NoteOutcome[];
  readonly events: readonly ConfirmedEvent[];
}
