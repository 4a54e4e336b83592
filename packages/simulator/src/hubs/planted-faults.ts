/**
 * Deliberate bugs that prove that the judges of hubs notice something. Each bug is named after the rule that it breaks.
 * Its function replaces a method, and returns a function that restores the original.
 */
import { type Restore, replace } from "@meshwork/events/testing";
import {
  Dispatcher,
  EarlyValues,
  Mailboxes,
  MessageIntake,
  ReceivedMessages,
  RetainedMessages,
  SendQueue,
  SessionRegistry,
  Wills,
} from "@meshwork/mqtt/hub";
import { TopicReader } from "@meshwork/replicator";
import { HTTP_FAULTS } from "./http-faults.js";

export const HUB_FAULTS = {
  ...HTTP_FAULTS,
  // The session skips the part of the log that it had not read when its client left.
  "read-missed-messages": () =>
    replace(Mailboxes, "take", (take) => (clientId, stored, followed) => ({
      ...take(clientId, stored, followed),
      passed: followed.copy(),
    })),
  // A hub that may not keep its topic delivers events that are not on its disk yet.
  "read-via-disk": () => replace(TopicReader, "read", (read) => (reading) => read({ ...reading, viaDisk: false })),
  "recall-received": () =>
    replace(ReceivedMessages, "recall", () => async (session) => {
      session.mustRecall = false;
    }),
  "hold-back-while-behind": () => replace(SendQueue, "add", (add) => (delivery) => add(delivery)),
  "restore-retained": () => replace(MessageIntake, "restoreRetained", () => async () => {}),
  "recall-retained": () => replace(Dispatcher, "recallRetained", () => async () => {}),
  // A retained value no longer waits for its event.
  "early-values": () =>
    replace(EarlyValues, "set", (set, early) => (topic, value) => {
      set(topic, value);
      early.release(topic);
    }),
  "date-wills": () => replace(RetainedMessages, "begin", (begin) => (topic) => begin(topic)),
  "delay-wills": () => replace(Wills, "send", (send) => (last) => send(last, 0)),
  "cancel-wills": () => replace(Wills, "returned", (returned) => (clientId) => returned(clientId, false)),
  "drop-will-at-disconnect": () => replace(SessionRegistry, "close", (close) => (session) => close(session, true)),
} satisfies Record<string, () => Restore>;

export type HubFault = keyof typeof HUB_FAULTS;
