import { expect, test } from "vitest";
import { parseAddress } from "./address.js";

const parse = (address: string, passwordFile?: string) =>
  parseAddress({ address, passwordFile, cwd: ".", nameOf: (value) => (value === "address" ? "the URL" : "the file") });

test("an address can list servers, and its label has no secret", () => {
  const address = parse("tls://mesh:p%40ss@n1,[::1]:4333/SALES?subject=shop.a+b&js-domain=hub");
  expect(address).toMatchObject({
    ...{ servers: ["n1:4222", "[::1]:4333"], stream: "SALES", subject: "shop.a+b" },
    ...{ api: "$JS.hub.API", tls: "required", label: "nats://mesh@[::1]:4333/SALES?js-domain=hub" },
  });
  expect(address.secrets().login).toEqual({ user: "mesh", pass: "p@ss" });
  expect(parse("nats://secret@n1/SALES").secrets().login).toEqual({ token: "secret" });
});

test("the order of the servers does not change the label", () => {
  expect(parse("nats://n2,n3,n1/SALES").label).toBe(parse("nats://n1,n2,n3/SALES").label);
});

test("the label tells apart the streams of two users, and of two servers that have the same host name", () => {
  const addresses = ["shop:a@n1/S", "shop:b@n1/S", "bank:a@n1/S", "secret@n1/S", "n1/S#berlin", "shop:a@n1/S#berlin"];
  expect(addresses.map((address) => parse(`nats://${address}`).label)).toEqual(
    ["shop@n1", "shop@n1", "bank@n1", "n1", "berlin@n1", "berlin@n1"].map((start) => `nats://${start}:4222/S`),
  );
});

test.each([
  ["nats://secret@n1:4222", "must have the form"],
  ["nats://mesh:secret/x@n1/SALES", "must have the form"],
  ["nats://secret@n1:99999/SALES", "must have the form"],
  ["nats://secret@n1/shop.sales", "name of a stream"],
  ["nats://n1/SALES?token=secret", "only the parameters"],
  ["nats://secret@n1/SALES?subject=shop.*", "wildcards in subject"],
  ["nats://secret@n1/SALES?tlscert=own.pem", "both tlscert and tlskey"],
  ["nats://secret@n1/SALES?creds=mesh.creds", "only one login"],
  ["nats://n1/SALES?creds=absent.creds", "does not exist"],
  ["nats://n1/SALES?nkey=package.json", "must contain a user's seed"],
])("%s is refused, and the message does not quote it", (address, why) => {
  expect(() => parse(address)).toThrow(why);
  expect(() => parse(address)).not.toThrow("secret");
});
