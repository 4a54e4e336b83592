/** The exceptions of the manual that excuse a case in the simulation of hubs. */
import type { Disturbance } from "../events/history.js";
import type { Guarantee } from "../excuses.js";
import { isBeaten, mayBeReplaced, mayLackEvent } from "./changes.js";
import { BATCH_MS, CHECKPOINT_MS, type Hub } from "./hub.js";
import { type Device, FILTERS, type Message, type Receipt, type Subscription } from "./ledger.js";
import {
  type Case,
  cameAsValue,
  isDamaged,
  isLostToDamage,
  mayBeHistory,
  mayBeUnstored,
  mayComeLate,
  metMs,
  wasUnreadable,
} from "./verdicts.js";
import { NEVER } from "./world.js";

type OfMessage = Case & { readonly message: Message };

/** A change that a hub has made at `atMs`, and that it normally stores within `withinMs`. */
interface Write {
  readonly hub: Hub;
  readonly atMs: number;
  readonly withinMs: number;
}

const mayBeLost = ({ hub, atMs, withinMs }: Write): boolean => hub.mayHaveLost(atMs, withinMs);

const DAMAGE = {
  exception: "mqtt-delivery/damage",
  applies: ({ world, message }: OfMessage) => isLostToDamage(world, message),
  problem: "events-lost",
} as const;

/** A hub sends the CONNACK before it has stored a new session, and the SUBACK afterwards. */
export const SESSION_LASTS: Guarantee<Write & { readonly first: Subscription | undefined }> = {
  promise: "mqtt-delivery",
  aspect: "sessions",
  excuses: [
    {
      exception: "mqtt-delivery/session-not-stored",
      applies: ({ first, ...write }) =>
        first === undefined ? mayBeLost(write) : write.hub.endedFull(write.atMs, first.fromMs),
    },
  ],
};

export const DELIVERY: Guarantee<OfMessage & { readonly subscription: Subscription }> = {
  promise: "mqtt-delivery",
  excuses: [
    { exception: "mqtt-delivery/session-not-stored", applies: ({ subscription }) => mayBeUnstored(subscription) },
    {
      exception: "mqtt-delivery/retained-replaced",
      applies: (each) =>
        mayBeReplaced(each.world, each.ledger, each.message) ||
        hasLaterValue(each, each.subscription.client, each.message),
    },
    DAMAGE,
    {
      exception: "mqtt-delivery/new-hub",
      applies: ({ world, message, subscription: { client } }) =>
        mayBeHistory(world, message, client.hub) && client.hub.hasTold("before this hub's first start"),
    },
  ],
};

/** Whether the client has got a later value of the retained message's topic before the message's event came. */
function hasLaterValue({ world, ledger }: Case, client: Device, message: Message): boolean {
  const isEarly = (each: Receipt) =>
    each.isStored || cameAsValue(message, each) || mayComeLate(world, message, client.hub);
  return (
    message.retain &&
    ledger.receipts.some(
      (each) => each.client === client && each.topic === message.topic && each.atMs > message.sentMs && isEarly(each),
    )
  );
}

/** `oldest` is the first of the lasting subscriptions that a hub has certainly stored. */
type SharedMessage = OfMessage & { readonly oldest: Subscription | undefined };

export const SHARED_DELIVERY: Guarantee<SharedMessage> = {
  promise: "mqtt-shared",
  excuses: [
    { exception: "mqtt-delivery/session-not-stored", applies: ({ oldest }) => oldest === undefined },
    DAMAGE,
    {
      exception: "mqtt-shared/session-ended",
      applies: ({ ledger, message }) =>
        message.qos === 2 &&
        ledger.subscriptions.some(
          ({ filter, qos, untilMs }) =>
            filter === FILTERS.shared && qos === 2 && untilMs > message.sentMs && untilMs !== NEVER,
        ),
    },
    {
      exception: "mqtt-shared/used-before",
      applies: (each) => uninformed(each).some(({ hub }) => hub.hasTold("its sessions may miss these messages")),
    },
    {
      exception: "mqtt-shared/start-not-stored",
      applies: (each) =>
        each.oldest!.client.hub.hasTold("no hub has stored the start") &&
        uninformed(each).some(({ habits }) => FILTERS.shared in habits.filters),
    },
  ],
};

/** Returns the clients of the hubs that may not have heard of the subscription when the message was sent. */
function uninformed({ world, clients, message, oldest }: SharedMessage): Device[] {
  const { client, fromMs } = oldest!;
  return clients.filter(({ hub }) => hub !== client.hub && message.sentMs < metMs(world, [hub, client.hub], fromMs));
}

type Repeat = OfMessage & { readonly first: Receipt; readonly second: Receipt };

