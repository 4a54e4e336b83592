/** Tests a node that takes part in several meshes: which peers it admits, and to which of the meshes. */
import type { Hello } from "@meshwork/protocol";
import { idOf } from "@meshwork/protocol/testing";
import { ALPN_ADMISSION, ALPN_GOSSIP, ALPN_LEAF, ALPN_MESHWORK } from "@meshwork/transport";
import { afterAll, expect, test } from "vitest";
import { createHash, type Swarm, swarmsOfMeshes } from "../config/meshes.js";
import { Verifier } from "../identity/verifier.js";
import { MeshAdmissions } from "./mesh-admissions.js";
import { ClosedMesh, randomId } from "./testing/closed-mesh.js";

const SELF = idOf(1);
const mesh = new ClosedMesh();
afterAll(() => mesh.close());
const [M, OPEN] = swarmsOfMeshes("m", ["open"], await createHash()) as [Swarm, Swarm];

/** Creates the `MeshAdmissions` of a node in the closed mesh `m`. */
function admissionsOf(swarms: readonly Swarm[], charter = mesh.authority.charter) {
  const verifier = new Verifier();
  const followed = new Map([["m", { root: charter.root, charter: charter.bytes, pass: mesh.pass(SELF), seeds: [] }]]);
  return new MeshAdmissions({
    self: SELF,
    type: "node",
    swarms,
    followed,
    verify: (...signed) => verifier.verify(...signed),
  });
}

function helloOf(swarms: readonly Swarm[], more: Partial<Hello> = {}): Hello {
  const hello = {
    protocolVersion: 1,
    bootNonce: "00".repeat(8),
    mesh: "m",
    role: "member",
    name: "m.broker.000000",
  } as const;
  return { ...hello, topics: swarms.map(({ topic }) => topic), ...more };
}

const showing = (pass: Uint8Array) => ({ credentials: [{ mesh: "m", pass, charterSerial: 0 }] });

test("a peer may connect if it may take part in a topic that both share, and only in that one", () => {
  const id = randomId();
  const [alone, both] = [admissionsOf([M]), admissionsOf([M, OPEN])];
  const judged = (admissions: MeshAdmissions, hello: Hello | undefined) => {
    const { refused, deniedTopics } = admissions.judge(id, hello);
    return [refused, [...deniedTopics]];
  };
  const member = showing(mesh.pass(id));
  expect(judged(alone, helloOf([M], member))).toEqual([undefined, []]);
  expect(judged(alone, helloOf([M]))).toEqual(["no-pass", [M.topic]]);
  expect(judged(alone, helloOf([OPEN]))).toEqual(["no-pass", [M.topic]]);
  expect(judged(alone, undefined)).toEqual(["no-pass", [M.topic]]);
  expect(judged(both, helloOf([M, OPEN], member))).toEqual([undefined, []]);
  expect(judged(both, helloOf([M, OPEN]))).toEqual([undefined, [M.topic]]);
  expect(judged(both, helloOf([M]))).toEqual(["no-pass", [M.topic]]);
  expect(judged(both, undefined)).toEqual([undefined, [M.topic]]);
});

test("a type is proven by a pass that names it, in the node's own mesh", () => {
  const id = randomId();
  const typeOf = (swarms: readonly Swarm[], types: string[]) =>
    admissionsOf(swarms).judge(id, helloOf([M], showing(mesh.pass(id, "member", types)))).provenType;
  expect([typeOf([M], ["broker"]), typeOf([M], [])]).toEqual(["broker", undefined]);
  expect(
    typeOf(
      [
        { ...OPEN, role: "member" },
        { ...M, role: "observer" },
      ],
      ["broker"],
    ),
  ).toBeUndefined();
});

test("a node offers plain gossip for open meshes, and takes guests if it follows an authority", () => {
  const issuer = {
    ...mesh.authority.charter,
    bytes: mesh.authority.change({ issuers: [{ id: SELF, types: [] }] }).bytes,
  };
  const open = { ...issuer, bytes: mesh.authority.change({ issuers: [], admission: "ask" }).bytes };
  mesh.authority.change({ admission: "closed" });
  expect(admissionsOf([OPEN]).alpns()).toEqual([ALPN_MESHWORK, ALPN_GOSSIP]);
  expect(admissionsOf([M], issuer).alpns()).toEqual([ALPN_MESHWORK, ALPN_ADMISSION, ALPN_LEAF]);
  expect(admissionsOf([M, OPEN]).alpns()).toEqual([ALPN_MESHWORK, ALPN_GOSSIP, ALPN_ADMISSION, ALPN_LEAF]);
  expect(admissionsOf([M], open).alpns()).toEqual([ALPN_MESHWORK, ALPN_GOSSIP, ALPN_ADMISSION, ALPN_LEAF]);
});

test("a revoked peer is not dialled, unless both share another mesh", () => {
  const id = randomId();
  const charter = mesh.authority.revoke(id);
  expect(admissionsOf([M], charter).isRevoked(id)).toBe(true);
  expect(admissionsOf([M], charter).isRevoked(randomId())).toBe(false);
  expect(admissionsOf([M, OPEN], charter).isRevoked(id)).toBe(false);
});

test("a newer charter from a hello applies once, and its serial is shown from then on", () => {
  const admissions = admissionsOf([M]);
  const applied: string[] = [];
  admissions.attach(
    () => false,
    ({ mesh }) => applied.push(mesh),
  );
  const { bytes, serial } = mesh.authority.change({});
  const credential = { mesh: "m", charterSerial: serial };
  expect(admissions.mayBeNewer(credential)).toBe(true);
  admissions.learnCharter(bytes);
  admissions.learnCharter(bytes);
  admissions.learnCharter(Uint8Array.of(3, 1));
  expect([applied, admissions.mayBeNewer(credential), admissions.credentials()]).toMatchObject([
    ["m"],
    true,
    [{ mesh: "m", charterSerial: serial }],
  ]);
  expect(admissions.charters()).toEqual([bytes]);
  expect(admissions.mayBeNewer({ mesh: "other", charterSerial: 99 })).toBe(false);
});
