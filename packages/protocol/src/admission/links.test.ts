/**
 * Tests links between meshes: the signed document, the link code that people copy, and who belongs to a linked mesh.
 */
import fc from "fast-check";
import { expect, test } from "vitest";
import { testId } from "../membership/testing/records.js";
import { testSigner, testVerify } from "../membership/testing/signatures.js";
import { decodes } from "../wire/testing/damaged.js";
import { REVOKED_DIGITS } from "./charter.js";
import {
  decodeLinks,
  formatLinkLine,
  type Link,
  type Links,
  MAX_LINKS,
  parseLinkLine,
  signLinks,
  verifyLinks,
} from "./links.js";
import { MeshLinks } from "./mesh-links.js";
import { isOffered, offeredTypes, parseOffer } from "./offers.js";
import { MAX_DOCUMENT_BYTES } from "./signed-document.js";
import { ROOT, testCharter, testLinks, testPass } from "./testing/papers.js";

/** The authority of the linked mesh. */
const LIMA = testId(200);
const link = (changes: Partial<Link> = {}): Link => ({
  root: LIMA,
  mesh: "lima",
  name: "lima",
  offers: ["broker"],
  seeds: [{ id: testId(1), address: "192.0.2.1:4711" }],
  ...changes,
});

const name = fc.stringMatching(/^[a-z0-9][a-z0-9-]{0,20}$/);
const seed = fc.record(
  {
    id: fc.nat(1_000).map(testId),
    address: fc.integer({ min: 1, max: 65_535 }).map((port) => `host.example:${port}`),
    relay: fc.constant("https://relay.example/"),
  },
  { requiredKeys: ["id", "address"] },
);
const offers = fc
  .tuple(fc.array(name, { maxLength: 3 }), fc.array(fc.tuple(name, name), { maxLength: 3 }))
  .map(([types, handlers]) => [...types, ...handlers.map((parts) => parts.join(":"))]);
const anyLink: fc.Arbitrary<Link> = fc.record(
  {
    root: fc.nat(1_000).map(testId),
    mesh: name,
    name,
    offers,
    seeds: fc.array(seed, { maxLength: 2 }),
    pass: fc.uint8Array({ minLength: 100, maxLength: 130 }),
  },
  { requiredKeys: ["root", "mesh", "name", "offers", "seeds"] },
);
const anyLinks: fc.Arbitrary<Links> = fc.record({
  mesh: fc.constant("own--mesh"),
  serial: fc.maxSafeNat(),
  root: fc.constant(ROOT),
  links: fc.uniqueArray(anyLink, { selector: (each) => each.name, maxLength: 8 }),
});

test.each([
  ["broker", "produce", true],
  ["broker", "mesh.topic.give", true],
  ["gateway", "produce", true],
  ["gateway", "cancel", false],
  ["gateway", "mesh.topic.read", false],
  ["archive", "mesh.topic.read", true],
  ["archive", "produce", false],
  ["desk", "produce", false],
])("of broker, gateway:produce and archive:mesh.topic, %s %s is offered: %s", (type, operation, offered) => {
  const given = ["broker", "gateway:produce", "archive:mesh.topic"];
  expect(isOffered(given, type, operation)).toBe(offered);
  expect(offeredTypes([...given, "gateway:pay"])).toEqual(["broker", "gateway", "archive"]);
});

test("an offer is a type, with one of its handlers or its topics", () => {
  expect(["broker", "broker:produce", "broker:mesh.topic"].map(parseOffer)).not.toContain(undefined);
  const wrong = ["", "Broker", "broker:", ":produce", "broker:a:b", "broker:mesh.directory", "broker:mesh.topic.give"];
  expect(wrong.map(parseOffer)).toEqual(wrong.map(() => undefined));
});

test("links survive the wire, and verify only with their root's signature", () => {
  fc.assert(
    fc.property(anyLinks, (links) => {
      const signed = signLinks(links, testSigner(ROOT));
      expect(decodeLinks(signed.bytes)).toEqual(signed);
      expect(verifyLinks(signed, testVerify)).toBe(true);
      expect(verifyLinks(signLinks(links, testSigner(testId(9))), testVerify)).toBe(false);
    }),
  );
});

