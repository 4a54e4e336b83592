import { clientUser, Shares } from "@meshwork/base";
import { VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { expect, test } from "vitest";
import { StoredValues, type StoredValuesOptions } from "./stored-values.js";

const keep = ["retained"];

async function valuesAt({ events, id }: VirtualNode, more: Partial<StoredValuesOptions> = {}): Promise<StoredValues> {
  const values = new StoredValues({
    topic: events.topic("retained"),
    clock: events.clock,
    self: id,
    onError: (error) => expect.fail(String(error)),
    ...more,
  });
  await values.start();
  return values;
}

/** Resolves with the reason if the change is refused. */
const set = (values: StoredValues, key: string, change: Parameters<StoredValues["set"]>[1]) =>
  new Promise((resolve) => values.set(key, change, resolve));

test("an older value that arrives after a split does not bring back a key that was deleted meanwhile", () =>
  VirtualMesh.test(async (mesh) => {
    const [one, other] = [await valuesAt(mesh.start("a", { keep })), await valuesAt(mesh.start("b", { keep }))];
    mesh.split("a");
    await set(one, "lamp", { body: Buffer.from("on") });
    await mesh.sleep(2);
    await set(other, "lamp", {});
    expect(one.get("lamp")).toBeDefined();
    // Append a final change at each node. A node's changes arrive in order, so once the other node has the final
    // change, it also has the earlier change to the key "lamp".
    await set(one, "last of a", { body: Buffer.from("on") });
    await set(other, "last of b", { body: Buffer.from("on") });
    mesh.heal();
    await mesh.until(() => other.get("last of a") && one.get("last of b"));
    expect(other.get("lamp")).toBeUndefined();
    expect(one.get("lamp")).toBeUndefined();
    await Promise.all([one.close(), other.close()]);
  }));

test("each value counts against the user who has set it", () =>
  VirtualMesh.test(async (mesh) => {
    const shares = new Shares();
    const [keys, bytes] = [shares.pool("mqttRetained"), shares.pool("mqttRetainedBytes")];
    const owners = { of: (key: string) => clientUser(key.split("/")[0]!), keys, bytes };
    const values = await valuesAt(mesh.start("a", { keep }), { owners });
    for (const key of ["lamp/1", "lamp/2", "lamp/1", "heater/1"]) await set(values, key, { body: Buffer.from("on") });
    expect(["lamp", "heater"].map((user) => keys.takenBy(clientUser(user)))).toEqual([2, 1]);
    expect(bytes.taken).toBe(values.bytes);
    await values.close();
  }));
