/** The connection to a console during fuzzing. It sends requests, checks the answers, and checks that the console survives. */
import { ApiContract } from "../../packages/console/dist/testing/contract.js";
import { HttpClient } from "./http-client.mjs";
import { VitalSigns } from "./vitals.mjs";

/** How long to wait for an answer. It is longer than every timeout of the console. */
export const ANSWER_TIMEOUT_MS = 70_000;
/**
 * The console may return these statuses if another node does not answer, or if the console has reached one of its
 * limits.
 */
const ANSWERABLE_5XX = [502, 503, 504];

export class ConsoleSession {
  static async open({ url, token }) {
    const session = new ConsoleSession(url, token);
    session.contract = new ApiContract(await session.json("/api/openapi.json"));
    session.pid = (await session.json("/api/cluster")).console.pid;
    session.vitals = new VitalSigns(session.pid, () => session.#figures());
    return session;
  }

  constructor(url, token) {
    this.client = new HttpClient(url);
    this.token = token;
    this.authorization = `Bearer ${token}`;
  }

  ask(target, order = {}) {
    const headers = { authorization: this.authorization, ...order.headers };
    return this.client.send({ method: "GET", timeoutMs: ANSWER_TIMEOUT_MS, ...order, target, headers });
  }

  async json(path) {
    const answer = await this.ask(path);
    if (answer.status !== 200) throw new Error(`${path}: ${answer.status ?? answer.outcome} ${answer.reason ?? ""}`);
    return JSON.parse(answer.body);
  }

  async #figures() {
    const { body = "" } = await this.ask("/metrics");
    const figure = (name) => Number(new RegExp(`^${name} (\\S+)$`, "m").exec(body)?.[1]);
    return {
      heapBytes: figure("nodejs_heap_size_used_bytes") + figure("nodejs_external_memory_bytes"),
      storedBytes: figure("meshwork_console_trace_store_bytes"),
    };
  }

  /**
   * Sends the request of one test case, and returns a list of problems. A problem is an invalid answer, a broken
   * connection, or no answer within ANSWER_TIMEOUT_MS.
   */
  async judge(one, note) {
    const answer = await this.client.send(one);
    note(answer.status ?? answer.outcome);
    if (answer.outcome === "left") return one.timeoutMs >= ANSWER_TIMEOUT_MS ? ["no answer"] : [];
    if (answer.outcome === "answered") return this.complaints(one, answer);
    // The console may close the connection if it refuses a large body or header before reading all of it.
    const isLarge = (one.body?.length ?? 0) > 60_000 || Object.values(one.headers).join("").length > 8_000;
    return isLarge && ["ECONNRESET", "EPIPE"].includes(answer.reason) ? [] : [`the connection broke: ${answer.reason}`];
  }

  /**
   * Returns the problems of an answer. It reports answers that the OpenAPI document does not allow, and all 5xx
   * statuses except 502, 503 and 504.
   */
  complaints({ method, target }, { status, contentType, body, complete }) {
    const paths = candidatesOf(target.split("?")[0]);
    if (status >= 500 && !ANSWERABLE_5XX.includes(status)) return [`answered ${status}: ${body.slice(0, 200)}`];
    if (isPage(paths[0])) return status < 500 ? [] : [`answered ${status}`];
    // The HTTP parser of Node.js rejects invalid HTTP before the console sees it. The parser's response has an empty
    // body.
    if (body === "" && [400, 431].includes(status)) return [];
    const verdicts = paths.map((path) => {
      // The client disconnected before the response ended, so the body is incomplete. Check only that the OpenAPI
      // document lists this method and path.
      if (!complete && this.contract.operationOf(method, path) !== undefined) return [];
      return this.contract.complaints({ method, path, status, contentType, body });
    });
    return verdicts.some((verdict) => verdict.length === 0) ? [] : verdicts[0];
  }

  /**
   * Reports whether the console still answers and still has the same process id. Also reports whether its memory or its
   * number of open handles has grown since the fuzzer began to measure them.
   */
  async close(report) {
    await this.vitals.judge(report);
    const pid = (await this.json("/api/cluster").catch((error) => error)).console?.pid;
    if (pid === this.pid) report.pass("the same process answers afterwards", { pid });
    else report.fail("the same process answers afterwards", `the process id changed from ${this.pid} to ${pid}`);
    this.client.close();
  }
}

/**
 * Returns the forms in which the console's HTTP router may see a path: as sent, percent-decoded, and with `.` and `..`
 * resolved.
 */
function candidatesOf(path) {
  const candidates = [path];
  try {
    const resolved = new URL(path, "http://x").pathname;
    candidates.push(decodeURI(path), resolved, decodeURI(resolved));
  } catch {
    // The path cannot be decoded, so only its original form counts.
  }
  return [...new Set(candidates)];
}

const isPage = (path) => path !== "/metrics" && !path.startsWith("/api/") && !path.startsWith("/v1/");
