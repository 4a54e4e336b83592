/**
 * Tests a smart home with two sites and 300 devices. Home Assistant is connected to hub one, and Node-RED to hub two.
 *
 * The tests share the home and run in order. After a failure, `out/homes` has the log of each program.
 */
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { eventually } from "../kit/wait.mjs";
import { Device } from "./device.js";
import { type HomeAssistant, startHomeAssistant } from "./home-assistant.js";
import { startNodeRed, TOTAL_POWER } from "./node-red.js";
import { type Sites, startHubs, startMosquitto } from "./sites.js";

const DEVICES_PER_SITE = 150;
/**
 * Some checks use only this many devices. Four consecutive devices cover all the ways in which the simulated devices
 * publish their states (`HABITS` in device.ts).
 */
const SAMPLE = 4;
const { HOMES_PYTHON, HOMES_NODE_RED, MESH_HOMES_MOSQUITTO } = process.env;

let sites: Sites;
let homeAssistant: HomeAssistant;
let atOne: Device[] = [];
let atTwo: Device[] = [];
const devices = () => [...atOne, ...atTwo];

beforeAll(async () => {
  sites = MESH_HOMES_MOSQUITTO ? await startMosquitto(MESH_HOMES_MOSQUITTO) : await startHubs();
  const [one, two] = sites.ports;
  await startNodeRed(HOMES_NODE_RED!, two);
  atOne = Array.from({ length: DEVICES_PER_SITE }, (_, index) => new Device(index, one));
  atTwo = Array.from({ length: DEVICES_PER_SITE }, (_, index) => new Device(DEVICES_PER_SITE + index, two));
  await allAreConnected();
  homeAssistant = await startHomeAssistant(HOMES_PYTHON!, one);
});

let hasFailed = false;
beforeEach(({ skip, onTestFailed }) => {
  skip(hasFailed, "an earlier test has left the home in a wrong state");
  onTestFailed(() => {
    hasFailed = true;
  });
});

afterAll(async () => {
  await Promise.all(devices().map((device) => device.unplug()));
  sites?.close?.();
});

const allAreConnected = () =>
  eventually("all devices are connected", () => devices().every((each) => each.isConnected));
const statesOf = (some: readonly Device[]) => some.flatMap((device) => device.states());

function changeAll(): void {
  for (const device of devices()) device.change();
}

/** Waits until Home Assistant shows all these states at the same time. */
function shows(expected: readonly (readonly [id: string, state: string])[]): Promise<void> {
  return eventually("Home Assistant shows the expected states", () => {
    const shown = (id: string) => homeAssistant.states.get(id) ?? "missing";
    const wrong = expected.filter(([id, state]) => shown(id) !== state);
    if (wrong.length === 0) return true;
    const unavailable = wrong.filter(([id]) => shown(id) === "unavailable").length;
    const examples = wrong.slice(0, 5).map(([id, state]) => `${id} is ${shown(id)} instead of ${state}`);
    throw new Error(
      `${wrong.length} of ${expected.length} are wrong, ${unavailable} of them unavailable: ${examples.join(", ")}`,
    );
  });
}

/**
 * Waits until Home Assistant shows the current values of all devices. This also checks availability, because Home
 * Assistant shows "unavailable" in place of an offline device's value.
 */
async function showsCurrentValues(): Promise<void> {
  await allAreConnected();
  const totalWatts = devices().reduce((sum, device) => sum + device.watts, 0);
  await shows([...statesOf(devices()), [TOTAL_POWER, `${totalWatts}`]]);
}

/**
 * Makes Home Assistant toggle the power switches of some devices that are connected to the second hub. Waits until Home
 * Assistant shows their new states.
 */
async function commandsArrive(): Promise<void> {
  for (const device of atTwo.slice(0, SAMPLE)) {
    const isOn = !device.isRelayOn;
    homeAssistant.turn(device.entityId("relay"), isOn);
    await eventually(`${device.name} gets the command`, () => device.isRelayOn === isOn);
  }
  await showsCurrentValues();
}

/**
 * Checks that the devices' new values reach Home Assistant, and that its commands reach the devices. Also checks that
 * no connected device is marked as unavailable by an outdated MQTT Last Will message.
 */
async function keepsWorking(): Promise<void> {
  homeAssistant.becameUnavailable.clear();
  changeAll();
  await showsCurrentValues();
  await commandsArrive();
  expect([...homeAssistant.becameUnavailable]).toEqual([]);
}

test("Home Assistant discovers 1,200 entities and Node-RED's sum, and shows their values", async () => {
  await showsCurrentValues();
  expect(homeAssistant.states.size).toBe(1_201);
});

test("new values reach Home Assistant, and its commands reach devices at the other hub", keepsWorking);

test("a device that loses its connection is unavailable until it is back", async () => {
  const unplugged = [...atOne.slice(0, SAMPLE), ...atTwo.slice(0, SAMPLE)];
  await Promise.all(unplugged.map((device) => device.unplug()));
  await shows(statesOf(unplugged).map(([id]) => [id, "unavailable"]));
  for (const device of unplugged) device.plugIn();
  await showsCurrentValues();
});

test.for(["SIGTERM", "SIGKILL"] as const)("all values are current after hub one was ended with %s", async (signal) => {
  await sites.stopOne(signal);
  await shows(statesOf(devices()).map(([id]) => [id, "unavailable"]));
  changeAll();
  await sites.startOne();
  await showsCurrentValues();
  await keepsWorking();
});

test("all values are current after the link between the hubs was cut", async ({ skip }) => {
  if (sites.cutLink === undefined) return skip("one Mosquitto has no link to cut");
  homeAssistant.becameUnavailable.clear();
  const beforeCut = statesOf(atTwo);
  const cut = sites.cutLink();
  // The devices change their values once before the hubs have noticed that the connection between the hubs is cut. They
  // change them twice more after the hubs have declared each other dead.
  changeAll();
  await cut;
  changeAll();
  changeAll();
  // Home Assistant is connected to the first hub, so it must still get the updates of that hub's devices. For the
  // second hub's devices, it must still show the values from before the connection was cut. That proves that the hubs
  // are really separated.
  await shows([...statesOf(atOne), ...beforeCut]);
  sites.restoreLink?.();
  await showsCurrentValues();
  expect([...homeAssistant.becameUnavailable]).toEqual([]);
  await keepsWorking();
});
