/**
 * `fuzz otlp`: sends mutated telemetry to the console's OTLP endpoints. As in `fuzz http`, each request must get an
 * answer that the console's OpenAPI document declares. It also checks that:
 * - The trace store stays within its limits.
 * - Every API response that shows the stored data matches the OpenAPI document.
 * - `GET /metrics` contains no series twice.
 * - Afterwards the console still accepts and shows a valid trace.
 */
import { gzipSync } from "node:zlib";
import { Random } from "../../packages/protocol/dist/testing/index.js";
import { sleep } from "../../tests/kit/wait.mjs";
import { joined, mutateBytes } from "./bytes.mjs";
import { ANSWER_TIMEOUT_MS } from "./console-session.mjs";
import { JSON_METRICS, JSON_TRACES, protobufCorpus } from "./otlp-corpus.mjs";
import { anyProtobuf, mutateProtobuf } from "./protobuf-tree.mjs";
import { Run } from "./runner.mjs";
import { anyValue } from "./values.mjs";

const LANES = 4;
const POLL_INTERVAL_MS = 1_000;
const TYPES = ["application/x-protobuf", "application/json", "text/plain", "application/x-protobuf; charset=x"];
const ENCODINGS = ["gzip", "identity", "deflate", "br", "gzip, gzip", "GZIP"];
const VIEWS = ["traces?limit=100", "messages?limit=100", "services", "nodes", "cluster", "events"];

export async function fuzzOtlp(session, report, order) {
  const corpus = await protobufCorpus();
  const run = new Run({ suite: "otlp", ...order });
  let isSending = true;
  const polling = pollViews(session, () => isSending);
  await run.each(
    LANES,
    (seed, index) => caseOf(corpus, seed, index),
    (one, note) => {
      const headers = { authorization: session.authorization, ...one.headers };
      return session.judge({ ...one, method: "POST", headers, timeoutMs: ANSWER_TIMEOUT_MS }, note);
    },
  );
  isSending = false;
  const complaints = await polling;
  run.summarise(report, describe);
  if (complaints.length === 0) report.pass("all views match the OpenAPI document");
  else report.fail("all views match the OpenAPI document", complaints[0], { complaints: complaints.slice(0, 20) });
  await checkValidTrace(session, report);
}

function caseOf(corpus, seed, index) {
  const random = new Random(seed, index);
  const kind = random.pick(["traces", "metrics"]);
  const bodies = {
    mutated: () => mutateBytes(random, random.pick(corpus[kind])),
    changed: () => mutateProtobuf(random, random.pick(corpus[kind])),
    valid: () => random.pick(corpus[kind]),
    fields: () => anyProtobuf(random),
    random: () => random.bytes(random.length(3_000)),
    json: () => Buffer.from(JSON.stringify(brokenJson(random, kind === "traces" ? JSON_TRACES : JSON_METRICS))),
    bomb: () => Buffer.alloc(random.intBetween(1, 40) * 1_048_576, random.intBetween(0, 255)),
    large: () => joined(...Array.from({ length: random.intBetween(50, 800) }, () => random.pick(corpus[kind]))),
  };
  const shares = { mutated: 2, changed: 8, valid: 1, fields: 4, random: 1, json: 4, bomb: 0.05, large: 0.05 };
  const how = random.weighted(shares);
  const packed = how === "bomb" || random.chance(0.3);
  const plain = bodies[how]();
  const zipped = packed ? gzipSync(plain) : plain;
  const body = packed && random.chance(0.3) ? mutateBytes(random, zipped) : zipped;
  const headers = {
    "content-type": random.chance(0.05) ? random.pick(TYPES) : TYPES[how === "json" ? 1 : 0],
    ...(packed ? { "content-encoding": "gzip" } : {}),
    ...(random.chance(0.03) ? { "content-encoding": random.pick(ENCODINGS) } : {}),
  };
  if (random.chance(0.01)) delete headers["content-type"];
  const target = `/v1/${random.chance(0.95) ? kind : random.pick(["traces", "metrics"])}`;
  return { id: `${kind} ${how}${packed ? " gzip" : ""}`, index, target, headers, body: Buffer.from(body) };
}

