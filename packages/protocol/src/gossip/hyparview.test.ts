import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { idOf as peer } from "../testing/ids.js";
import { Random } from "../testing/random.js";
import { encodeTopicMessage, type TopicMessage } from "../wire/gossip-codec.js";
import type { NeighborRole } from "./active-view.js";
import { DEFAULT_GOSSIP_CONFIG, type GossipConfig, gossipConfig } from "./config.js";
import type { GossipOutput } from "./events.js";
import { HyParView, type SwarmInput, type SwarmMessage } from "./hyparview.js";

const ME = peer(0xffff);
const SHUFFLE_MS = DEFAULT_GOSSIP_CONFIG.shuffleIntervalMs;

/** A HyParView with shorthands for its inputs. `feed` returns the outputs as text. */
function machine(
  config: Partial<GossipConfig> = {},
  seed = 1,
  connectMs = 0,
  roles: Readonly<Record<number, NeighborRole>> = {},
) {
  const swarm = new HyParView({
    self: ME,
    config: gossipConfig(config),
    random: new Random(seed).next,
    ownData: undefined,
    connectMs: () => connectMs,
    roleOf: (id) => roles[number(id)] ?? "member",
  });
  const raw = (input: SwarmInput, nowMs = 0) => {
    const out: GossipOutput[] = [];
    swarm.handle(input, nowMs, out);
    return out;
  };
  const feed = (input: SwarmInput, nowMs = 0) => raw(input, nowMs).map(inWords);
  const from = (sender: number, message: SwarmMessage) => feed({ kind: "message", from: peer(sender), message });
  /** Makes each peer a neighbour, by delivering a Neighbor request from that peer. */
  const up = (...peers: number[]) => {
    for (const each of peers) from(each, { kind: "neighbor", priority: "high", data: undefined });
  };
  const passive = (...peers: number[]) => {
    // A ShuffleReply adds these peers to the passive view, which is the list of possible future neighbours. The state
    // machine under test may then ask one of them to be a neighbour.
    from(0xeee, { kind: "shuffle-reply", nodes: peers.map((id) => ({ id: peer(id), data: undefined })) });
  };
  feed({ kind: "own-data", data: undefined });
  return { swarm, raw, feed, from, up, passive };
}

const number = (id: string) => Number.parseInt(id, 16);

function inWords(output: GossipOutput): string {
  switch (output.kind) {
    case "send":
      return `${messageInWords(output.message)} to ${number(output.to)}`;
    case "schedule":
      return `${output.timer.kind} in ${output.afterMs}`;
    case "received":
      return "received";
    default:
      return `${output.kind} ${number(output.peer)}`;
  }
}

function messageInWords(message: TopicMessage): string {
  switch (message.kind) {
    case "forward-join":
      return `forward-join ${number(message.peer.id)} ttl ${message.ttl}`;
    case "neighbor":
      return `neighbor ${message.priority}`;
    case "disconnect":
      return message.alive ? "disconnect alive" : "disconnect leaving";
    case "shuffle":
      return `shuffle of ${number(message.origin)} ttl ${message.ttl}`;
    default:
      return message.kind;
  }
}

const NEIGHBOR_HIGH: SwarmMessage = { kind: "neighbor", priority: "high", data: undefined };
const NEIGHBOR_LOW: SwarmMessage = { kind: "neighbor", priority: "low", data: undefined };
const forwardJoin = (joiner: number, ttl: number): SwarmMessage => {
  return { kind: "forward-join", peer: { id: peer(joiner), data: undefined }, ttl };
};
const shuffle = (origin: number, ttl: number, ...nodes: number[]): SwarmMessage => {
  return { kind: "shuffle", origin: peer(origin), ttl, nodes: nodes.map((id) => ({ id: peer(id), data: undefined })) };
};

