/**
 * The hub without its listeners, for the simulator. The simulator passes its own streams to `Server`, and plants bugs
 * in the other classes.
 *
 * @module @meshwork/mqtt/hub
 */
export { Broker } from "./broker/broker.js";
export { Dispatcher } from "./broker/dispatcher.js";
export { MessageIntake } from "./broker/intake.js";
export { Mailboxes } from "./broker/mailboxes.js";
export { ReceivedMessages } from "./broker/received-messages.js";
export { SessionRegistry } from "./broker/session-registry.js";
export { Wills } from "./broker/wills.js";
export { Server } from "./connection/server.js";
export { hubProblems } from "./hub-problems.js";
export { USUAL_LIMITS } from "./limits.js";
export { encodePacket } from "./packets/encode.js";
export { FieldReader } from "./packets/fields.js";
export type { Packet, Qos } from "./packets/packet.js";
export { PacketType } from "./packets/packet-types.js";
export { EarlyValues } from "./retained/early-values.js";
export { RetainedMessages } from "./retained/retained-messages.js";
export { SendQueue } from "./sessions/send-queue.js";
