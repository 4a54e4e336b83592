/** The operations on stored topics that a test can ask of a node. node-host.mjs runs them. */
const CONFIRMED = { copies: 1, timeoutMs: 60_000 };

/** @type {Record<string, (node: import("meshwork").MeshNode, input: any) => unknown>} */
export const KEPT_TOPIC_WORK = {
  /** Appends an event to each of these topics, and waits until a keeper has them. */
  async append(node, { topics }) {
    await Promise.all(topics.map((topic) => node.append(topic, "event", CONFIRMED)));
  },
  /** Appends one event, and waits until a keeper has it. */
  appendText: (node, { topic, text, options }) => node.append(topic, text, { ...CONFIRMED, ...options }),
  /** Appends an event every `everyMs` from now on, until the node closes. */
  appendRegularly(node, { topic, text, everyMs }) {
    const timer = setInterval(() => node.append(topic, text).catch(() => clearInterval(timer)), everyMs);
  },
  /** Appends an event every `everyMs`, for `forMs`. Returns how long a keeper took to confirm each of them. */
  async timeAppends(node, { topic, text, options, everyMs, forMs }) {
    const times = [];
    const endMs = performance.now() + forMs;
    for (let startMs = 0; startMs < endMs; ) {
      startMs = performance.now();
      await node.append(topic, text, { ...CONFIRMED, ...options });
      times.push(performance.now() - startMs);
      await new Promise((resolve) => setTimeout(resolve, startMs + everyMs - performance.now()));
    }
    return times;
  },
  /**
   * Appends events without a pause for `forMs`. Then waits until a keeper has all of them, and returns their number.
   */
  async flood(node, { topic, text, options, inFlight, forMs }) {
    const endMs = performance.now() + forMs;
    let count = 0;
    const append = async () => {
      for (; performance.now() < endMs; count++) await node.append(topic, text, options);
    };
    await Promise.all(Array.from({ length: inFlight }, append));
    await node.append(topic, text, { ...CONFIRMED, ...options });
    return count + 1;
  },
  /** Returns this node's storage statistics for each topic. */
  topicFigures: async (node) => (await node.request(node.id, "mesh.topic.figures")).json(),
  /** Sends a request whose body is given as an array of bytes, and ignores the answer. */
  requestBytes: async (node, { to, operation, body }) =>
    void (await node.request(to, operation, Uint8Array.from(body))),
  /** Asks whether a topic is complete up to a time. */
  completeness: (node, { topic, until }) => node.sites.completeness(topic, { until }),
  listSites: async (node) => (await node.sites.list()).sites,
  /** Returns the bodies of the topic's current events as strings. */
  async readTexts(node, { topic, options }) {
    const texts = [];
    for await (const event of node.read(topic, { live: false, ...options })) texts.push(event.text());
    return texts;
  },
};
