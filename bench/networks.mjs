/**
 * Measures how fast nodes on different networks reach each other, and how long network faults interrupt their
 * communication. Needs Linux and root.
 */
import { detectAbilities, NAT_KINDS } from "meshwork/chaos";
import {
  firewallForOneFamily,
  fleetStartsTogether,
  gatewayDies,
  memberDiesBesidePrivateRelay,
  netcheckSaysWhatItKnows,
  routerOpensPort,
  strangerAtRelay,
} from "../tests/networks/bad-days.mjs";
import { directPathCut, moves, relayOfDirectDies, relayOfRelayedDies } from "../tests/networks/faults.mjs";
import { isRelayed, NAT_PAIRS, natPair, sameLan, threeSites, withoutUdp } from "../tests/networks/scenarios.mjs";

export const title = "Networks: NATs, a site without UDP, mDNS, and faults between networks";
/** `nodes` is the number of nodes at each of the three sites. */
export const options = { nodes: 6 };

/** The scenarios with their limits. Each limit has a description, and a function that checks the measured figures. */
const SCENARIOS = {
  withoutUdp: [
    withoutUdp,
    { "joins and answers by the relay": ({ paths }) => paths.every((path) => path === "relay") },
  ],
  threeSites: [
    ({ nodes }) => threeSites(nodes),
    { "every node calls every other one; 1 MB arrives": (f) => f.isWhole && f.calls === f.nodes * (f.nodes - 1) },
  ],
  sameLan: [sameLan, { "members of one mesh ≤ 3 s": ({ memberMs }) => memberMs <= 3_000 }],
  moves: [moves, { "≤ 5 s of silence": ({ silentMs }) => silentMs <= 5_000, ...nobodyDies() }],
  directPathCut: [directPathCut, { "answers again ≤ 20 s": ({ silentMs }) => silentMs <= 20_000, ...nobodyDies() }],
  relayOfRelayedDies: [
    relayOfRelayedDies,
    { "continues over another relay": ({ path, isSamePath }) => path === "relay" && !isSamePath, ...nobodyDies() },
  ],
  relayOfDirectDies: [
    relayOfDirectDies,
    { "direct nodes notice nothing": ({ silentMs, isSamePath }) => silentMs <= 1_000 && isSamePath, ...nobodyDies() },
  ],
  gatewayDies: [gatewayDies, { "answers again ≤ 5 s": ({ silentMs }) => silentMs <= 5_000, ...nobodyDies() }],
  fleetStartsTogether: [
    () => fleetStartsTogether(),
    { "every node can be called": ({ lostCalls }) => lostCalls === 0 },
  ],
  strangerAtRelay: [strangerAtRelay, nobodyDies()],
  routerOpensPort: [routerOpensPort, { "strangers stay outside": ({ strangers }) => strangers === 0, ...nobodyDies() }],
  memberDiesBesidePrivateRelay: [memberDiesBesidePrivateRelay, nobodyDies()],
  netcheck: [
    netcheckSaysWhatItKnows,
    {
      "an answer from the own machine does not count": ({ alone }) => !alone.udp && !alone.relay,
      "finds members elsewhere, and a site without UDP": ({ gateway, withoutUdp }) => gateway.udp && !withoutUdp.udp,
    },
  ],
  firewallForOneFamily: [firewallForOneFamily, { "the nodes are separated": ({ answers }) => answers === 0 }],
};

const LANES = 3;

function nobodyDies() {
  return {
    "nobody reachable is declared dead": ({ falseDeaths }) => falseDeaths === 0,
    "every call of two minutes is answered": ({ lostCalls }) => lostCalls === 0,
  };
}

export async function run({ log, options }) {
  const abilities = detectAbilities();
  const missing = NAT_KINDS.map((kind) => abilities[`nat-${kind}`]).find(({ ok }) => !ok);
  if (missing !== undefined)
    return { figures: {}, checks: [], skipped: [{ id: "all scenarios", reason: missing.detail }] };
  const figures = { nats: {} };
  const checks = [];
  for (const kinds of NAT_PAIRS) {
    const name = kinds.join(" and ");
    const pair = rounded(await natPair(kinds));
    figures.nats[name] = pair;
    log(`${name}: ${pair.finalPath} after ${pair.directMs} ms`);
    const isAsExpected = pair.finalPath === (isRelayed(kinds) ? "relay" : "direct");
    checks.push(
      { id: `${name}: connected ≤ 1 s`, ok: pair.connectedMs <= 1_000 },
      isRelayed(kinds)
        ? { id: `${name}: stays relayed`, ok: isAsExpected }
        : { id: `${name}: direct ≤ 2 s`, ok: isAsExpected && pair.directMs <= 2_000 },
    );
  }
  // Three scenarios run at a time, because each is idle for most of its two minutes.
  const waiting = Object.entries(SCENARIOS);
  const lane = async () => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const [name, [measure, limits]] = next;
      figures[name] = rounded(await measure(options));
      log(`${name}: ${JSON.stringify(figures[name])}`);
      for (const [limit, isKept] of Object.entries(limits))
        checks.push({ id: `${name}: ${limit}`, ok: isKept(figures[name]) });
    }
  };
  const lanes = Array.from({ length: LANES }, lane);
  // If a scenario fails, the other scenarios must still remove their labs.
  await Promise.allSettled(lanes);
  await Promise.all(lanes);
  return { figures, checks };
}

const rounded = (figures) =>
  Object.fromEntries(
    Object.entries(figures).map(([name, value]) => [name, typeof value === "number" ? Math.round(value) : value]),
  );