describe("joining", () => {
  test("only the first input starts the shuffle timer", () => {
    const swarm = new HyParView({
      self: ME,
      config: DEFAULT_GOSSIP_CONFIG,
      random: () => 0,
      ownData: undefined,
      connectMs: () => 0,
      roleOf: () => "member",
    });
    const out: GossipOutput[] = [];
    swarm.handle({ kind: "join", peer: peer(1) }, 0, out);
    swarm.handle({ kind: "join", peer: peer(2) }, 0, out);
    expect(out.map(inWords)).toEqual(["join to 1", `shuffle in ${SHUFFLE_MS}`, "join to 2"]);
  });

  test("a local join sends Join and leaves no pending mark", () => {
    const { swarm, feed } = machine();
    expect(feed({ kind: "join", peer: peer(1) })).toEqual(["join to 1"]);
    expect(swarm.isPending(peer(1))).toBe(false);
  });

  test("a Join is answered and forwarded to all other neighbours", () => {
    const { from, up } = machine();
    up(1, 2);
    expect(from(3, { kind: "join", data: undefined })).toEqual([
      "neighbor-up 3",
      "neighbor high to 3",
      "forward-join 3 ttl 6 to 1",
      "forward-join 3 ttl 6 to 2",
    ]);
  });

  test("a Join to a full view evicts a neighbour, which becomes passive", () => {
    const { swarm, from, up } = machine();
    up(1, 2, 3, 4, 5);
    const words = from(6, { kind: "join", data: undefined });
    const evicted = Number(words[0]?.split(" ")[1]);
    expect(words.slice(0, 6)).toEqual([
      `neighbor-down ${evicted}`,
      `shuffle-reply to ${evicted}`,
      `disconnect alive to ${evicted}`,
      `disconnect-peer ${evicted}`,
      "neighbor-up 6",
      "neighbor high to 6",
    ]);
    expect(words.slice(6).every((word) => word.startsWith("forward-join 6 ttl 6"))).toBe(true);
    expect(swarm.active.size).toBe(5);
    expect(swarm.passive.has(peer(evicted))).toBe(true);
  });

  test("a peer that lost its state gets a Neighbor again", () => {
    const { from } = machine();
    from(1, NEIGHBOR_HIGH); // our answer is recorded as a pending request
    expect(from(1, { kind: "join", data: undefined })).toContain("neighbor high to 1");
  });

  test("a ForwardJoin is answered at the end of its walk or by a node with one neighbour, and forwarded otherwise", () => {
    const alone = machine();
    expect(alone.from(1, forwardJoin(9, 6))).toEqual(["neighbor high to 9", "disconnect-peer 1"]);
    expect(alone.swarm.active.has(peer(9))).toBe(false); // peer 9 becomes a neighbour only when it answers
    expect(alone.from(9, NEIGHBOR_HIGH)).toEqual(["neighbor-up 9"]);

    const { swarm, from, up } = machine();
    up(1, 2, 3);
    expect(from(1, forwardJoin(2, 5))).toEqual([]); // our answer to peer 2 is recorded as a pending request
    expect(from(1, forwardJoin(9, 0))).toEqual(["neighbor high to 9"]);
    expect(from(1, forwardJoin(8, 6))[0]).toMatch(/^forward-join 8 ttl 5 to [23]$/);
    expect(swarm.passive.has(peer(8))).toBe(false);
    expect(from(1, forwardJoin(7, 3))[0]).toMatch(/^forward-join 7 ttl 2 to [23]$/);
    expect(swarm.passive.has(peer(7))).toBe(true);
    expect(from(1, forwardJoin(9, 6))).toEqual([]); // peer 9 was asked before
  });

  test("a request is answered, an answer is not, and a full view refuses a request with low priority", () => {
    const { swarm, from, up } = machine();
    expect(from(1, NEIGHBOR_LOW)).toEqual(["neighbor-up 1", "neighbor low to 1"]);
    expect(from(1, NEIGHBOR_LOW)).toEqual([]); // this counts as the answer to our pending request
    up(2, 3, 4, 5);
    expect(from(6, NEIGHBOR_LOW)).toEqual([
      "shuffle-reply to 6",
      "disconnect alive to 6",
      "disconnect-peer 6",
      "disconnect-peer 6",
    ]);
    expect(swarm.active.has(peer(6))).toBe(false);
  });

  test("a sender that is no neighbour after its message is disconnected", () => {
    const { from, up } = machine();
    up(1);
    expect(from(9, { kind: "shuffle-reply", nodes: [] })).toEqual(["disconnect-peer 9"]);
    expect(from(1, { kind: "shuffle-reply", nodes: [] })).toEqual([]);
    expect(from(9, { kind: "disconnect", alive: true })).toEqual([]);
  });
});

