import { once } from "node:events";
import { type AddressInfo, connect, createServer, Socket } from "node:net";
import { Shares } from "@meshwork/base";
import { expect, onTestFinished, test } from "vitest";
import { Places, type PlacesOptions } from "./places.js";

const placesFor = (maxConnections: number, options: Partial<PlacesOptions> = {}) =>
  new Places(new Shares(), { pool: "mqttConnections", maxConnections, whenFull: "full", onRefused() {}, ...options });

async function open(places: Places) {
  const accepted: Socket[] = [];
  const server = createServer((socket) => accepted.push(socket)).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => {
    places.close();
    server.close();
  });
  return async () => {
    const other = connect((server.address() as AddressInfo).port, "127.0.0.1").resume();
    other.on("error", () => {});
    await expect.poll(() => accepted.length).toBe(1);
    const socket = accepted.pop()!;
    return { other, socket, place: places.add(socket) };
  };
}

test("strangers take places only from each other", async () => {
  const places = placesFor(4);
  const add = await open(places);
  const known = [await add(), await add()];
  for (const [at, { place }] of known.entries()) place?.trust(`${at}`);
  const strangers = [await add(), await add()];
  const late = await add();
  expect(strangers.map(({ socket }) => socket.destroyed)).toEqual([true, false]);
  expect(late.place).toBeDefined();
  await expect.poll(() => places.size).toBe(4);
  strangers[1]!.place?.trust("a");
  late.place?.trust("b");
  expect((await add()).place).toBeUndefined();
  expect(known.map(({ socket }) => socket.destroyed)).toEqual([false, false]);
});

test("whoever does not log in in time loses its place", async () => {
  const places = placesFor(4, { loginMs: 50 });
  const add = await open(places);
  const known = await add();
  known.place?.trust("a");
  const stranger = await add();
  await once(stranger.other, "close");
  await expect.poll(() => places.size).toBe(1);
  expect(known.other.destroyed).toBe(false);
});

test("one user cannot take all places", async () => {
  const places = placesFor(8);
  const add = await open(places);
  const has = [];
  for (const user of ["lamp", "lamp", "lamp", "lamp", "lamp", "heater", "heater", "heater", ""])
    has.push((await add()).place?.trust(user));
  expect(has).toEqual([true, true, true, true, false, true, true, false, true]);
  expect((await add()).place?.trust("lamp", true)).toBe(true);
});

test("a connection that logs in as another user frees the place of its first user", async () => {
  const add = await open(placesFor(4));
  const [first, second] = [await add(), await add()];
  expect([first.place?.trust(""), second.place?.trust("")]).toEqual([true, true]);
  const third = await add();
  expect(third.place?.trust("")).toBe(false);
  expect([first.place?.trust("lamp"), second.other.destroy().destroyed]).toEqual([true, true]);
  await once(second.socket.resume(), "close");
  expect(third.place?.trust("")).toBe(true);
});

test("all devices of a user can log in at once, and the log tells of a connection that gives way", () => {
  const faults: unknown[] = [];
  const places = placesFor(2_000, { onRefused: (_, fault) => faults.push(fault) });
  onTestFinished(() => places.close());
  const sockets = Array.from({ length: 1_001 }, () => new Socket());
  for (const socket of sockets) places.add(socket);
  expect(sockets.filter(({ destroyed }) => destroyed).length).toBe(1);
  expect(faults).toHaveLength(1);
});
