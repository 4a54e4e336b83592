/**
 * A hostile peer, built from an iroh endpoint with its own key. It bypasses meshwork's transport layer, so it can send
 * malformed data. It reconnects whenever the node under test (the "victim") closes the connection.
 */
import { encodeFrame, encodeHello } from "../../packages/protocol/dist/index.js";
import { ALPN_GOSSIP, ALPN_MESHWORK, bindIrohEndpoint } from "../../packages/transport/dist/index.js";
import { HANG_LIMIT_MS, sleep } from "../../tests/kit/wait.mjs";
import { helloOf, topicOf, wireCorpus } from "./wire-corpus.mjs";

const CONNECT_LIMIT_MS = 5_000;
const WRITE_LIMIT_MS = 3_000;

export class Attacker {
  /** The current connection, or the attempt to open it. */
  #link;
  closes = {};

  static async bind(secretKey, victim) {
    return new Attacker(await bindIrohEndpoint({ secretKey, alpns: [ALPN_MESHWORK, ALPN_GOSSIP] }), secretKey, victim);
  }

  constructor(endpoint, secretKey, victim) {
    this.endpoint = endpoint;
    this.victim = victim;
    this.corpus = wireCorpus({ secretKey, id: endpoint.id, victimId: victim.id, topic: topicOf(victim.mesh) });
    void this.#acceptAll();
  }

  /**
   * Runs a test case, and returns a list of problems. It reports a problem if the node under test has exited or accepts
   * no connection.
   */
  async do(one, note) {
    const isUsual = one.how === "stream" || one.how === "datagram";
    if (isUsual) this.#link ??= this.#connectAndGreet();
    const link = await (isUsual ? this.#link : this.#connect(one.how === "hello" ? ALPN_MESHWORK : ALPN_GOSSIP));
    if (!this.victim.host.isAlive) return ["the victim's process has ended"];
    if (link === undefined) return [`the victim accepted no connection for ${HANG_LIMIT_MS} ms`];
    if (one.how === "datagram") note(link.sendDatagram(one.bytes) ? "sent" : "not sent");
    // If flow control blocks the write, do not make the next case wait for it.
    else note(await Promise.race([send(link, one), sleep(WRITE_LIMIT_MS).then(() => "stuck")]));
    if (!isUsual) link.close(0, "shutdown");
    return [];
  }

  async #connectAndGreet() {
    const link = await this.#connect(ALPN_MESHWORK);
    void link?.closed.then(({ by, reason }) => {
      const end = `${by} ${reason}`.trim();
      this.closes[end] = (this.closes[end] ?? 0) + 1;
      this.#link = undefined;
    });
    const hello = encodeFrame(encodeHello({ ...helloOf(this.endpoint.id), topics: [topicOf(this.victim.mesh)] }));
    // If the connection closes while the hello message is sent, the next test case reconnects.
    if (link !== undefined) await send(link, { bi: true, chunks: [hello], ending: "finish", waitMs: 0 });
    if (link !== undefined) void serve(link);
    return link;
  }

  /**
   * Connects to the node under test. Resolves with undefined if that node accepts no connection within HANG_LIMIT_MS.
   */
  async #connect(alpn) {
    const deadlineMs = performance.now() + HANG_LIMIT_MS;
    while (performance.now() < deadlineMs && this.victim.host.isAlive) {
      try {
        const { id, addresses } = this.victim;
        return await this.endpoint.connect(id, addresses, alpn, { timeoutMs: CONNECT_LIMIT_MS });
      } catch {
        await sleep(100);
      }
    }
    return undefined;
  }

  /** Accepts the connections that the node under test opens. Reads and ignores everything that arrives on them. */
  async #acceptAll() {
    for (let link = await this.endpoint.accept(); link !== null; link = await this.endpoint.accept()) void serve(link);
  }

  async close() {
    await this.endpoint.close(0, "shutdown");
  }
}

async function send(link, { bi, chunks, ending, waitMs }) {
  try {
    const { send, recv } = bi ? await link.openBi() : { send: await link.openUni(), recv: undefined };
    for (const chunk of chunks) await send.write(chunk);
    if (waitMs > 0) await sleep(waitMs);
    if (ending === "reset") await send.reset(3);
    else if (ending !== "abandon") await send.finish();
    if (ending === "stop") recv?.stop(1);
    else if (recv !== undefined) void drain(recv);
    return "sent";
  } catch (error) {
    return error.code ?? error.name;
  }
}

async function serve(link) {
  const uni = async () => {
    for (let recv = await link.acceptUni(); recv !== null; recv = await link.acceptUni()) void drain(recv);
  };
  const bi = async () => {
    for (let stream = await link.acceptBi(); stream !== null; stream = await link.acceptBi()) {
      void drain(stream.recv);
      stream.send.finish().catch(() => {});
    }
  };
  await Promise.all([uni(), bi()]).catch(() => {});
}

async function drain(recv) {
  try {
    while ((await recv.read(65_536)) !== null);
  } catch {
    // Ignore the error. The node under test may reset the stream or close the connection at any time.
  }
}