/** Replaces one value at a random depth of the document. */
function brokenJson(random, value) {
  if (random.chance(0.12) || typeof value !== "object" || value === null) return anyValue(random);
  if (Array.isArray(value)) {
    if (value.length === 0 || random.chance(0.1)) return [...value, anyValue(random)];
    const at = random.intBetween(0, value.length - 1);
    return value.map((item, index) => (index === at ? brokenJson(random, item) : item));
  }
  const key = random.pick(Object.keys(value));
  return { ...value, [key]: brokenJson(random, value[key]) };
}

/**
 * Checks the responses of the console's API once a second while the fuzzer is sending requests, and once more after it
 * has finished.
 */
async function pollViews(session, isSending) {
  const complaints = [];
  for (;;) {
    const isLast = !isSending();
    complaints.push(...(await checkViews(session).catch((error) => [error.message])));
    if (isLast) return complaints;
    await sleep(POLL_INTERVAL_MS);
  }
}

/**
 * Queries the console's API, and returns a complaint for each response that does not match the OpenAPI document. It
 * also requests each trace that the console lists. Such a trace need not be found, because the console may have evicted
 * it in the meantime.
 */
async function checkViews(session) {
  const { traces, store } = await session.json("/api/traces?limit=20");
  const complaints = [];
  for (const view of [...VIEWS, ...traces.map(({ traceId }) => `traces/${traceId}`)]) {
    const target = `/api/${view}`;
    const found = session.complaints({ method: "GET", target }, await session.ask(target));
    complaints.push(...found.map((text) => `${target}: ${text}`));
  }
  if (store.spans > store.maxSpans || store.bytes > store.maxBytes)
    complaints.push(`the trace store exceeds its limits: ${JSON.stringify(store)}`);
  return [...complaints, ...expositionComplaints((await session.ask("/metrics")).body)];
}

const SERIES = /^[a-z_][a-z0-9_]*(\{([a-z_]+="([^"\\\n]|\\["\\n])*",?)*\})? (\+Inf|-?[\d.e+-]+)$/;

function expositionComplaints(text) {
  const lines = text.trimEnd().split("\n");
  const samples = lines.filter((line) => !line.startsWith("# "));
  const series = samples.map((line) => line.slice(0, line.lastIndexOf(" ")));
  const odd = samples.find((line) => !SERIES.test(line));
  const twice = series.length === new Set(series).size ? undefined : series.find((one, i) => series.indexOf(one) !== i);
  return [
    ...(odd === undefined ? [] : [`/metrics: invalid sample: ${odd.slice(0, 200)}`]),
    ...(twice === undefined ? [] : [`/metrics: duplicate series: ${twice.slice(0, 200)}`]),
  ];
}

/**
 * Checks that the console still accepts and shows a valid trace. It sends the sample request `JSON_TRACES` with a new
 * trace id.
 */
async function checkValidTrace(session, report) {
  const traceId = Buffer.from(Array.from({ length: 16 }, (_, i) => i + 1)).toString("hex");
  const body = JSON.stringify(JSON_TRACES).replaceAll("ab".repeat(16), traceId);
  const headers = { "content-type": "application/json" };
  const taken = await session.ask("/v1/traces", { method: "POST", headers, body });
  const shown = await session.ask(`/api/traces/${traceId}`);
  if (taken.status === 200 && shown.status === 200) report.pass("a valid trace is accepted and shown afterwards");
  else report.fail("a valid trace is accepted and shown afterwards", `statuses: ${taken.status}, ${shown.status}`);
}

function describe({ target, headers, body }) {
  const text = headers["content-type"] === "application/json" ? body.toString() : body.toString("base64");
  return [`POST ${target} ${JSON.stringify(headers)}`, `${body.length} bytes: ${text}`];
}
