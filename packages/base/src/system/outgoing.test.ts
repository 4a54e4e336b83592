import dns from "node:dns";
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, Socket } from "node:net";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { outgoingSocket } from "./outgoing.js";
import { outgoingFetch } from "./outgoing-fetch.js";

const server = createServer((request, response) => {
  if (request.url === "/moved") response.writeHead(302, { location: "/" }).end();
  else if (request.url === "/empty") response.writeHead(204).end();
  else if (request.url === "/odd") response.writeHead(999).end();
  else if (request.url !== "/silent") request.pipe(response);
});
await once(server.listen(0, "127.0.0.1"), "listening");
const { port } = server.address() as AddressInfo;
const url = `http://both.test:${port}`;
afterAll(() => void server.close().closeAllConnections());
afterEach(() => void vi.restoreAllMocks());

function giveTheNameTwoAddresses(): void {
  const addresses = [
    { address: "::1", family: 6 },
    { address: "127.0.0.1", family: 4 },
  ];
  const lookUp = (_host: string, _options: unknown, done: (error: null, found: unknown) => void) =>
    done(null, addresses);
  vi.spyOn(dns, "lookup").mockImplementation(lookUp as never);
}

test("requests and sockets give each address of a name several seconds", async () => {
  giveTheNameTwoAddresses();
  const connect = vi.spyOn(Socket.prototype, "connect");
  expect(await (await outgoingFetch(url, { method: "POST", body: "tea" })).text()).toBe("tea");
  const socket = outgoingSocket().connect(port, "both.test");
  await once(socket, "connect");
  socket.destroy();
  const options = connect.mock.calls.map((call) => (call as unknown[]).flat()[0]);
  expect(options).toMatchObject(Array(2).fill({ autoSelectFamilyAttemptTimeout: 4_000 }));
});

test("outgoingFetch follows no redirect, and ends with its signal", async () => {
  giveTheNameTwoAddresses();
  expect((await outgoingFetch(`${url}/moved`)).status).toBe(302);
  expect((await outgoingFetch(`${url}/empty`)).ok).toBe(true);
  await expect(outgoingFetch(`${url}/odd`)).rejects.toThrow(RangeError);
  const signal = AbortSignal.timeout(1);
  await expect(outgoingFetch(`${url}/silent`, { signal })).rejects.toMatchObject({ name: "TimeoutError" });
});