describe("leaving", () => {
  test("a neighbour that stays alive becomes passive, one that leaves is forgotten, and both are replaced", () => {
    const { swarm, from, up, passive } = machine();
    up(1, 2);
    passive(7);
    expect(swarm.passive.has(peer(7))).toBe(true);
    const words = from(1, { kind: "disconnect", alive: true });
    expect(words.slice(0, 2)).toEqual(["neighbor-down 1", "disconnect-peer 1"]);
    expect(swarm.passive.has(peer(1))).toBe(true);
    from(2, { kind: "disconnect", alive: false });
    expect(swarm.passive.has(peer(2))).toBe(false);
  });

  test("the end of a connection removes the peer unless it said that it stays alive", () => {
    const { swarm, feed, from, up } = machine();
    up(1, 2);
    from(1, { kind: "disconnect", alive: true });
    expect(feed({ kind: "peer-lost", peer: peer(1) })).toEqual([]);
    expect(swarm.passive.has(peer(1))).toBe(true); // a second lost connection would remove the peer
    feed({ kind: "peer-lost", peer: peer(1) });
    expect(swarm.passive.has(peer(1))).toBe(false);
    expect(feed({ kind: "peer-lost", peer: peer(2) }).slice(0, 2)).toEqual(["neighbor-down 2", "disconnect-peer 2"]);
    expect(swarm.active.size).toBe(0);
  });

  test("if a requested peer cannot be reached, the next one is asked at once", () => {
    const { swarm, feed, passive } = machine();
    passive(7, 8);
    const asked = [7, 8].find((each) => swarm.isPending(peer(each)))!;
    const next = [`neighbor high to ${15 - asked}`, "neighbor-request in 500"];
    expect(feed({ kind: "peer-lost", peer: peer(asked) })).toEqual(next);
  });

  test("asks one peer at a time, with high priority if alone, and replaces a peer that does not answer", () => {
    const { swarm, feed, passive } = machine();
    passive(7, 8);
    expect(swarm.sizes().pendingNeighbors).toBe(1);
    const asked = [7, 8].find((each) => swarm.isPending(peer(each)))!;
    const words = feed({ kind: "neighbor-request", peer: peer(asked) });
    expect(words).toEqual([`neighbor high to ${15 - asked}`, "neighbor-request in 500"]);
    expect(swarm.passive.has(peer(asked))).toBe(false);
    expect(feed({ kind: "neighbor-request", peer: peer(asked) })).toEqual([]);
  });

  test.each([
    [1, 3],
    [3, 1],
  ])(
    "after a refusal with %i neighbours and %i other open requests, asks the next peer only if it has two neighbours or fewer",
    (neighbors, open) => {
      const { feed, from, up, passive } = machine();
      up(...[1, 2, 3].slice(0, neighbors));
      for (const id of [21, 22, 23].slice(0, open))
        from(1, { kind: "forward-join", peer: { id: peer(id), data: undefined }, ttl: 0 });
      passive(7);
      passive(8);
      // The node has asked peer 7 to become a neighbour. Peer 7 sends a ShuffleReply (a list of candidate neighbours),
      // and then refuses. The ShuffleReply does not make the node ask another peer, because the open request to peer 7
      // still reserves the last free neighbour slot.
      expect(from(7, { kind: "shuffle-reply", nodes: [] })).toEqual(["disconnect-peer 7"]);
      const next = ["neighbor low to 8", "neighbor-request in 500"];
      expect(from(7, { kind: "disconnect", alive: true })).toEqual([]);
      expect(feed({ kind: "neighbor-request", peer: peer(7) })).toEqual(neighbors === 1 ? next : []);
    },
  );

  test("the request timeout is three times the duration of recent dials, from 500 ms to 15 s", () => {
    for (const [connectMs, afterMs] of [
      [0, 500],
      [100, 500],
      [1_000, 3_000],
      [60_000, 15_000],
    ] as const) {
      expect(machine({}, 1, connectMs).feed({ kind: "replenish", peers: [peer(7)] })).toContain(
        `neighbor-request in ${afterMs}`,
      );
    }
  });

  test("pending marks of neighbours take no places", () => {
    const { swarm, up, passive } = machine();
    up(1, 2, 3); // each answer is recorded as a pending request
    passive(7);
    expect(swarm.isPending(peer(7))).toBe(true);
  });

  test("quit sends a Disconnect to all neighbours and emits no NeighborDown", () => {
    const { swarm, feed, up } = machine();
    up(1, 2);
    expect(feed({ kind: "quit" })).toEqual([
      "shuffle-reply to 1",
      "disconnect leaving to 1",
      "disconnect-peer 1",
      "shuffle-reply to 2",
      "disconnect leaving to 2",
      "disconnect-peer 2",
    ]);
    expect(swarm.active.size).toBe(0);
  });
});

