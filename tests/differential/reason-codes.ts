/** The reason codes that an MQTT server may send, according to MQTT 3.1.1 and MQTT 5.0. */
import type { Packet } from "mqtt-packet";

const ANSWERS_TO_PUBLISH = [0x00, 0x10, 0x80, 0x83, 0x87, 0x90, 0x91, 0x97, 0x99];

// biome-ignore format: a table
const TABLES: Record<4 | 5, Record<string, readonly number[]>> = {
  // Sections 3.2.2.3 and 3.9.3 of MQTT 3.1.1.
  4: { connack: [0, 1, 2, 3, 4, 5], suback: [0, 1, 2, 0x80] },
  // Sections 3.2.2.2, 3.4.2.1 to 3.7.2.1, 3.9.3, 3.11.3 and 3.14.2.1 of MQTT 5.0.
  5: {
    connack: [0x00, 0x80, 0x81, 0x82, 0x83, 0x84, 0x85, 0x86, 0x87, 0x88, 0x89, 0x8a, 0x8c, 0x90, 0x95, 0x97, 0x99, 0x9a, 0x9b, 0x9c, 0x9d, 0x9f],
    puback: ANSWERS_TO_PUBLISH,
    pubrec: ANSWERS_TO_PUBLISH,
    pubrel: [0x00, 0x92],
    pubcomp: [0x00, 0x92],
    suback: [0x00, 0x01, 0x02, 0x80, 0x83, 0x87, 0x8f, 0x91, 0x97, 0x9e, 0xa1, 0xa2],
    unsuback: [0x00, 0x11, 0x80, 0x83, 0x87, 0x8f, 0x91],
    disconnect: [0x00, 0x80, 0x81, 0x82, 0x83, 0x87, 0x89, 0x8b, 0x8d, 0x8e, 0x8f, 0x90, 0x93, 0x94, 0x95, 0x96, 0x97, 0x98, 0x99, 0x9a, 0x9b, 0x9c, 0x9d, 0x9e, 0x9f, 0xa0, 0xa1, 0xa2],
  },
};

export function reasonCodesOf(packet: Packet): number[] {
  const { granted, reasonCode, returnCode } = packet as {
    granted?: number[];
    reasonCode?: number;
    returnCode?: number;
  };
  return granted ?? [reasonCode ?? returnCode].filter((code) => code !== undefined);
}

/** Returns the packet's first reason code that the MQTT standard does not allow for this type of packet. */
export function forbiddenReasonCode(packet: Packet, version: 4 | 5): number | undefined {
  return reasonCodesOf(packet).find((code) => !TABLES[version][packet.cmd]?.includes(code));
}
