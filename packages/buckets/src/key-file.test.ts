import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SecretFile } from "@meshwork/base/system";
import { afterAll, expect, test } from "vitest";
import { readKeyFile } from "./key-file.js";

const directory = mkdtempSync(join(tmpdir(), "mesh-key-"));
const path = join(directory, "bucket.key");
const file = new SecretFile("the key file", path);
afterAll(() => rmSync(directory, { recursive: true }));

test.each([
  "ID1:a/b+c=",
  "ID1\na/b+c=",
  "# shop\nexport AWS_ACCESS_KEY_ID='ID1' # new\nset AWS_SECRET_ACCESS_KEY=a/b+c=",
  '$Env:AWS_ACCESS_KEY_ID="ID1"\n$Env:AWS_SECRET_ACCESS_KEY="a/b+c="',
  "[default]\naccess_key = ID1\nsecret_key = a/b+c=\nsse_kms_key_id = 7",
  "User name,Access key ID,Secret access key\nshop,ID1,a/b+c=",
  '{"AccessKey":{"AccessKeyId":"ID1",\n"SecretAccessKey":"a/b+c="}}',
  '{"accessKey":"ID1","secretKey":"a/b+c="}',
  "keyID: ID1\nkeyName: shop\napplicationKey: a/b+c=",
])("%j is read, also as Windows saves it", (text) => {
  const windows = `\ufeff${text}\n`.replaceAll("\n", "\r\n");
  for (const content of [text, windows, Buffer.from(windows, "utf16le")]) {
    writeFileSync(path, content);
    expect(readKeyFile(file)).toEqual({ accessKeyId: "ID1", secretAccessKey: "a/b+c=" });
  }
});

test.each([
  ["hidden", "no access key id"],
  ["access_key=hidden\nregion=x", "no secret"],
  ['{"secretKey":hidden}', "not valid JSON"],
  ["[a]\naccess_key=hidden\n[b]\naccess_key=other", "several keys"],
])("%j is refused without being shown", (text, why) => {
  writeFileSync(path, text);
  expect(() => readKeyFile(file)).toThrow(new RegExp(`^(?!.*hidden).*${why}`));
});
