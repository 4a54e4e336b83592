/** The tests that every bucket must pass. */
import { randomBytes, randomUUID } from "node:crypto";
import { getEventListeners } from "node:events";
import type { Bucket } from "@meshwork/events";
import { beforeEach, describe, expect, test } from "vitest";

/** Registers the tests for one kind of bucket. `many` must exceed the number of objects on one page of a listing. */
export function acceptBucket(title: string, open: () => Bucket, many: number): void {
  describe(title, () => {
    const { signal } = new AbortController();
    let bucket: Bucket;
    let folder: string;
    const put = (name: string, into = folder) => bucket.put(into, name, Buffer.from(name), signal);
    const names = async (after = "") => (await bucket.list(folder, after, signal)).objects.map(({ name }) => name);
    beforeEach(() => {
      bucket = open();
      folder = `@acme/${randomUUID()}`;
    });

    test("a new folder is empty, and deleting from it succeeds", async () => {
      expect(await names()).toEqual([]);
      expect(await bucket.get(folder, "a", signal)).toBeUndefined();
      await bucket.delete(folder, "a", signal);
      expect(getEventListeners(signal, "abort")).toEqual([]);
    });

    test.each([0, 1, 65_536, 9 << 20])("it stores, lists and deletes an object of %i bytes", async (bytes) => {
      const body = randomBytes(bytes);
      await Promise.all([1, 2].map(() => bucket.put(folder, "a", body, signal)));
      expect(body.equals((await bucket.get(folder, "a", signal))!)).toBe(true);
      const { objects, nowMs } = await bucket.list(folder, "", signal);
      expect(objects).toMatchObject([{ name: "a", bytes }]);
      expect(Math.abs(nowMs - objects[0]!.storedAtMs)).toBeLessThan(600_000);
      await bucket.delete(folder, "a", signal);
      expect(await names()).toEqual([]);
    });

    test("it lists only the folder itself, in order, from any name on", async () => {
      const all = Array.from({ length: many }, (_, at) => String(at).padStart(5, "0"));
      for (const name of [...all].reverse()) await put(name);
      for (const other of [`${folder}/inner`, `${folder}.failed`, `${folder}s`]) await put("x", other);
      expect(await names()).toEqual(all);
      expect(await names("00001")).toEqual(all.slice(2));
      expect(await names("00001-")).toEqual(all.slice(2));
      expect(await names("z")).toEqual([]);
    });

    test("names keep their special characters", async () => {
      const all = ["a b", "a%41", "a&amp;'(", "a+b=", "ß"];
      for (const name of all) await put(name);
      expect(await names()).toEqual(all);
      for (const name of all) expect(Buffer.from((await bucket.get(folder, name, signal))!).toString()).toBe(name);
    });

    test("an aborted request fails", async () => {
      await expect(bucket.list(folder, "", AbortSignal.abort())).rejects.toMatchObject({ code: "MESH_E_ARCHIVE" });
    });
  });
}
