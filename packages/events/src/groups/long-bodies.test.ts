import { Shares } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import { encodeJobs, encodeLongJob, type GroupJob, WORK_LIMITS } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { JobReceiver, takeOffer } from "./long-bodies.js";

const jobOf = (id: string, fill = 1): GroupJob => {
  return { id, timeMs: 0, attempt: 1, headers: [], body: Buffer.alloc(100, `${fill} two three`) };
};

function start() {
  const time = { nowMs: 0 };
  const share = new Shares().own;
  const receiver = new JobReceiver({ nowMs: () => time.nowMs } as Clock, share);
  /** Sends a job on a new stream, which breaks before its last bytes. Returns the bodies that have arrived. */
  const send = (job: GroupJob, missingBytes = 0) => {
    const bytes = Buffer.concat(encodeLongJob(job, takeOffer(receiver.offers(), job)));
    const bodies: Buffer[] = [];
    receiver.push(bytes.subarray(0, bytes.length - missingBytes), ({ jobs }) =>
      bodies.push(Buffer.from(jobs[0]!.body)),
    );
    receiver.endStream();
    return bodies;
  };
  return { time, receiver, send, heldBytes: () => share.takenOf("partialBatches") };
}

test("a body continues over several streams, and its beginning is then freed", () => {
  const { send, heldBytes } = start();
  const job = jobOf("a");
  expect([send(job, 70), heldBytes(), send(job, 20), heldBytes()]).toEqual([[], 30, [], 80]);
  expect([send(job), heldBytes()]).toEqual([[job.body], 0]);
});

test("a beginning that differs from the leader's bytes is not used", () => {
  const { send } = start();
  send(jobOf("a", 1), 50);
  expect(send(jobOf("a", 2))).toEqual([jobOf("a", 2).body]);
});

test("beginnings are limited in number and age, and a dropped beginning cannot be resumed", () => {
  const { send, receiver, time, heldBytes } = start();
  for (const id of "abcdef") send(jobOf(id), 50);
  expect(heldBytes()).toBe(50 * WORK_LIMITS.partialJobs);
  time.nowMs = 25 * 3_600_000;
  receiver.push(encodeJobs([]), () => {});
  expect(heldBytes()).toBe(0);
  expect(() => receiver.push(encodeLongJob(jobOf("f"), 50)[0]!, () => {})).toThrow("not in memory");
});
