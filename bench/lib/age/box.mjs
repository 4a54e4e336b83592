/**
 * Measures what it costs a box (an edge device) to start, and to append one reading after a pause.
 *
 * A box must be idle for `PAUSE_MS` before each measured append. To save time, several boxes with each history size
 * wait at the same time, and then append one after the other. The boxes share a keeper, and each box has its own topic.
 */
import { temporaryDirectory } from "../../../tests/kit/leftovers.mjs";
import { Hosts } from "../../../tests/kit/node-hosts.mjs";
import { sleep } from "../../../tests/kit/wait.mjs";
import { fillBox, READING } from "./history.mjs";
import { MeasuredNode, mediansOf } from "./measured-node.mjs";

const BOXES_PER_SIZE = 3;
/**
 * The pause before each append. It exceeds the 30 s after which an idle writer closes its push stream (`IDLE_MS` in
 * `push-watch.ts`).
 */
const PAUSE_MS = 33_000;

/**
 * Measures how the cost of starting and appending on an edge device (box) depends on the size of its event history.
 * `sizes` maps the name of each case to a history size. For each case, the result has that size and the median costs.
 */
export async function measureBoxes(sizes) {
  const keeperDir = temporaryDirectory();
  // Order the devices (boxes) so that their history sizes alternate. The keeper is slower while it warms up, and that
  // must not distort the results of just one size.
  const boxes = Array.from({ length: BOXES_PER_SIZE }, (_, index) =>
    Object.entries(sizes).map(([name, size]) => ({ size, topic: `${name}-${index}`, dataDir: temporaryDirectory() })),
  ).flat();
  for (const box of boxes) await fillBox({ ...box, keeperDir });
  const hosts = new Hosts();
  try {
    const keep = boxes.map(({ topic }) => topic);
    const keeper = await MeasuredNode.start(hosts, { type: "office", dataDir: keeperDir, keep });
    const append = ({ node, topic }) => node.measure("append", { topic, bytes: READING.length });
    for (const box of boxes) {
      box.node = await MeasuredNode.start(
        hosts,
        { type: "box", dataDir: box.dataDir, seeds: [keeper.seed] },
        box.topic,
      );
      await append(box);
    }
    await sleep(PAUSE_MS);
    for (const box of boxes) {
      const { ms, readKB } = await append(box);
      box.costs = { ...box.node.startCosts, appendMs: ms, appendReadKB: readKB };
    }
    const costsOf = (size) => mediansOf(boxes.filter((box) => box.size === size).map(({ costs }) => costs));
    return Object.fromEntries(Object.entries(sizes).map(([name, size]) => [name, { size, costs: costsOf(size) }]));
  } finally {
    await hosts.stop();
  }
}
