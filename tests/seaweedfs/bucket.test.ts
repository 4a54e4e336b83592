import { writeFileSync } from "node:fs";
import { openBucket } from "@meshwork/node/parts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { acceptBucket } from "../kit/bucket-acceptance.js";
import { SeaweedFs } from "./seaweedfs.js";

const { signal } = new AbortController();
const store = new SeaweedFs();
beforeAll(() => store.start());
afterAll(() => store.kill());

acceptBucket("SeaweedFS", () => openBucket(store.archive), 1_010);

test("a wrong secret is refused", async () => {
  const keyFile = `${store.archive.keyFile}.wrong`;
  writeFileSync(keyFile, "invented:wrong");
  await expect(openBucket({ ...store.archive, keyFile }).list("f", "", signal)).rejects.toThrow(
    "SignatureDoesNotMatch",
  );
});

test("a missing bucket is not an empty one", async () => {
  const bucket = openBucket({ ...store.archive, url: `${store.archive.url}-missing` });
  await expect(bucket.list("f", "", signal)).rejects.toThrow("NoSuchBucket");
});
