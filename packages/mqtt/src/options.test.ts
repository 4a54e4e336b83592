import { settingsOf } from "@meshwork/node/parts";
import { expect, test } from "vitest";
import { USUAL_LIMITS } from "./limits.js";
import { mqttSettings } from "./options.js";

const read = (options: object) => mqttSettings(settingsOf(options));

test("a port alone is on loopback, and the rest has defaults", () => {
  const defaults = { tls: undefined, topic: "devices", copies: 0, expire: [], needsLogin: false, limits: USUAL_LIMITS };
  expect(read({ mqtt: "1883" })).toEqual({ ip: "127.0.0.1", port: 1883, ...defaults });
  expect(read({ mqtt: "[::1]:0" })).toMatchObject({ ip: "::1", port: 0 });
  expect(read({ mqttTopic: "x" })).toBeUndefined();
});

test("other addresses than loopback need a certificate or --mqtt-plain", () => {
  expect(() => read({ mqtt: "0.0.0.0:1883" })).toThrow("unencrypted");
  expect(() => read({ mqtt: "0.0.0.0:1883", mqttPlain: "0" })).toThrow("unencrypted");
  expect(read({ mqtt: "0.0.0.0:1883", mqttPlain: true })).toMatchObject({ ip: "0.0.0.0", tls: undefined });
  expect(read({ mqtt: "0.0.0.0:1883", mqttPlain: "1" })).toMatchObject({ ip: "0.0.0.0" });
  const tls = { certificate: "chain.pem", key: "key.pem" };
  expect(read({ mqtt: "0.0.0.0:8883", mqttCertificate: "chain.pem", mqttKey: "key.pem" })).toMatchObject({
    tls,
  });
});

test("what expires is the same as a text and as an object", () => {
  const expire = [
    { filter: "cmnd/#", ms: 10_000 },
    { filter: "foo/+", ms: 60_000 },
    { filter: "a=b", ms: 5 },
  ];
  expect(read({ mqtt: "1883", mqttExpire: "cmnd/#=10s, foo/+=1m,a=b=5ms" })).toMatchObject({ expire });
  const asObject = { "cmnd/#": "10s", "foo/+": 60_000, "a=b": 5 };
  expect(read({ mqtt: "1883", mqttExpire: asObject })).toMatchObject({ expire });
});

test.each([
  [{ mqtt: "home:1883" }, "--mqtt (MESH_MQTT)"],
  [{ mqtt: "1883", mqttKey: "key.pem" }, "must be given together"],
  [{ mqtt: "1883", mqttPlain: "perhaps" }, "--mqtt-plain"],
  [{ mqtt: "1883", mqttExpire: "door=10" }, "door=10"],
  [{ mqtt: "1883", mqttTopic: "a/b" }, "--mqtt-topic"],
  [{ mqtt: "1883", mqttTopic: "*" }, "--mqtt-topic"],
  [{ mqtt: "1883", mqttTopic: "mesh.groups.x" }, "--mqtt-topic"],
  [{ mqtt: "1883", mqttCopies: 4 }, "--mqtt-copies"],
  [{ mqtt: "1883", mqttCopies: "one" }, "--mqtt-copies"],
  [{ mqtt: "1883", mqttExpire: "cmnd/#" }, "--mqtt-expire"],
  [{ mqtt: "1883", mqttExpire: "cmnd/#/x=10s" }, "--mqtt-expire"],
  [{ mqtt: "1883", mqttExpire: "cmnd/#=soon" }, "--mqtt-expire"],
  [{ mqtt: "1883", mqttExpire: { "cmnd/#": 0 } }, "--mqtt-expire"],
])("%j is refused with a reason", (options, reason) => {
  expect(() => read(options)).toThrow(reason);
});