describe("shuffling", () => {
  test("sends 3 + 4 peers and itself to one neighbour, re-arms the timer, and ignores a timer that fires early", () => {
    const { raw, up, passive } = machine();
    up(1, 2, 3, 4, 5);
    passive(11, 12, 13, 14, 15, 16);
    expect(raw({ kind: "shuffle" }, 30_000)).toEqual([]);
    const [sent, again] = raw({ kind: "shuffle" }, SHUFFLE_MS);
    expect(again && inWords(again)).toBe(`shuffle in ${SHUFFLE_MS}`);
    if (sent?.kind !== "send" || sent.message.kind !== "shuffle") throw new Error("no shuffle");
    const ids = sent.message.nodes.map(({ id }) => id);
    expect([ids.length, new Set(ids).size, ids.at(-1), sent.message.ttl]).toEqual([8, 8, ME, 6]);
    expect(ids).not.toContain(sent.to);
  });

  test("without neighbours, only re-arms the timer", () => {
    expect(machine().feed({ kind: "shuffle" }, SHUFFLE_MS)).toEqual([`shuffle in ${SHUFFLE_MS}`]);
  });

  test("a shuffle is forwarded until its ttl ends, then answered with as many nodes, and dropped if there is no next hop", () => {
    const { swarm, from, up, raw } = machine();
    up(1, 2, 3);
    expect(from(1, shuffle(2, 6, 21, 22))).toEqual(["shuffle of 2 ttl 5 to 3"]);
    const out = raw({ kind: "message", from: peer(1), message: shuffle(9, 0, 21, 22) });
    const reply = out.find((output) => output.kind === "send");
    if (reply?.kind !== "send" || reply.message.kind !== "shuffle-reply") throw new Error("no reply");
    expect([number(reply.to), reply.message.nodes.length]).toEqual([9, 2]);
    expect(swarm.passive.has(peer(21)) && swarm.passive.has(peer(22))).toBe(true);

    const pair = machine();
    pair.up(1, 2);
    expect(pair.from(1, shuffle(2, 6, 21))).toEqual([]);
  });

  test("the own id and neighbours never become passive, and a full passive view evicts a random peer", () => {
    const { swarm, from, up } = machine({ passiveViewCapacity: 3 });
    up(1, 2, 3);
    const nodes = [ME, peer(1), peer(4), peer(5), peer(6), peer(7)].map((id) => ({ id, data: undefined }));
    from(1, { kind: "shuffle-reply", nodes });
    expect(swarm.passive.size).toBe(3);
    expect(swarm.passive.has(peer(7))).toBe(true);
  });
});

describe("peer data", () => {
  test("new data is reported once and forwarded, unless it does not fit into a frame", () => {
    const { raw, up } = machine();
    up(1, 2);
    const data = Uint8Array.of(1, 2, 3);
    const join = (content: Uint8Array) =>
      raw({ kind: "message", from: peer(3), message: { kind: "join", data: content } });
    const out = join(data);
    expect(out.filter(({ kind }) => kind === "peer-data")).toEqual([{ kind: "peer-data", peer: peer(3), data }]);
    expect(out).toContainEqual({
      kind: "send",
      to: peer(1),
      message: { kind: "forward-join", peer: { id: peer(3), data }, ttl: 6 },
    });
    expect(join(Uint8Array.of(1, 2, 3)).some(({ kind }) => kind === "peer-data")).toBe(false);
    const forwarded = join(new Uint8Array(4_070)).find((output) => output.kind === "send" && output.to === peer(1));
    expect(forwarded).toMatchObject({ message: { peer: { data: undefined } } });
  });
});

