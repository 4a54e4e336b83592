/** Each kind of login and of TLS, against a real server that demands it. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { SetupError } from "@meshwork/events/sink";
import { planNats } from "@meshwork/nats";
import { nkeys } from "@nats-io/transport-node";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { NatsServers } from "../kit/nats-servers.mjs";
import { eventually } from "../kit/wait.mjs";
import { NatsRig, requestFor } from "./nats-rig.js";

const rig = new NatsRig();
const cwd = temporaryDirectory();
const write = (name: string, text: string) => writeFileSync(join(cwd, name), text);
const [operator, system, account] = [nkeys.createOperator(), nkeys.createAccount(), nkeys.createAccount()];
const [user, stranger] = [nkeys.createUser(), nkeys.createUser()];
type Keys = typeof user;

function jwt(issuer: Keys, subject: Keys, nats: object): string {
  const claims = {
    jti: "1",
    iat: 1,
    iss: issuer.getPublicKey(),
    sub: subject.getPublicKey(),
    nats: { version: 2, ...nats },
  };
  const text = [{ typ: "JWT", alg: "ed25519-nkey" }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${text}.${Buffer.from(issuer.sign(Buffer.from(text))).toString("base64url")}`;
}

const UNLIMITED = { subs: -1, data: -1, payload: -1 };
const accountJwt = (keys: Keys, limits = {}) =>
  `${keys.getPublicKey()}: "${jwt(operator, keys, { type: "account", limits: { ...UNLIMITED, conn: -1, imports: -1, exports: -1, ...limits } })}"`;
const OPERATOR = [
  `operator: "${jwt(operator, operator, { type: "operator" })}"`,
  `system_account: ${system.getPublicKey()}`,
  "resolver: MEMORY",
  `resolver_preload { ${accountJwt(system)}, ${accountJwt(account, { disk_storage: -1, mem_storage: -1, streams: -1, consumer: -1 })} }`,
];
const tls = (more = "") => [`tls { cert_file: "${cwd}/own.pem", key_file: "${cwd}/own.key", ${more} }`];
const RIGHTS = 'permissions { publish: ["sales", "$JS.API.>", "$KV.mesh_sinks.>"], subscribe: ["_MESH.>"] }';

beforeAll(async () => {
  await rig.start();
  await rig.office.append("sales", "tea");
  for (const name of ["own", "other"]) {
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -days 1`;
    const files = `-addext subjectAltName=IP:127.0.0.1 -keyout ${name}.key -out ${name}.pem`;
    execFileSync("openssl", `${request} ${files}`.split(" "), { cwd, stdio: "ignore" });
  }
  write("secret", "\ufeffs3/cr:t\r\n");
  for (const [name, keys] of Object.entries({ user, stranger })) {
    const [seed, token] = [
      Buffer.from(keys.getSeed()),
      jwt(keys === user ? account : nkeys.createAccount(), keys, { type: "user", ...UNLIMITED }),
    ];
    const block = (label: string, text: unknown) => `-----BEGIN ${label}-----\r\n${text}\r\n------END ${label}------`;
    write(`${name}.nk`, `${seed}\r\n`);
    write(`${name}.creds`, `${block("NATS USER JWT", token)}\r\n\r\n${block("USER NKEY SEED", seed)}`);
  }
});
afterAll(() => rig.stop());

test.each([
  [
    "a token",
    ['authorization { token: "s3/cr:t" }'],
    "nats://HOST/S secret",
    "nats://wrong@HOST/S",
    "refuses the login",
  ],
  [
    "a password",
    ['authorization { user: mesh, password: "s3/cr:t" }'],
    "nats://mesh:s3%2Fcr:t@HOST/S",
    "nats://other@HOST/S secret",
    "refuses the login",
  ],
  [
    "few rights",
    [`authorization { users: [{ user: mesh, password: "s3/cr:t", ${RIGHTS} }] }`],
    "nats://mesh@HOST/S?inbox-prefix=_MESH secret",
    "nats://mesh@HOST/S secret",
    "Permissions Violation",
  ],
  [
    "an NKey",
    [`authorization { users: [{ nkey: ${user.getPublicKey()} }] }`],
    "nats://HOST/S?nkey=user.nk",
    "nats://HOST/S?nkey=stranger.nk",
    "refuses the login",
  ],
  [
    "credentials",
    OPERATOR,
    "nats://HOST/S?creds=user.creds",
    "nats://HOST/S?creds=stranger.creds",
    "refuses the login",
  ],
  ["TLS", tls(), "tls://HOST/S?tlsca=own.pem", "nats://HOST/S", "TLS fails"],
  [
    "TLS first",
    tls("handshake_first: true"),
    "tls://HOST/S?tlsca=own.pem&tlsfirst",
    "tls://HOST/S?tlsca=other.pem&tlsfirst",
    "TLS fails",
  ],
  [
    "a certificate",
    tls(`ca_file: "${cwd}/own.pem", verify: true`),
    "tls://HOST/S?tlsca=own.pem&tlscert=own.pem&tlskey=own.key",
    "tls://HOST/S?tlsca=own.pem",
    "TLS fails",
  ],
  ["no TLS", [], "nats://HOST/S", "tls://HOST/S", "TLS fails"],
])("a server with %s", async (_, settings, right, wrong, why) => {
  const servers = await NatsServers.start(["n1"], settings, "2m");
  const closed = new AbortController();
  onTestFinished(() => {
    closed.abort();
    return servers.stop();
  });
  const copy = async (words: string) => {
    const [address = "", passwordFile] = words.replace("HOST", servers.addresses[0]!).split(" ");
    const connection = await rig.target(
      "sales",
      [],
      requestFor("sales", address, { cwd, passwordFile }),
    )(closed.signal);
    const [from, events] = [await connection.checkpoint(30_000), await rig.events("sales", 1)];
    return connection.store(
      { from, to: { position: events[0]!.position, events: 1 }, events: events as never },
      30_000,
    );
  };
  expect(await eventually("the server takes the event", () => copy(right))).toBe(true);
  const error = await copy(wrong).catch((error: Error) => error);
  expect([`${error}`, error instanceof SetupError]).toEqual([expect.stringContaining(why), true]);
  expect(`${error}`).not.toMatch(/s3.*cr:t/);
});

test.each([
  ["creds=user.creds", account.getPublicKey().slice(0, 10)],
  ["nkey=user.nk", user.getPublicKey().slice(0, 10)],
  ["tlscert=own.pem&tlskey=own.key", "own"],
])("with %s, the label names the stream's owner", (login, owner) => {
  expect(planNats(requestFor("sales", `nats://n1/S?${login}`, { cwd })).label).toBe(`nats://${owner}@n1:4222/S`);
});
