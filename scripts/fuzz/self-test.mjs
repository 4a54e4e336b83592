/**
 * `fuzz self-test` checks that the fuzzers find deliberately injected ("planted") faults, and report nothing else. A
 * proxy in front of a real console injects the wrong answers.
 */
import { request as httpRequest } from "node:http";
import { text } from "node:stream/consumers";
import { serve } from "../../tests/kit/http-server.mjs";
import { ConsoleSession } from "./console-session.mjs";
import { fuzzHttp } from "./http.mjs";
import { fuzzOtlp } from "./otlp.mjs";
import { judgeGrowth, MAX_HANDLE_GROWTH, MAX_HEAP_GROWTH_BYTES, MAX_RSS_GROWTH_BYTES } from "./vitals.mjs";
import { fuzzWire } from "./wire.mjs";

/**
 * The maximum number of cases in a self-test. That is enough for the fuzzer to hit every injected fault, whatever the
 * seed.
 */
const MAX_CASES = 10_000;
const INTERNAL = JSON.stringify({ code: "MESH_E_INTERNAL", message: "planted", hint: "planted" });

/**
 * The faulty answers with which the self-test checks the fuzzer. A proxy in front of the console injects each of them
 * in place of the valid answer to the requests that match `at`. `body` turns the real body into the faulty one. The
 * fuzzer must then report a failed case whose id matches `finds` (default `at`).
 */
const HTTP_PLANTS = [
  { title: "a status 500 from one endpoint", at: /^GET \/api\/messages(\?|$)/, status: 500, body: () => INTERNAL },
  { title: "an undocumented field", at: /^GET \/api\/health$/, body: (real) => real.replace("{", '{"planted":1,') },
  { title: "a status 503 without an error code", at: /^GET \/api\/events(\?|$)/, status: 503, body: () => "busy" },
];
const OTLP_PLANTS = [
  {
    title: "a status 500 from the intake",
    at: /^POST \/v1\/metrics$/,
    finds: /^metrics /,
    status: 500,
    body: () => INTERNAL,
  },
];

export async function findPlantedAnswers({ url, token }, report, seed) {
  for (const [fuzz, plants] of [
    [fuzzHttp, HTTP_PLANTS],
    [fuzzOtlp, OTLP_PLANTS],
  ]) {
    const proxy = await startProxy(url, plants);
    const session = await ConsoleSession.open({ url: proxy.url, token });
    const found = new Findings();
    const names = ({ at, finds = at }, id) => finds.test(id);
    const isFound = (plant, ids) => ids.some((id) => names(plant, id));
    const isEnough = ({ next, failures }) =>
      next > MAX_CASES ||
      plants.every((plant) =>
        isFound(
          plant,
          failures.map(({ one }) => one.id),
        ),
      );
    await fuzz(session, found, { seed, isEnough });
    await session.close(found);
    await proxy.close();
    for (const plant of plants) reportCheck(report, `found: ${plant.title}`, isFound(plant, found.ids), found);
    // The self-test's proxy deliberately gives faulty answers for some endpoints. A test case that was generated for
    // another endpoint may still receive such an answer. The fuzzer is right to report that case, so do not count it as
    // a false alarm.
    const isPlanted = (at) => found.reasons[at].includes("planted");
    const others = found.ids.filter((id, at) => !plants.some((plant) => names(plant, id)) && !isPlanted(at));
    reportCheck(report, `${fuzz.name} finds nothing else`, others.length === 0, found);
  }
}

/** Checks that the wire fuzzer finds a deliberately injected crash. The crash ends the process of `nodes.victim`. */
export async function findPlantedCrash(nodes, report, seed) {
  await nodes.victim.call("crashAt", { operation: "planted" });
  const found = new Findings();
  const isEnough = ({ next }) => next > MAX_CASES || !nodes.victim.host.isAlive;
  await fuzzWire(nodes, found, { seed, isEnough });
  reportCheck(report, "found: a frame that ends the process", found.ids.includes("the process keeps running"), found);
}

export function judgePlantedGrowth(report) {
  const flat = () => 100;
  const series = ({ heap = flat, rss = flat, handles = flat, stored = flat }) =>
    Array.from({ length: 50 }, (_, i) => ({
      heapBytes: heap(i),
      rssBytes: rss(i),
      handles: handles(i),
      storedBytes: stored(i),
    }));
  const leak = (bound) => (i) => (i * 4 * bound) / 50;
  const held = leak(MAX_HEAP_GROWTH_BYTES);
  /** Simulates a heap that fills with garbage, which is collected at every tenth sample. */
  const sawtooth = (i) => (i % 10) * MAX_HEAP_GROWTH_BYTES;
  const filling = (i) => Math.min(i, 10) * MAX_RSS_GROWTH_BYTES;
  const expected = [
    ["a growing heap is found", series({ heap: held }), 1],
    ["a growing heap is found despite garbage", series({ heap: (i) => held(i) + sawtooth(i) }), 1],
    ["growing resident memory is found", series({ rss: leak(MAX_RSS_GROWTH_BYTES) }), 1],
    ["a growing number of handles is found", series({ handles: leak(MAX_HANDLE_GROWTH) }), 1],
    ["garbage passes", series({ heap: sawtooth }), 0],
    ["a process that fills its buffers at the start passes", series({ rss: filling, heap: filling }), 0],
    ["a store that fills passes", series({ heap: held, stored: held }), 0],
    ["too few samples fail", series({}).slice(0, 3), 1],
  ];
  for (const [title, samples, complaints] of expected) {
    const verdict = judgeGrowth(samples);
    reportCheck(report, title, verdict.complaints.length === complaints, verdict);
  }
}

function reportCheck(report, id, isRight, saw) {
  if (isRight) report.pass(id);
  else report.fail(id, `the result was ${JSON.stringify(saw).slice(0, 500)}`);
}

/** A report that prints nothing and only keeps the failures. */
class Findings {
  ids = [];
  reasons = [];
  log() {}
  pass() {}
  fail(id, reason) {
    this.ids.push(id);
    this.reasons.push(reason);
  }
}

function startProxy(url, plants) {
  const { hostname, port, host } = new URL(url);
  return serve((incoming, outgoing) => {
    const { method, url: path, headers } = incoming;
    const onward = httpRequest({ hostname, port, method, path, headers: { ...headers, host } }, async (answer) => {
      const plant = answer.statusCode === 200 && plants.find(({ at }) => at.test(`${method} ${path}`));
      if (plant) {
        const body = plant.body(await text(answer));
        outgoing.writeHead(plant.status ?? 200, { "content-type": "application/json" }).end(body);
      } else {
        outgoing.writeHead(answer.statusCode, answer.headers);
        answer.pipe(outgoing);
      }
    });
    incoming.pipe(onward);
    outgoing.on("close", () => onward.destroy());
    onward.on("error", () => outgoing.destroy());
  });
}
