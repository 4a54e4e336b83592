/** Deliberate bugs of the HTTP routes, which prove that the judges of readers and of idempotency keys notice something. */
import { Readers } from "@meshwork/clients/service";
import { Repeats } from "@meshwork/events";
import { type Restore, replace } from "@meshwork/events/testing";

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
              async *ownEvents() {},
            }),
            ...rest,
          ),
    ),
} satisfies Record<string, () => Restore>;
