/** The packet types. A packet's type is stored in the upper four bits of its first byte (section 2.1.2 of MQTT 5). */
export const PacketType = {
  connect: 1,
  connack: 2,
  publish: 3,
  puback: 4,
  pubrec: 5,
  pubrel: 6,
  pubcomp: 7,
  subscribe: 8,
  suback: 9,
  unsubscribe: 10,
  unsuback: 11,
  pingreq: 12,
  pingresp: 13,
  disconnect: 14,
  auth: 15,
} as const;

/**
 * Returns the fixed flags in the lower half of a packet's first byte. This does not apply to PUBLISH, whose flags vary.
 */
export function flagsOf(type: number): number {
  return type === PacketType.pubrel || type === PacketType.subscribe || type === PacketType.unsubscribe ? 2 : 0;
}
