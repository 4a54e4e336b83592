import { Readable } from "node:stream";
import { clientUser, Shares } from "@meshwork/base";
import { expect, test } from "vitest";
import { readBody } from "./body.js";

function read(bytes: Buffer, charset: string) {
  const message = Object.assign(Readable.from([bytes]), {
    headers: { "content-type": `text/plain; charset=${charset}` },
  });
  return readBody(message as never, new Shares().open(clientUser("till")));
}

test("a long text keeps the characters that lie across two of its parts", async () => {
  const text = `a${"🍵".repeat(200_000)}`;
  const bytes = Buffer.from(text, "utf16le");
  expect((await read(bytes, "utf-16le")).equals(Buffer.from(text))).toBe(true);
  await expect(read(bytes.subarray(0, -1), "utf-16le")).rejects.toMatchObject({ code: "MESH_E_INVALID_INPUT" });
});