test("shuffles fit into a frame even if peers sent 1,500 bytes of data each, because data and then nodes are omitted", () => {
  const { raw } = machine();
  for (let each = 1; each <= 5; each++) {
    const message: SwarmMessage = { kind: "neighbor", priority: "high", data: new Uint8Array(1_500).fill(each) };
    raw({ kind: "message", from: peer(each), message });
  }
  const [sent] = raw({ kind: "shuffle" }, SHUFFLE_MS);
  if (sent?.kind !== "send" || sent.message.kind !== "shuffle") throw new Error("no shuffle");
  expect(sent.message.nodes.map(({ data }) => data?.length)).toEqual([1_500, 1_500, undefined, undefined]);
  expect(encodeTopicMessage(sent.message).length).toBeLessThan(4_096);

  const many = Array.from({ length: 200 }, (_, index) => ({ id: peer(100 + index), data: undefined }));
  const wide = machine({ passiveViewCapacity: 200 });
  const out = wide.raw({
    kind: "message",
    from: peer(1),
    message: { kind: "shuffle", origin: peer(1), nodes: many, ttl: 0 },
  });
  const reply = out.find((output) => output.kind === "send");
  if (reply?.kind !== "send" || reply.message.kind !== "shuffle-reply") throw new Error("no reply");
  expect(reply.message.nodes.length).toBeGreaterThan(115);
  expect(encodeTopicMessage(reply.message).length).toBeLessThan(4_096);
});

describe("rejoin", () => {
  test("sends Joins, clears pending marks and asks one passive peer, but does nothing if there is a neighbour", () => {
    const { feed, from, up, passive } = machine();
    for (const joiner of [31, 32, 33, 34, 35]) from(1, forwardJoin(joiner, 0)); // nobody answers these five requests
    passive(7);
    const words = feed({ kind: "rejoin", peers: [peer(50), ME] });
    expect(words).toEqual(["join to 50", "neighbor high to 7", "neighbor-request in 500"]);
    up(2);
    expect(feed({ kind: "rejoin", peers: [peer(50)] })).toEqual([]);
  });
});

test("random inputs keep the invariants and bounds, and the node never sends to itself", () => {
  const arbPeer = fc.integer({ min: 0, max: 24 }).map((each) => (each === 0 ? ME : peer(each)));
  const arbInfo = fc.record({ id: arbPeer, data: fc.option(fc.uint8Array({ maxLength: 3 }), { nil: undefined }) });
  const arbData = fc.option(fc.uint8Array({ maxLength: 3 }), { nil: undefined });
  const arbTtl = fc.integer({ min: 0, max: 7 });
  const arbMessage: fc.Arbitrary<SwarmMessage> = fc.oneof(
    fc.record({ kind: fc.constant("join" as const), data: arbData }),
    fc.record({ kind: fc.constant("forward-join" as const), peer: arbInfo, ttl: arbTtl }),
    fc.record({ kind: fc.constant("shuffle" as const), origin: arbPeer, nodes: fc.array(arbInfo), ttl: arbTtl }),
    fc.record({ kind: fc.constant("shuffle-reply" as const), nodes: fc.array(arbInfo) }),
    fc.record({
      kind: fc.constant("neighbor" as const),
      priority: fc.constantFrom("high" as const, "low" as const),
      data: arbData,
    }),
    fc.record({ kind: fc.constant("disconnect" as const), alive: fc.boolean() }),
  );
  const arbInput: fc.Arbitrary<SwarmInput> = fc.oneof(
    { weight: 8, arbitrary: fc.record({ kind: fc.constant("message" as const), from: arbPeer, message: arbMessage }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant("join" as const), peer: arbPeer }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant("rejoin" as const), peers: fc.array(arbPeer) }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant("peer-lost" as const), peer: arbPeer }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant("neighbor-request" as const), peer: arbPeer }) },
    { weight: 1, arbitrary: fc.constant({ kind: "shuffle" as const }) },
  );
  const config = { activeViewCapacity: 3, passiveViewCapacity: 5, pendingNeighborsCapacity: 4, keepMarksCapacity: 4 };
  fc.assert(
    fc.property(fc.array(arbInput, { maxLength: 60 }), fc.nat(), (inputs, seed) => {
      const { swarm, raw } = machine(config, seed);
      const neighbors = new Set<string>();
      for (const input of inputs) {
        if (input.kind === "message" && input.from === ME) continue; // TopicState drops messages from the node itself
        for (const output of raw(input, 60_000)) {
          if (output.kind === "send") expect(output.to).not.toBe(ME);
          if (output.kind === "neighbor-up") expect(neighbors.has(output.peer)).toBe(false);
          if (output.kind === "neighbor-up") neighbors.add(output.peer);
          if (output.kind === "neighbor-down") expect(neighbors.delete(output.peer)).toBe(true);
        }
        expect([...swarm.active].sort()).toEqual([...neighbors].sort());
        expect(swarm.sizes().peerData).toBeLessThanOrEqual(12);
      }
    }),
  );
});