const REPEATS: Guarantee<Repeat>["excuses"] = [
  {
    exception: "mqtt-once/full-disk",
    applies: (each) => {
      const { wires, from, sentMs, lastSentMs } = each.message;
      const isStoredTwice = wires.length > 1 && from.hub.endedFull(sentMs, lastSentMs);
      return (
        isStoredTwice ||
        (isDeliveryForgotten(each) && each.first.client.hub.endedFull(each.first.atMs, each.second.atMs))
      );
    },
  },
  { exception: "mqtt-once/crash", applies: isDeliveryForgotten },
  {
    exception: "mqtt-once/damage",
    applies: (each) =>
      isResentAfterLoss(each) || (each.message.retain && mayComeLate(each.world, each.message, each.first.client.hub)),
  },
];

export const ONCE: Guarantee<Repeat> = {
  promise: "mqtt-once",
  excuses: [
    ...REPEATS,
    { exception: "mqtt-will/not-stored", applies: ({ message }) => isWillPublishedAgain(message) },
    { exception: "mqtt-once/retained", applies: ({ message, first }) => cameAsValue(message, first) },
    {
      exception: "mqtt-once/latest-value",
      applies: (each) => each.first.wire !== each.second.wire && isLatestValue(each, each.second),
    },
  ],
};

export const SHARED_ONCE: Guarantee<Repeat> = {
  promise: "mqtt-shared",
  aspect: "once",
  excuses: [
    ...REPEATS,
    {
      exception: "mqtt-shared/hub-cut-off",
      applies: (each) => each.world.plan.hubs > 1 && hadBetween(each, ["split", "frozen", "disconnected"]),
    },
    { exception: "mqtt-shared/full-disk", applies: (each) => hadBetween(each, ["full"]) },
    { exception: "job-once/worker-died", applies: (each) => hadBetween(each, ["crashed"]) },
    { exception: "graceful-stop/unconfirmed", applies: (each) => hadBetween(each, ["stopped"]) },
  ],
};

const hadBetween = ({ world, first, second }: Repeat, kinds: readonly Disturbance["kind"][]): boolean =>
  world.history.since(first.atMs).some(({ kind, fromMs }) => kinds.includes(kind) && fromMs <= second.atMs);

function isDeliveryForgotten({ ledger, message, first, second }: Repeat): boolean {
  const isEarlierCopy = (each: Receipt) =>
    each.message === message && each.client === first.client && each.atMs >= first.atMs && each !== second;
  return ledger.arrivals.some((each) => isEarlierCopy(each) && isForgotten(each, second));
}

/** Whether the subscriber's hub may have lost its record of the first delivery before the second one. */
function isForgotten({ client: { hub }, qos, atMs, confirmedMs }: Receipt, second: Receipt): boolean {
  const recordedMs = qos === 1 ? confirmedMs : atMs;
  return (
    hub.ends.some((end) => end.atMs >= atMs && end.atMs <= second.atMs) && hub.mayHaveLost(recordedMs, CHECKPOINT_MS)
  );
}

/** After a crash, the hub recognises a resent message by its event. It has to warn if its disk lacks that event. */
function isResentAfterLoss({ world, message }: OfMessage): boolean {
  const { from, wires, sentMs, lastSentMs } = message;
  return (
    wires.length > 1 &&
    (isDamaged(world, message) ||
      from.hub.had("lost-file", sentMs, lastSentMs) ||
      wasUnreadable(world, message, lastSentMs)) &&
    from.hub.told.some(({ atMs, text }) => atMs >= sentMs && text.includes("may be stored twice"))
  );
}

/** The hub first stores a will, and then removes it from its session. The will may be stored just after a start. */
function isWillPublishedAgain({ from: { hub }, wires, delayMs, receipts }: Message): boolean {
  if (delayMs === undefined) return false;
  const [publishedMs, endedMs] = [receipts[0]!.atMs, wires[0]!.endedMs];
  return [endedMs, ...hub.ends.map(({ atMs }) => atMs + 1)].some(
    (fromMs) => fromMs >= endedMs && fromMs <= publishedMs && hub.mayHaveLost(fromMs, publishedMs - fromMs + BATCH_MS),
  );
}

/**
 * Whether the hub may send this retained message with QoS 0 to a client that returns. The hub does so if several sites
 * have changed the MQTT topic, or if it has had to resend an older retained message.
 */
function isLatestValue({ world, ledger, message }: OfMessage, { wire, atMs }: Receipt): boolean {
  if (!message.retain || message.qos > 0) return false;
  const isOlder = (each: Receipt) =>
    each.wire === wire && each.topic === message.topic && each.qos > 0 && each.atMs <= atMs;
  return mayBeReplaced(world, ledger, message, "or replace") || ledger.arrivals.some(isOlder);
}

