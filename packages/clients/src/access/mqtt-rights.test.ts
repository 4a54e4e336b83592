import { expect, test } from "vitest";
import { isMqttFilter, mayPublish, maySubscribe, mayUseId } from "./mqtt-rights.js";

test.each([
  ["home/lamp/#", "home/lamp/on", true],
  ["home/lamp/#", "home/lamp/a/b/c", true],
  ["home/lamp/#", "home/lamp", true],
  ["home/lamp/#", "home/lamp/", true],
  ["home/lamp/#", "home/lamps", false],
  ["home/lamp/#", "home", false],
  ["home/lamp/#", "Home/lamp/on", false],
  ["home/lamp/#", "/home/lamp/on", false],
  ["home/lamp/#", "home/lamp/+", false],
  ["home/lamp/#", "home/lamp/#", false],
  ["home/lamp", "home/lamp", true],
  ["home/lamp", "home/lamp/on", false],
  ["+/state", "lamp/state", true],
  ["+/state", "/state", true],
  ["+/state", "a/b/state", false],
  ["+/state", "$SYS/state", false],
  ["#", "any/thing", true],
  ["#", "$SYS/clients", true],
  ["$SYS/#", "$SYS/clients", true],
  ["#", "", false],
  ["#", "a\0b", false],
])("a client with %j that publishes to %j: %s", (right, topic, isAllowed) => {
  expect(mayPublish({ mqtt: ["other/x", right] }, topic)).toBe(isAllowed);
});

test.each([
  ["home/lamp/#", "home/lamp/#", true],
  ["home/lamp/#", "home/lamp/+/x", true],
  ["home/lamp/#", "home/lamp/on", true],
  ["home/lamp/#", "home/lamp", true],
  ["home/lamp/#", "home/#", false],
  ["home/lamp/#", "home/+", false],
  ["home/lamp/#", "home/+/on", false],
  ["home/lamp/#", "+/lamp/on", false],
  ["home/lamp/#", "#", false],
  ["home/+", "home/+", true],
  ["home/+", "home/lamp", true],
  ["home/+", "home/#", false],
  ["home/+", "home/+/#", false],
  ["home/+/#", "home/#", false],
  ["home/+/#", "home/+", true],
  ["home/+/state", "home/lamp/state", true],
  ["home/lamp/state", "home/+/state", false],
  ["home/lamp", "home/lamp/#", false],
  ["#", "#", true],
  ["#", "+/+", true],
  ["#", "$SYS/#", true],
  ["+/#", "$SYS/#", false],
  ["home/lamp/#", "$share/workers/home/lamp/+", true],
  ["home/lamp/#", "$share/workers/home/#", false],
  ["#", "$share/workers/$SYS/#", true],
  ["#", "$share/workers", false],
  ["#", "a/#/b", false],
  ["#", "a+", false],
  ["#", "", false],
])("a client with %j that subscribes to %j: %s", (right, filter, isAllowed) => {
  expect(maySubscribe({ mqtt: ["other/x", right] }, filter)).toBe(isAllowed);
});

test("a client without filters may do nothing", () => {
  expect([mayPublish({ mqtt: [] }, "a"), maySubscribe({ mqtt: [] }, "a")]).toEqual([false, false]);
});

test.each(["", "a/#/b", "a#", "#/a", "a+/b", "a\0", "x".repeat(65_536)])("%j is no filter", (text) => {
  expect(isMqttFilter(text)).toBe(false);
});

test("the rights to publish and to subscribe can be given separately", () => {
  const rights = { mqttPublish: ["tele/#"], mqttSubscribe: ["cmnd/#"] };
  expect([mayPublish(rights, "tele/a"), mayPublish(rights, "cmnd/a")]).toEqual([true, false]);
  expect([maySubscribe(rights, "tele/a"), maySubscribe(rights, "cmnd/a")]).toEqual([false, true]);
});

test.each([
  ["one", "plugs/one/state", true],
  ["one", "plugs/two/state", false],
  ["$&", "plugs/$&/state", true],
  ["+", "plugs/two/state", false],
  ["#", "plugs/two/state", false],
  ["two/state", "plugs/two/state", false],
  ["", "plugs//state", false],
])("with the right plugs/%%c/#, the client %j uses %j: %s", (clientId, topic, isAllowed) => {
  const rights = { mqtt: ["plugs/%c/#"] };
  expect([mayPublish(rights, topic, clientId), maySubscribe(rights, topic, clientId)]).toEqual([isAllowed, isAllowed]);
});

test.each([
  ["shelly-*", "shelly-1", true],
  ["shelly-*", "my-shelly-1", false],
  ["plug", "plug", true],
  ["plug", "plug1", false],
  ["a*b*c", "a-b-c", true],
  ["a*b*c", "a-c", false],
  ["ab*bc", "abc", false],
  ["a.c", "abc", false],
])("the pattern %j allows the client id %j: %s", (pattern, clientId, isAllowed) => {
  expect(mayUseId({ mqttIds: [pattern] }, clientId)).toBe(isAllowed);
});