describe("observers have their own places", () => {
  const observers = { 21: "observer", 22: "observer", 23: "observer", 24: "observer" } as const;
  const join: SwarmMessage = { kind: "join", data: undefined };

  test("a full view accepts two observers without evicting anybody, and refuses the third", () => {
    const { swarm, from, up } = machine({}, 1, 0, observers);
    up(1, 2, 3, 4, 5);
    expect(from(21, NEIGHBOR_LOW)).toEqual(["neighbor-up 21", "neighbor low to 21"]);
    expect(from(22, NEIGHBOR_HIGH)).toEqual(["neighbor-up 22", "neighbor high to 22"]);
    expect(from(23, NEIGHBOR_HIGH)).toContain("disconnect alive to 23");
    expect(from(24, join)).toContain("disconnect alive to 24");
    expect(swarm.active.values().map(number)).toEqual([1, 2, 3, 4, 5, 21, 22]);
  });

  test("observers take no places from members: new members evict members, and the search for members continues", () => {
    const { swarm, from, up, passive } = machine({}, 1, 0, observers);
    up(21, 22, 1, 2, 3, 4);
    passive(9);
    expect(swarm.isPending(peer(9))).toBe(true);
    up(5, 6, 7);
    expect(swarm.active.has(peer(21)) && swarm.active.has(peer(22))).toBe(true);
    expect([swarm.active.size, swarm.active.sizeWithoutObservers]).toEqual([7, 5]);
    from(21, { kind: "disconnect", alive: false });
    expect(from(23, NEIGHBOR_LOW)).toContain("neighbor-up 23");
  });

  test("a node whose neighbours are all observers asks members with high priority", () => {
    const { raw, up } = machine({}, 1, 0, observers);
    up(21);
    const asked = raw({ kind: "replenish", peers: [peer(9)] }).map(inWords);
    expect(asked).toContain("neighbor high to 9");
  });

  test("a node without neighbours stops asking after ten refusals, until it rejoins", () => {
    const { swarm, from, raw, passive } = machine({ activeViewCapacity: 2 });
    passive(...Array.from({ length: 25 }, (_, index) => index + 1));
    const asked = () => swarm.passive.values().find((id) => swarm.isPending(id));
    let refused = 0;
    for (let one = asked(); one !== undefined && refused < 25; one = asked()) {
      from(number(one), { kind: "disconnect", alive: true });
      passive(100 + refused++);
    }
    expect(refused).toBe(10);
    expect(raw({ kind: "rejoin", peers: [] }).map(inWords)).toContainEqual(expect.stringContaining("neighbor high"));
  });
});

describe("two places are reserved for members", () => {
  const foreign = { 21: "foreign", 22: "foreign", 23: "foreign", 24: "foreign", 25: "foreign", 26: "foreign" } as const;

  test("in a view with two members, only peers of other implementations are evicted", () => {
    for (let seed = 1; seed <= 20; seed++) {
      const { swarm, from, up } = machine({}, seed, 0, foreign);
      up(1, 2, 21, 22, 23);
      from(24, NEIGHBOR_HIGH);
      from(25, NEIGHBOR_HIGH);
      up(3);
      expect(swarm.active.has(peer(1)) && swarm.active.has(peer(2)) && swarm.active.has(peer(3))).toBe(true);
      expect(swarm.active.size).toBe(5);
    }
  });

  test("a member with low priority replaces a peer of another implementation until there are two members", () => {
    const { swarm, from, up } = machine({}, 1, 0, foreign);
    up(21, 22, 23, 24, 25);
    expect(from(26, NEIGHBOR_LOW)).toContain("disconnect alive to 26");
    expect(from(1, NEIGHBOR_LOW)).toContain("neighbor-up 1");
    expect(from(2, NEIGHBOR_LOW)).toContain("neighbor-up 2");
    expect(from(3, NEIGHBOR_LOW)).toContain("disconnect alive to 3");
    expect(swarm.active.size).toBe(5);
  });
});