test("the line of a mesh survives being pasted, and other texts are refused", () => {
  const { mesh, root, seeds } = link();
  const line = formatLinkLine({ mesh, root, seeds });
  expect(parseLinkLine(` "${line.toUpperCase()}"\n`)).toEqual({ mesh, root, seeds });
  for (const text of ["", "lima", line.slice(0, -2), line.replace("lima", "lama")])
    expect(() => parseLinkLine(text)).toThrow(expect.objectContaining({ code: "MESH_E_BAD_LINK" }));
});

test("16 links with two addresses, relays and offers fit into a broadcast, and no more are signed", () => {
  const seeds = [1, 2].map((number) => ({
    id: testId(number),
    address: `node${number}.example.org:47110`,
    relay: "https://relay.example.org:8443/",
  }));
  const links = Array.from({ length: MAX_LINKS }, (_, i) => link({ name: `mesh-${i}`, mesh: `mesh-${i}`, seeds }));
  expect(testLinks({ links }).bytes.length).toBeLessThanOrEqual(MAX_DOCUMENT_BYTES);
  expect(() => testLinks({ links: [...links, link({ name: "one-more" })] })).toThrow(RangeError);
});

test("two meshes of one name are neither signed nor read, because their nodes could be mistaken for each other", () => {
  expect(() => testLinks({ links: [link(), link({ root: testId(201) })] })).toThrow("two meshes are called lima");
  expect(() => testLinks({ links: [link({ name: "mesh1" })] })).toThrow("two meshes are called mesh1");
  // `signLinks` refuses a link that has the mesh's own name. To test the decoder, patch the signed bytes so that the
  // two names are equal.
  const { bytes } = testLinks({ mesh: "mesh2", links: [link({ name: "mesh1" })] });
  const text = Buffer.from(bytes).toString("latin1").replace("mesh2", "mesh1");
  expect(() => decodeLinks(Buffer.from(text, "latin1"))).toThrow("two meshes are called mesh1");
});

test("the decoder reads damaged bytes or refuses them with DecodeError", () => {
  const valid = [testLinks(), testLinks({ links: [link(), link({ name: "other", offers: [], seeds: [] })] })];
  decodes(
    valid.map(({ bytes }) => bytes),
    (bytes) => void verifyLinks(decodeLinks(bytes), testVerify),
  );
});

const follower = () => new MeshLinks({ mesh: "mesh1", root: ROOT, verify: testVerify });

test("the links with the highest serial apply, if the mesh's own authority signed them", () => {
  const links = follower();
  const offer = (changes: Partial<Links>) => links.offer(testLinks(changes).bytes);
  expect(offer({ serial: 3 })).toBe("applied");
  expect([offer({ serial: 3 }), offer({ serial: 2 }), offer({ serial: 4, mesh: "m" })]).toEqual([
    "known",
    "older",
    "foreign",
  ]);
  expect(offer({ serial: 4, root: testId(9) })).toBe("foreign");
  expect(links.offer(signLinks({ mesh: "mesh1", serial: 4, links: [], root: ROOT }, testSigner(testId(9))).bytes)).toBe(
    "invalid",
  );
  expect(links.document?.serial).toBe(3);
});

const LIMA_CHARTER = { mesh: "lima", root: LIMA };
const NODE = testId(7);
const passOf = (changes: Parameters<typeof testPass>[0] = {}, issuer = LIMA, mesh = "lima") =>
  testPass({ root: LIMA.slice(0, 16), types: ["desk"], ...changes }, { mesh, id: NODE }, issuer).bytes;
const shows = (pass: Uint8Array | undefined, claims: { mesh?: string; type?: string } = {}) => ({
  id: NODE,
  mesh: "lima",
  type: "desk",
  ...claims,
  passes: [{ mesh: "lima", ...(pass && { pass }) }],
});

