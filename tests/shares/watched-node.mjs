/** Runs the node under test in a separate process. `stand.ts` calls the functions of `WORK` over IPC. */
import { startNode } from "meshwork";

const MIB = 2 ** 20;

let isJammed = false;
/** The handler `ordinary` waits for this promise (see `expectFault`). */
let fault;
let onFault = () => {};

/** Registers deliberately faulty handlers. Each handler must make one check of `checks.ts` fail. */
function plantFaults() {
  const { account } = node.events.shares.open({ name: "a planted fault" });
  node.handle("planted.leak", () => {
    account.count("memory", 1);
    onFault();
  });
  node.handleStream("planted.jam", (stream) => {
    isJammed = true;
    onFault();
    stream.on("close", () => (isJammed = false)).resume();
  });
}

let node;
const WORK = {
  async start({ options }) {
    node = await startNode(options);
    const operations = node.operations;
    plantFaults();
    node.handle("ordinary", async () => {
      await fault;
      if (isJammed) throw Object.assign(new Error("planted"), { code: "MESH_E_OVERLOADED" });
      return "served";
    });
    node.handle("echo", ({ body }) => body);
    node.handle("large", () => new Uint8Array(MIB));
    node.handle(
      "slow",
      ({ signal }) =>
        new Promise((resolve) => {
          const timer = setTimeout(resolve, 1_000);
          signal.addEventListener("abort", () => resolve(clearTimeout(timer)));
        }),
    );
    node.handleStream("echo", (stream) => void stream.pipe(stream));
    node.subscribe("news", () => {});
    return {
      id: node.id,
      addresses: node.addresses,
      operations,
      ticket: node.admission.invite({ uses: 20 }),
    };
  },

  /** Adds the functions that the module's `extend` returns to `WORK`. */
  async extend({ url }) {
    Object.assign(WORK, (await import(url)).extend(node));
  },

  /** Delays ordinary calls until a faulty handler has run, so that they cannot overtake the input of that handler. */
  expectFault() {
    fault = new Promise((resolve) => {
      onFault = resolve;
    });
  },

  /** Lowers the limits of pools. The keys of `limits` are the names of the pools. */
  limit({ limits }) {
    for (const [name, lower] of Object.entries(limits)) node.events.shares.configure(name, lower);
  },

  publish: ({ document }) => node.admission.publish(Buffer.from(document, "base64")),

  /** Appends the events that the flood tests read: very small, ordinary and very large ones. */
  async history({ scale }) {
    await node.appendAll("history", Array(150_000 * scale).fill("1"));
    await node.appendAll("history", Array(10_000 * scale).fill("x".repeat(200)), { labels: () => ({ key: "a/b" }) });
    for (let count = 0; count < 8; count++) await node.append("history", Buffer.alloc(MIB, 1));
  },

  async prices({ scale }) {
    const prices = Array.from({ length: 100_000 * scale }, (_, item) => ({ item, text: "x".repeat(60) }));
    await node.appendAll("prices", prices, { labels: ({ item }) => ({ key: `item/${item}` }) });
  },

  /**
   * Returns a string that lists the memory use of the process and of the node's large pools, in MiB. It does not
   * collect garbage first.
   */
  memory() {
    const pools = Object.entries(node.stats().sizes).filter(
      ([name, size]) => name.startsWith("pool.") && size > 4 * MIB,
    );
    return [...Object.entries(process.memoryUsage()), ...pools]
      .map(([name, bytes]) => `${name} ${Math.round(bytes / MIB)}`)
      .join(", ");
  },

  sizes: () => node.stats().sizes,
};

process.on("message", async ({ call, kind, ...input }) => {
  try {
    process.send({ call, value: await WORK[kind](input) });
  } catch (error) {
    process.send({ call, error: String(error.stack) });
  }
});
process.on("disconnect", () => process.exit(0));
