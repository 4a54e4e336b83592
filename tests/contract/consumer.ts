/** What the suite needs from each kind of consumer. The adapters are in `consumers/`. */
import type { MachineOptions, VirtualMesh, VirtualNode } from "@meshwork/events/testing";
import type { EventFieldName } from "@meshwork/protocol";

export const TOPIC = "sales";
/** The name of the group, the reader or the session. */
export const NAME = "billing";
export const NO_WORK_ON_LEAF =
  "The mesh would not notice the failure of a leaf quickly enough to hand its work to another node.";

/** An event as a consumer has got it. The fields have the names of `mesh read --json`. */
export type Got = { readonly text: string } & Partial<Record<EventFieldName, unknown>>;

export interface Job {
  readonly mesh: VirtualMesh;
  readonly node: VirtualNode;
  /** The program confirms an event when this function resolves. It reports a failure if the function rejects. */
  readonly handle: (event: Got) => Promise<void>;
  /** The program wants only the events whose keys match this filter. */
  readonly key?: string;
  /** The program asks the mesh to wait as long as possible if it falls silent. */
  readonly isPatient?: boolean;
}

export interface Program {
  /** Tells the mesh that the program is gone, even if it is in the middle of an event. */
  goodbye(): Promise<unknown>;
}

export interface Consumer {
  /** The head of the consumer's column in the manual. */
  readonly name: string;
  /** What the consumer's node needs, for example to keep the topic. */
  readonly machine?: MachineOptions;
  /** Why a leaf cannot run this consumer. */
  readonly notOnLeaf?: string;
  /** Whether the consumer's progress belongs to one node, so that it cannot resume at another node. */
  readonly staysAtNode?: boolean;
  /** Whether the program runs in its node's process. */
  readonly isInNode?: boolean;
  /** The fields that the consumer's protocol can carry. Default: all fields. */
  readonly fields?: readonly EventFieldName[];
  /** Whether a program can ask for only some keys, and the other events are then none of its business. */
  readonly hasFilter?: boolean;
  /** Whether the consumer also gets the events that have expired. */
  readonly getsExpired?: boolean;
  /** The topic that gets the events for which the program has failed. */
  readonly deadLetters?: string;
  /** Starts a program, and resolves when it is ready for events. It makes one attempt, and rejects if that fails. */
  start(job: Job): Promise<Program>;
  /** Appends an event through the consumer's own interface. It makes one attempt, and rejects if that fails. */
  produce(mesh: VirtualMesh, node: VirtualNode, text: string): Promise<unknown>;
}

/** Returns a function that opens a service, such as a port, once for each process. */
export function oncePerNode<Service>(open: (node: VirtualNode) => Service): (node: VirtualNode) => Service {
  const services = new WeakMap<VirtualNode, Service>();
  return (node) => {
    if (!services.has(node)) services.set(node, open(node));
    return services.get(node)!;
  };
}
