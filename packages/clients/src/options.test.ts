import { settingsOf } from "@meshwork/node/parts";
import { expect, test } from "vitest";
import { httpAddress, localPrograms } from "./options.js";

const address = (options: object) => httpAddress(settingsOf(options));
const programs = (options: object) => localPrograms(settingsOf(options));

test("other addresses than loopback need a certificate, a proxy that has one, or --http-plain", () => {
  expect(address({ http: "localhost:7400" })).toMatchObject({ ip: "127.0.0.1", port: 7400, hosts: [] });
  expect(() => address({ http: "0.0.0.0:7400" })).toThrow("unencrypted");
  expect(() => address({ http: "0.0.0.0:7400", httpHosts: "http://events.example" })).toThrow("unencrypted");
  expect(address({ http: "0.0.0.0:7400", httpPlain: "1" })).toMatchObject({ tls: undefined, allowsIps: true });
  const behindProxy = address({ http: "0.0.0.0:7400", httpHosts: "https://Events.example/" });
  expect(behindProxy).toMatchObject({ hosts: ["https://events.example"] });
  const tls = { httpCertificate: "chain.pem", httpKey: "key.pem" };
  expect(address({ http: "192.0.2.7:7400", ...tls })).toMatchObject({ hosts: ["192.0.2.7"] });
  expect(() => address({ http: "127.0.0.1:7400", httpKey: "key.pem" })).toThrow("must be given together");
});

test.each(["shop:7400", "127.0.0.1", "74000"])("the address %s is refused with a reason", (http) => {
  expect(() => address({ http })).toThrow("--http (MESH_HTTP)");
});

test.each(["events.example/path", "a b", "ftp://x", ""])("the host name %j is refused", (host) => {
  expect(() => address({ http: "127.0.0.1:7400", httpHosts: [host] })).toThrow("--http-host");
});

test("programs are named as in a variable or as in an object", () => {
  const expected = [["price", new URL("http://127.0.0.1:5000/price?a=b")]];
  expect([...programs({ serve: "price=http://127.0.0.1:5000/price?a=b" })]).toEqual(expected);
  expect([...programs({ serve: { price: "http://127.0.0.1:5000/price?a=b" } })]).toEqual(expected);
  for (const serve of ["price", "price=", "=http://x", "price=file:///etc/passwd"])
    expect(() => programs({ serve })).toThrow("--serve");
});
