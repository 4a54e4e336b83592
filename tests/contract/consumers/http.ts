/** Programs that work in a group or read under a name over HTTP. */
import type { VirtualNode } from "@meshwork/events/testing";
import { Random } from "@meshwork/protocol/testing";
import { type Connection, HttpPort, type HttpRequest } from "../../../packages/simulator/dist/hubs/http-port.js";
import { type Consumer, type Job, NAME, NO_WORK_ON_LEAF, oncePerNode, TOPIC } from "../consumer.js";

const WORLD = { log: () => {}, find: () => {}, call: (_node: unknown, _what: unknown, call: unknown) => call };
/** With this source of randomness, the node notices at once that a program has closed its connection. */
const PROMPT = Object.assign(new Random(1), { pick: <T>([first]: readonly T[]) => first });

const portOf = oncePerNode((node) => new HttpPort(WORLD, PROMPT, node));

async function call(node: VirtualNode, request: HttpRequest): Promise<void> {
  const connection = portOf(node).send(request);
  const body = await connection.body();
  if (body === undefined || connection.status! >= 300) throw new Error(`${request.url}: ${connection.status} ${body}`);
}

/** Yields the JSON of each event, from JSON lines or from server-sent events. */
async function* linesOf(stream: Connection, first: string): AsyncGenerator<string> {
  for (let text: string | undefined = first; text !== undefined; text = await stream.next())
    for (const line of text.split("\n")) if (/^(data: )?\{/.test(line)) yield line.replace(/^data: /, "");
}

async function start(kind: "group" | "reader", { node, handle, key }: Job, accept: string) {
  const query = `${kind}=${NAME}${kind === "group" ? "&retries=1" : ""}${key ? `&key=${encodeURIComponent(key)}` : ""}`;
  const stream = portOf(node).send({ method: "GET", url: `/topics/${TOPIC}?${query}`, headers: { accept } });
  const first = await stream.next();
  if (stream.status !== 200) throw new Error(`the stream has the status ${stream.status}: ${first}`);
  const loop = async () => {
    for await (const body of linesOf(stream, first!)) {
      const failure = await handle(JSON.parse(body)).then(
        () => "",
        () => "?error=failed",
      );
      await call(node, { method: "PUT", url: `/topics/${TOPIC}/${kind}s/${NAME}${failure}`, body });
    }
  };
  // The program ends if it cannot confirm an event.
  loop().catch(() => stream.leave());
  return { goodbye: async () => stream.leave() };
}

const produce: Consumer["produce"] = (_, node, body) =>
  call(node, { method: "POST", url: `/topics/${TOPIC}?key=berlin`, headers: { "content-type": "text/plain" }, body });

export const httpGroup = (accept = "*/*"): Consumer => ({
  name: "HTTP group",
  deadLetters: `${TOPIC}.${NAME}.failed`,
  notOnLeaf: NO_WORK_ON_LEAF,
  start: (job) => start("group", job, accept),
  produce,
});

export const httpReader = (accept = "*/*"): Consumer => ({
  name: "HTTP reader",
  hasFilter: true,
  start: (job) => start("reader", job, accept),
  produce,
});
