/** Deliberate bugs of the HTTP routes, which prove that the judges of readers and of idempotency keys notice something. */
import { Readers } from "@meshwork/clients/service";
import { Repeats } from "@meshwork/events";
import { Evidence, type Restore, replace, Versions } from "@meshwork/events/testing";

export const HTTP_FAULTS = {
  // A confirmation also covers each writer's next event.
  "confirm-only-what-was-sent": () =>
    replace(Readers, "confirm", (confirm) => (name, position, gate) => {
      for (const writer of position.writers)
        for (const { incarnation, n } of position.endsOf(writer)) position.add(writer, incarnation, n + 1);
      return confirm(name, position, gate);
    }),
  // A node that has restarted does not search its log for idempotency keys.
  "recall-keys": () =>
    replace(
      Repeats,
      "inTurn",
      (inTurn) =>
        (topic, ...rest) =>
          inTurn(
            Object.assign(Object.create(topic), {
              mayRegainOwnEvents: async () => false,
              deletedRequests: async () => [],
              lastAbsentOwnEvent: async () => 0,
              onOwnEventsRestored: () => () => {},
              keptOwnEvents: async () => ({ areLacking: false }),
              async *ownEvents() {},
            }),
            ...rest,
          ),
    ),
  // A node takes silence for absence.
  "absent-only-if-certain": () =>
    replace(
      Evidence,
      "receiptOf",
      (receiptOf) => (event) => (receiptOf(event) === "unknown" ? "absent" : receiptOf(event)),
    ),
  // A node takes its own disk for that of a keeper.
  "kept-only-at-keeper": () =>
    replace(Evidence, "receiptOf", (receiptOf) => (event) => (receiptOf(event) === "here" ? "kept" : receiptOf(event))),
  // The update of a table lacks one key.
  "send-each-change": () => replace(Versions, "keysSince", (keysSince) => (version) => keysSince(version)?.slice(1)),
} satisfies Record<string, () => Restore>;
