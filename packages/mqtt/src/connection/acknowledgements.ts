/** Handles a client's acknowledgements of the messages that it was sent. */
import { type Ack, PacketError, Reason } from "../packets/packet.js";
import type { Peer } from "./peer.js";

/**
 * Handles a PUBACK, PUBREC or PUBCOMP. Throws a PacketError if the packet does not match the message's QoS or state.
 */
export function takeAcknowledgement(peer: Peer, { type, packetId, reason }: Ack): void {
  const { session } = peer;
  const { outbox } = session;
  const state = outbox.stateOf(packetId);
  if (state !== undefined && (type === "puback") !== (state.qos === 1))
    throw new PacketError(Reason.protocolError, `a ${type.toUpperCase()} for QoS ${state.qos}`);
  if (type === "pubcomp" && state?.isReceived === false)
    throw new PacketError(Reason.protocolError, "a PUBCOMP without a PUBREC");
  if (type === "pubcomp") outbox.released(packetId);
  else if (type === "puback" || reason >= 0x80) outbox.confirmed(packetId);
  else release(peer, packetId, outbox.received(packetId));
  session.pump();
}

function release({ broker, session, write, fail }: Peer, packetId: number, isKnown: boolean): void {
  const send = () => write({ type: "pubrel", packetId, reason: Reason.success });
  // Store the session before sending the PUBREL, so that the hub does not send the message again if it crashes and
  // restarts.
  if (session.isLasting && isKnown) broker.sessions.saved(session).then(send, fail);
  else send();
}
