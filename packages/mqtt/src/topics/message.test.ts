import { expect, test } from "vitest";
import { TestClock } from "../testing/test-clock.js";
import { eventOf, messageOf, senderOf } from "./message.js";

const SENDER = 'a "lamp" ü';
const payload = Buffer.from("on");
const plain = { topic: "home/lamp", payload, qos: 1, retain: false, packetId: 7, properties: {} } as const;

test.for([
  ["a plain message", plain],
  ["QoS 0", { ...plain, qos: 0, packetId: undefined }],
  ["QoS 2, retained", { ...plain, qos: 2, retain: true }],
  [
    "all properties",
    {
      ...plain,
      properties: {
        payloadFormatIndicator: 1,
        contentType: "text/plain",
        responseTopic: "home/answers",
        correlationData: Buffer.from([0, 255]),
        userProperties: [["room", "kitchen"]] as [string, string][],
      },
    },
  ],
] as const)("%s comes back from its event", ([, publish]) => {
  for (const lifeMs of [Number.POSITIVE_INFINITY, 60_000]) {
    const event = eventOf(SENDER, publish, lifeMs, new TestClock());
    const { topic, qos, retain, properties } = publish;
    const { expiresAtMs } = event;
    expect(messageOf(event)).toEqual({ topic, payload, qos, retain, sender: SENDER, properties, expiresAtMs });
    expect(senderOf(event.headers)).toEqual({ sender: SENDER, ...(qos === 2 && { packetId: 7 }) });
  }
});

test("what other programs write into the header is left out", () => {
  const event = { key: "home/lamp", body: payload, expiresAtMs: undefined };
  const message = { topic: "home/lamp", payload, qos: 1, retain: false, properties: {} };
  for (const mqtt of ["no JSON", "null", "[]", '{"s":1,"q":3,"r":true,"n":"1","f":2,"p":[1],"c":0,"t":"+"}'])
    expect(messageOf({ ...event, headers: { mqtt } })).toEqual(message);
});
