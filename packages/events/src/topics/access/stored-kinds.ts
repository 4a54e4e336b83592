/**
 * Distinguishes a group's dead-letter topic from an ordinary topic with a similar name. A program may name an ordinary
 * topic `orders.payment.failed`, which looks like a dead-letter topic of `orders`. The retention that a rule sets for
 * `orders` applies to its real dead-letter topics, but must not delete events of this ordinary topic.
 */
import { eventsOf, type Log, Position } from "@meshwork/log";
import { decodeEvent, FAILED_HEADER } from "@meshwork/protocol";

/** Whether the leader of a group has written the log's oldest event. Resolves with undefined if the log is empty. */
export async function holdsFailedEvents(log: Log): Promise<boolean | undefined> {
  for await (const [batch] of log.read(new Position())) {
    const { headers, isOfProgram } = decodeEvent(eventsOf(batch!)[0]!);
    return !isOfProgram && headers?.[FAILED_HEADER.id] !== undefined;
  }
  return undefined;
}
