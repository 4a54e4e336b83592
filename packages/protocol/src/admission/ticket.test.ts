/** Tests tickets as people paste them: wrapped, quoted, in upper case, or damaged. */

import { MeshError } from "@meshwork/base";
import fc from "fast-check";
import { expect, test } from "vitest";
import { testId } from "../membership/testing/records.js";
import { MAX_PASS_BYTES } from "../wire/hello.js";
import { toBase32 } from "./pasted-line.js";
import { ROOT, testPass } from "./testing/papers.js";
import { formatTicket, parseTicket, type Ticket } from "./ticket.js";

const INVITATION: Ticket = {
  mesh: "mesh1",
  root: ROOT,
  role: "member",
  type: "broker",
  seeds: [
    { id: testId(1), address: "127.0.0.1:4433" },
    { id: testId(1), address: "broker.example:4433" },
  ],
  grant: { kind: "invitation", secret: Uint8Array.from({ length: 16 }, (_, i) => i) },
};
const OFFLINE: Ticket = {
  mesh: "mesh1",
  root: ROOT,
  role: "observer",
  seeds: [],
  grant: { kind: "pass", pass: testPass().bytes },
};
const TEXT = formatTicket(INVITATION);

function whyNot(text: string): string {
  try {
    parseTicket(text);
  } catch (error) {
    expect(error).toBeInstanceOf(MeshError);
    expect(error).toMatchObject({ code: "MESH_E_TICKET" });
    return (error as Error).message;
  }
  throw new Error("the ticket was read");
}

test("a ticket survives the text form", () => {
  for (const ticket of [INVITATION, OFFLINE]) expect(parseTicket(formatTicket(ticket))).toEqual(ticket);
  expect(TEXT).toMatch(/^mesh1:[a-z2-7]+$/);
});

test.each([
  ["with line breaks", (text: string) => text.replace(/.{40}/g, "$&\r\n  ")],
  ["in quotes", (text: string) => `"${text}"`],
  ["in typographic quotes", (text: string) => `“${text}”`],
  ["as code", (text: string) => ` \`${text}\`\n`],
  ["in upper case", (text: string) => text.toUpperCase()],
  ["with blanks and invisible characters", (text: string) => `\ufeff ${text.replace(":", ": \u200b\u00a0")}\t`],
])("a ticket that was pasted %s works", (_, paste) => {
  expect(parseTicket(paste(TEXT))).toEqual(INVITATION);
});

test.each([
  ["nothing", " \n", "it is empty"],
  ["a word", "mesh1", "it has no ':'"],
  ["no mesh", TEXT.replace("mesh1", "mesh_1"), "\"mesh_1\" before the ':' is not the name of a mesh"],
  ["the name of another mesh", TEXT.replace("mesh1", "mesh2"), "characters are missing or wrong"],
  ["a foreign character", `${TEXT.slice(0, 20)}!${TEXT.slice(21)}`, '"!" at character 21 does not belong to a ticket'],
  ["the start alone", TEXT.slice(0, 60), "characters are missing or wrong; copy the whole line again"],
  ["a lost character", TEXT.slice(0, 30) + TEXT.slice(31), "characters are missing or wrong"],
  ["two swapped characters", swapped(TEXT), "characters are missing or wrong"],
  ["only the name", "mesh1:", "characters are missing or wrong"],
])("a ticket of %s gets a message that names the cause", (_, text, why) => {
  const message = whyNot(text);
  expect(message).toContain(why);
  // The message must not quote the ticket, because a ticket is a secret and messages end up in logs.
  expect(message).not.toContain(TEXT.slice(10, 40));
});

test("a ticket of a later version says that this program is too old", () => {
  // This ticket has a correct checksum, but its only field is unknown to this version of meshwork.
  const bytes = Uint8Array.from([0x3a, 0x01, 0x07, 0, 0, 0, 0]);
  new DataView(bytes.buffer).setUint32(3, crc32([...Buffer.from("mesh1"), 0x3a, 0x01, 0x07]));
  expect(whyNot(`mesh1:${toBase32(bytes)}`)).toContain("update this program");
});

test("the largest ticket can be read", () => {
  const host = Array.from({ length: 4 }, () => "h".repeat(62)).join(".");
  const seeds = Array.from({ length: 16 }, (_, i) => ({ id: testId(i), address: `${host}:65535` }));
  const ticket: Ticket = {
    ...OFFLINE,
    type: "t".repeat(63),
    seeds,
    grant: { kind: "pass", pass: new Uint8Array(MAX_PASS_BYTES) },
  };
  expect(parseTicket(formatTicket(ticket))).toEqual(ticket);
});

test("any text is read or refused with MESH_E_TICKET", () => {
  const edited = fc.tuple(fc.nat(TEXT.length), fc.nat(3), fc.string({ maxLength: 4 })).map(([at, count, extra]) => {
    return TEXT.slice(0, at) + extra + TEXT.slice(at + count);
  });
  const content = fc.uint8Array({ maxLength: 90 }).map((bytes) => {
    const sum = new Uint8Array(4);
    new DataView(sum.buffer).setUint32(0, crc32([...Buffer.from("mesh1"), ...bytes]));
    return `mesh1:${toBase32(Uint8Array.from([...bytes, ...sum]))}`;
  });
  fc.assert(
    fc.property(fc.oneof(edited, content, fc.string()), (text) => {
      try {
        expect(parseTicket(text).mesh).toBe("mesh1");
      } catch (error) {
        expect(error).toMatchObject({ code: "MESH_E_TICKET" });
      }
    }),
  );
});

function swapped(text: string): string {
  const at = [...text].findIndex((character, i) => i > 20 && character !== text[i + 1]);
  return text.slice(0, at) + text[at + 1] + text[at] + text.slice(at + 2);
}

/** An independent implementation of the CRC-32 that zip files use. */
function crc32(bytes: readonly number[]): number {
  let crc = 0xffff_ffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0xedb8_8320 : crc >>> 1;
  }
  return ~crc >>> 0;
}
