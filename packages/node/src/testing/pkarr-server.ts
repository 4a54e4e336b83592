/**
 * A pkarr (address lookup) server on 127.0.0.1, for tests. Nodes upload and download signed packets with their
 * addresses over HTTP. The server also answers DNS queries for these addresses, under the domain `DOMAIN`. It checks no
 * signatures, so a test can publish a forged packet.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import * as dns from "dns-packet";
import { packetOf } from "../discovery/pkarr-discovery.js";

export const DOMAIN = "nodes.test";

export interface PkarrServer {
  /** The URL to use in the setting `pkarr:<URL>`. */
  readonly url: string;
  /** `ip:port` of the DNS server. */
  readonly dns: string;
  /** The stored packets, by node id in z-base-32. */
  readonly packets: Map<string, Buffer>;
  close(): Promise<void>;
}

/**
 * Starts a pkarr server, through which nodes publish and look up their addresses. It listens on `host`, which can be an
 * address in a test's own network namespace.
 */
export async function startPkarrServer(host = "127.0.0.1"): Promise<PkarrServer> {
  const packets = new Map<string, Buffer>();
  const http = createServer(async (request, response) => {
    const key = request.url?.match(/^\/pkarr\/([a-z0-9]{52})$/)?.[1];
    if (key === undefined) return response.writeHead(400).end();
    if (request.method === "PUT") {
      packets.set(key, Buffer.concat(await request.toArray()));
      return response.writeHead(204).end();
    }
    const packet = packets.get(key);
    return packet === undefined ? response.writeHead(404).end() : response.writeHead(200).end(packet);
  });
  const udp = createSocket("udp4").on("message", (bytes, from) => {
    const query = dns.decode(bytes);
    const answers = (query.questions ?? []).flatMap(({ name }) => recordsOf(packets, name));
    const rcode = answers.length === 0 ? 3 : 0;
    const flags = dns.AUTHORITATIVE_ANSWER | rcode;
    udp.send(
      dns.encode({ type: "response", id: query.id, flags, questions: query.questions, answers }),
      from.port,
      from.address,
    );
  });
  http.listen(0, host);
  udp.bind(0, host);
  await Promise.all([once(http, "listening"), once(udp, "listening")]);
  return {
    url: `http://${host}:${(http.address() as AddressInfo).port}/pkarr`,
    dns: `${host}:${udp.address().port}`,
    packets,
    close: async () => {
      udp.close();
      http.closeAllConnections();
      await new Promise((resolve) => http.close(resolve));
    },
  };
}

function recordsOf(packets: PkarrServer["packets"], name: string): dns.Answer[] {
  const key = name.toLowerCase().match(/^_iroh\.([a-z0-9]{52})\.nodes\.test$/)?.[1];
  const packet = packetOf(packets.get(key ?? "") ?? Buffer.alloc(0));
  if (packet === undefined) return [];
  return (dns.decode(Buffer.from(packet.message)).answers ?? []).map((answer) => ({ ...answer, name }) as dns.Answer);
}
