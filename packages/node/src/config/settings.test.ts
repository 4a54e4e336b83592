import { expect, test } from "vitest";
import { inheritedVariables } from "./known-variables.js";
import { settingsOf } from "./settings.js";
import { NODE_VARIABLES } from "./variables.js";

test("a number's value, variable, limits, documentation and inheritance all follow from its row", () => {
  const read = (options: object, env = {}) => settingsOf(options, env).gossipIntervalMs;
  const env = { MESH_GOSSIP_INTERVAL_MS: "3s" };
  expect([read({}), read({}, env), read({ gossipIntervalMs: 600 }, env)]).toEqual([2_000, 3_000, 600]);
  expect(() => read({ gossipIntervalMs: 4 })).toThrow(
    "MESH_GOSSIP_INTERVAL_MS (or its option) is 4; it must be a number from 200 to 60000",
  );
  expect(() => read({}, { MESH_GOSSIP_INTERVAL_MS: "soon" })).toThrow("MESH_GOSSIP_INTERVAL_MS");
  expect(NODE_VARIABLES.MESH_GOSSIP_INTERVAL_MS).toEqual({
    unit: "ms",
    default: "2000",
    text: expect.stringMatching(/\. The range is 200 to 60,000\.$/),
  });
  expect(inheritedVariables()).toContain("MESH_GOSSIP_INTERVAL_MS");
  expect(inheritedVariables()).not.toContain("MESH_MAX_MEMBERS");
});

test("a wrong value stops only the code that reads it", () => {
  const settings = settingsOf({ mesh: "shop" }, { MESH_MQTT_LOGIN: "perhaps" });
  expect(settings.mesh).toBe("shop");
  expect(() => settings.mqttLogin).toThrow('--mqtt-login (MESH_MQTT_LOGIN) is "perhaps"; it must be 0 or 1');
});
