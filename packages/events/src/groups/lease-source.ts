/**
 * A lease is implemented as a group with a single job that never finishes. The worker that runs this job holds the
 * lease.
 */
import { Position } from "@meshwork/log";
import { GroupPosition } from "../state/group-position.js";
import type { GroupState, LeaderJob } from "./source.js";
import { TopicSource, type TopicSourceOptions } from "./topic-source.js";

export const LEASE_JOB: LeaderJob = {
  id: "permission",
  key: undefined,
  bytes: 0,
  body: new Uint8Array(0),
  headers: [],
  timeMs: 0,
  isAgain: false,
  isEndless: true,
  addTo: () => {},
  removeFrom: () => {},
  isIn: () => false,
  reached: () => new Position(),
};

export class LeaseSource extends TopicSource {
  constructor(options: TopicSourceOptions) {
    super(options, "alone");
  }

  override async load(signal: AbortSignal): Promise<GroupState> {
    return {
      ...(await super.load(signal)),
      position: new GroupPosition(),
      again: new Position(),
      attempts: [],
      pauses: undefined,
    };
  }

  override async *read(_: Position, signal: AbortSignal): AsyncGenerator<LeaderJob> {
    yield LEASE_JOB;
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
  }

  override async *readAgain(): AsyncGenerator<LeaderJob> {}
}
