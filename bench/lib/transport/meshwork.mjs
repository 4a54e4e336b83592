/**
 * Measures the speed of requests and of one-way messages through a node's public API. All one-way messages share one
 * stream.
 */
import { sleep } from "../../../tests/kit/wait.mjs";

/**
 * The timeout stays below a minute, because a request with a longer timeout does extra work to keep its connection from
 * closing as idle.
 */
const LIMITS = { timeoutMs: 30_000 };

/** `source` is the module to import: `meshwork`, or the build of an earlier commit. */
export async function start(source, { address, dataDir }) {
  const { startNode } = await import(source);
  const node = await startNode({ mesh: "bench", type: "node", dataDir, seeds: address ? [address.seed] : [] });
  if (address === undefined) return serve(node);
  const { id } = address;
  while (!node.directory.entries().some((entry) => entry.id === id)) await sleep(10);
  let sent = 0;
  return {
    address: { binding: node.stats().binding },
    request: (body) => node.request(id, "echo", body, LIMITS),
    send(chunk) {
      sent += chunk.length;
      return node.send(id, "take", chunk, LIMITS);
    },
    untilReceived: () => node.request(id, "taken", String(sent), LIMITS),
  };
}

function serve(node) {
  let received = 0;
  let onReceived = () => {};
  node.handle("echo", ({ body }) => ({ body }));
  node.handle("take", ({ body }) => {
    received += body.length;
    onReceived();
  });
  node.handle("taken", async ({ body }) => {
    const expected = Number(new TextDecoder().decode(body));
    while (received < expected) await new Promise((resolve) => (onReceived = resolve));
  });
  return { address: { id: node.id, seed: node.seed } };
}
