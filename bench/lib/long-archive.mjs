/**
 * Builds an archive with many objects by splitting a small archive. A real keeper would need 78 GiB of events, or a
 * year of running, to create 10,000 objects.
 */
import { NO_PARENT, objectsIn } from "../../packages/events/dist/archive/names.js";
import { batchesIn, encodeObject, OBJECT_BYTES, openObject } from "../../packages/events/dist/archive/object-format.js";
import { addSpan } from "../../packages/log/dist/index.js";

/**
 * Redistributes the batches of the archive objects in `stored` over `count` new objects. The first objects are filled
 * to the size limit, and each remaining object gets one batch.
 */
export async function repack(stored, folder, count) {
  const names = [...stored.keys()].filter((key) => key.startsWith(folder)).sort();
  const batches = [];
  let head;
  for (const name of objectsIn(names.map((key) => ({ name: key.slice(folder.length) })))) {
    const object = await openObject(name, stored.get(folder + name.name).body);
    head ??= await object.head();
    for (const batch of batchesIn((await object.body()).batches)) batches.push(batch);
  }
  stored.clear();
  const after = head.before;
  for (let number = 1, parent = NO_PARENT; number <= count; number++) {
    const [before, parts] = [after.copy(), []];
    for (let size = 0; size < OBJECT_BYTES && batches.length > count - number; size += parts.at(-1).length) {
      addSpan(after, batches[0]);
      parts.push(batches.shift().bytes);
    }
    const { name, bytes } = await encodeObject({
      ...head,
      number,
      parent,
      before,
      after,
      passes: "",
      batches: Buffer.concat(parts),
    });
    stored.set(folder + name, { body: bytes, storedAtMs: Date.now() });
    parent = objectsIn([{ name }])[0].hash;
  }
  if (batches.length > 0) throw new Error(`the events do not fit into ${count} objects`);
}