test("only a pass of the linked mesh's authority or issuers makes a node its member", () => {
  const links = follower();
  expect(links.nodeOf(shows(passOf()))).toBeUndefined();
  links.offer(testLinks({ links: [link({ name: "peru" })] }).bytes);
  expect(links.nodeOf(shows(passOf()))).toEqual({ name: "peru", type: "desk" });
  const refused: Record<string, ReturnType<typeof shows>> = {
    "without a pass": shows(undefined),
    "of another type": shows(passOf(), { type: "admin" }),
    "an observer": shows(passOf({ role: "observer" })),
    "of another mesh": shows(passOf({}, LIMA, "cusco")),
    "that claims another mesh": shows(passOf(), { mesh: "mesh1" }),
    "of this mesh's own authority": shows(passOf({ root: ROOT.slice(0, 16) }, ROOT)),
    "of a node that issues nothing": shows(passOf({}, testId(8))),
  };
  for (const [what, shown] of Object.entries(refused)) expect(links.nodeOf(shown), what).toBeUndefined();
  expect(links.nodeOf(shows(passOf({ types: [] }), { type: "admin" }))?.type).toBeUndefined();
  links.offer(testCharter({ ...LIMA_CHARTER, issuers: [{ id: testId(8), types: [] }] }).bytes);
  expect(links.nodeOf(shows(passOf({}, testId(8))))).toBeDefined();
});

test("a node that has proven its mesh is known until it is removed, or the link offers nothing", () => {
  const links = follower();
  links.offer(testLinks({ links: [link()] }).bytes);
  expect(links.hasProven(NODE)).toBe(false);
  links.nodeOf(shows(passOf()));
  expect(links.hasProven(NODE)).toBe(true);
  links.offer(testLinks({ serial: 2, links: [link({ offers: [] })] }).bytes);
  expect(links.hasProven(NODE)).toBe(false);
  links.offer(testLinks({ serial: 3, links: [link()] }).bytes);
  expect(links.hasProven(NODE)).toBe(true);
  links.offer(testCharter({ ...LIMA_CHARTER, revoked: [NODE.slice(0, REVOKED_DIGITS)] }).bytes);
  expect(links.hasProven(NODE)).toBe(false);
});

test("an open charter of the linked mesh admits nobody without a pass", () => {
  const links = follower();
  links.offer(testLinks({ links: [link()] }).bytes);
  expect(links.offer(testCharter({ ...LIMA_CHARTER, admission: "open" }).bytes)).toBe("applied");
  expect(links.nodeOf(shows(undefined))).toBeUndefined();
});

test("a removed node stays out, also with the old charter and after new links", () => {
  const links = follower();
  links.offer(testLinks({ links: [link()] }).bytes);
  const revoked = [NODE.slice(0, REVOKED_DIGITS)];
  expect(links.offer(testCharter({ ...LIMA_CHARTER, serial: 5, revoked }).bytes)).toBe("applied");
  expect(links.offer(testCharter({ ...LIMA_CHARTER, serial: 4 }).bytes)).toBe("older");
  expect(links.nodeOf(shows(passOf()))).toBeUndefined();
  links.offer(testLinks({ serial: 2, links: [link({ name: "peru", offers: [] }), link({ root: testId(9) })] }).bytes);
  expect([links.nodeOf(shows(passOf())), links.serials()]).toEqual([undefined, [2, 5, 0]]);
});

test("two members find out by their serials what one of them lacks", () => {
  const [one, other] = [follower(), follower()];
  const document = testLinks({ serial: 2, links: [link()] }).bytes;
  const charter = testCharter({ ...LIMA_CHARTER, serial: 3 }).bytes;
  one.offer(document);
  one.offer(charter);
  const compare = () => [other.lacks(one.serials()), one.lacks(other.serials()), one.isLevelWith(other.serials())];
  expect(compare()).toEqual([true, false, false]);
  other.offer(document);
  expect(compare()).toEqual([true, false, false]);
  other.offer(charter);
  expect(compare()).toEqual([false, false, true]);
  expect([other.lacks([9]), other.lacks([])]).toEqual([true, false]);
});