/** The case is that `message` comes with `receipt`, although the client has already got the message `later`. */
export const ORDER: Guarantee<OfMessage & { readonly receipt: Receipt; readonly later: Message }> = {
  promise: "mqtt-once",
  aspect: "order",
  excuses: [
    {
      exception: "mqtt-once/refused",
      applies: ({
        message: {
          from: { hub },
          sentMs,
          lastSentMs,
          retain,
          qos,
        },
        receipt,
        later,
      }) => {
        const comesAsValue = retain && qos === 0 && (receipt.client.hub !== hub || hub.mayHaveLost(sentMs, BATCH_MS));
        return (lastSentMs > later.sentMs || comesAsValue) && hub.had("full", sentMs, hub.after(lastSentMs, BATCH_MS));
      },
    },
    {
      exception: "mqtt-once/latest-value",
      applies: (each) =>
        each.receipt.wire.accepted!.writtenMs > each.message.sentMs && isLatestValue(each, each.receipt),
    },
    {
      exception: "mqtt-once/damage",
      applies: ({ world, message, receipt }) => mayComeLate(world, message, receipt.client.hub),
    },
    {
      // A retained message that a new hub takes for history comes as a value, which has no order.
      exception: "mqtt-delivery/new-hub",
      applies: ({ world, message, later, receipt }) =>
        [message, later].some((each) => each.retain && mayBeHistory(world, each, receipt.client.hub)),
    },
    {
      // The session reads its last messages again, and the change that had replaced this message may be lost.
      exception: "mqtt-once/crash",
      applies: ({ world, ledger, message, later, receipt }) =>
        later.receipts.some((each) => each.client === receipt.client && isForgotten(each, receipt)) &&
        mayBeReplaced(world, ledger, message),
    },
    {
      exception: "mqtt-once/retained",
      applies: ({ later, receipt }) =>
        later.receipts.some((each) => each.client === receipt.client && cameAsValue(later, each)),
    },
  ],
};

/** `changes` holds all changes of one MQTT topic. */
type OfTopic = Case & { readonly changes: readonly Message[] };

const LOST_VALUE = {
  exception: "mqtt-retained/damage",
  applies: ({ world, changes }: OfTopic) =>
    changes.some((change) => isLostToDamage(world, change) && !isBeaten(world, change, changes)),
} as const;

export const HUBS_AGREE: Guarantee<OfTopic> = { promise: "mqtt-retained", excuses: [LOST_VALUE] };

export const LATEST_WINS: Guarantee<OfTopic & { readonly mayWinByClock: boolean }> = {
  promise: "mqtt-retained",
  aspect: "latest",
  excuses: [LOST_VALUE, { exception: "mqtt-retained/clocks", applies: ({ mayWinByClock }) => mayWinByClock }],
};

/** `seen` holds the changes that may have caused the subscriber's last value. */
export const SUBSCRIBER_AGREES: Guarantee<OfTopic & { readonly hub: Hub; readonly seen: readonly Message[] }> = {
  promise: "mqtt-retained",
  aspect: "subscribers",
  excuses: [
    LOST_VALUE,
    {
      exception: "mqtt-retained/not-stored",
      applies: ({ hub, seen }) =>
        seen.some(
          (each) =>
            each.from.hub === hub &&
            mayLackEvent(each) &&
            hub.mayHaveLost(each.receipts[0]?.atMs ?? each.sentMs, BATCH_MS),
        ),
    },
    {
      exception: "mqtt-once/damage",
      applies: ({ world, hub, seen }) => seen.some((each) => mayComeLate(world, each, hub)),
    },
  ],
};

export const VALUE_LASTS: Guarantee<OfTopic & { readonly hub: Hub }> = {
  promise: "mqtt-retained",
  aspect: "restarts",
  excuses: [
    {
      exception: "mqtt-retained/damage",
      applies: ({ world, hub, changes }) => changes.some((each) => mayComeLate(world, each, hub)),
    },
  ],
};

/** The hub has to store that a DISCONNECT or the client's return has cancelled the will. */
export const WILL_CANCELLED: Guarantee<Write> = {
  promise: "mqtt-will",
  aspect: "cancelled",
  excuses: [{ exception: "mqtt-will/not-stored", applies: mayBeLost }],
};

/** The hub has to store the will with its session, and to publish it at some time from `endedMs` to `latestMs`. */
export const WILL_SENT: Guarantee<OfMessage & Write & { readonly endedMs: number; readonly latestMs: number }> = {
  promise: "mqtt-will",
  excuses: [
    { exception: "mqtt-will/not-stored", applies: mayBeLost },
    { exception: "mqtt-will/full-disk", applies: ({ hub, endedMs, latestMs }) => hub.had("full", endedMs, latestMs) },
    DAMAGE,
  ],
};
