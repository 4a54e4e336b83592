/**
 * Measures how long a linked mesh waits for a keeper's confirmation while another linked mesh floods that keeper. The
 * flood runs with and without a rate limit. As a control, the same flood goes to an unrelated keeper, which shows the
 * effect of the machine's load alone. These cases alternate in each round.
 */
import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Authority, LinksFile } from "@meshwork/node";
import { parseSeed } from "@meshwork/protocol";
import { temporaryDirectory } from "../../tests/kit/leftovers.mjs";
import { Hosts } from "../../tests/kit/node-hosts.mjs";
import { mean, percentile, round } from "./stats.mjs";

const TOPIC = "readings";
/**
 * The flood uses large events, which keep the disk writing at full speed. Small events would disturb the other writers
 * less.
 */
const FLOOD = { topic: TOPIC, text: "x".repeat(20_000), inFlight: 64 };
const TIMED = { topic: TOPIC, text: "x".repeat(200), everyMs: 10 };
const LIMITS = { bytes: 50e6 };
const EVENTS_PER_SECOND = 500;
/**
 * The writers store their events in memory, so that they do not compete for the keeper's disk. Real writers have their
 * own machines.
 */
const ELSEWHERE = existsSync("/dev/shm") ? "/dev/shm" : tmpdir();

export async function measureTenantFlood({ rounds, seconds }) {
  const hosts = new Hosts();
  try {
    const shop = await closedMesh(hosts, "shop", { keep: { "@acme/*": LIMITS, "@rome/*": LIMITS } });
    const depot = await closedMesh(hosts, "depot", { keep: { "@acme/*": LIMITS } });
    const limited = { ...LIMITS, eventsPerSecond: EVENTS_PER_SECOND };
    const mart = await closedMesh(hosts, "mart", { keep: { "@acme/*": limited, "@rome/*": limited } });
    const [acme, rome] = await Promise.all(
      ["acme", "rome"].map((name) => closedMesh(hosts, name, { dataDir: temporaryDirectory(ELSEWHERE) })),
    );
    await link(shop, [acme, rome]);
    await link(mart, [acme, rome]);
    await link(depot, [acme]);
    await link(acme, [shop, mart, depot]);
    await link(rome, [shop, mart]);
    const forMs = seconds * 1_000;
    const flood = ({ node }, options) =>
      acme.node.call("flood", { ...FLOOD, forMs, options: { mesh: node.mesh, ...options } });
    const time = ({ node }) => rome.node.call("timeAppends", { ...TIMED, forMs, options: { mesh: node.mesh } });
    const cases = {
      alone: [shop, async () => 0],
      floodElsewhere: [shop, () => flood(depot)],
      flooded: [shop, () => flood(shop)],
      // The writer that floods the rate-limited keeper waits for confirmations. Otherwise it would build up a backlog,
      // and still be sending during the next measurements.
      limited: [mart, () => flood(mart, { copies: 1 })],
    };
    const times = Object.fromEntries(Object.keys(cases).map((name) => [name, []]));
    const floodsPerSecond = [];
    // The first round warms up.
    for (let turn = 0; turn <= rounds; turn++) {
      for (const [name, [keeper, load]] of Object.entries(cases)) {
        const [taken, events] = await Promise.all([time(keeper), load()]);
        if (turn === 0) continue;
        times[name].push(...taken);
        if (name === "flooded") floodsPerSecond.push(events / seconds);
      }
    }
    const figures = Object.fromEntries(Object.entries(times).map(([name, list]) => [name, latencyOf(list)]));
    const ratio = (one, other) => {
      const of = (share) => round(percentile(times[one], share) / percentile(times[other], share), 2);
      return { p50: of(0.5), p99: of(0.99) };
    };
    return {
      ...figures,
      floodPerSecond: Math.round(mean(floodsPerSecond)),
      ratioTo: { alone: ratio("flooded", "alone"), floodElsewhere: ratio("flooded", "floodElsewhere") },
      limitedRatio: ratio("limited", "alone"),
    };
  } finally {
    await hosts.stop();
  }
}

const latencyOf = (times) => ({ p50Ms: round(percentile(times, 0.5), 2), p99Ms: round(percentile(times, 0.99), 2) });

/** A closed mesh of one node, in a process of its own. */
async function closedMesh(hosts, name, options = {}) {
  const authority = Authority.create(join(temporaryDirectory(), `${name}.authority`), name, "closed");
  return { authority, node: await hosts.node({ mesh: name, type: "office", authority: authority.path, ...options }) };
}

async function link({ authority, node }, others) {
  const links = others.map(({ authority: { mesh, root }, node: { seed } }) => {
    return { mesh, name: mesh, root, seeds: [parseSeed(seed)], offers: ["office"] };
  });
  // Open the authority's file again, because the node that was started with the file has changed it.
  await node.publish(new LinksFile(Authority.open(authority.path)).change(links));
}
