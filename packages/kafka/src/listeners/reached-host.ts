/**
 * Chooses the host that the port tells a client if `--kafka-host` is not set. A Kafka client uses its first connection
 * only to ask for this host, so the host must be reachable for this client, and must fit the port's certificate.
 */
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";

/** `listensAt` is the IP address of `--kafka`. */
export function hostReachedBy(socket: Socket, listensAt: string): string {
  const local = (socket.localAddress ?? listensAt).replace(/^::ffff:(?=\d+\.)/, "");
  // A port on IPv4 listens on ::1 only for the name `localhost`. All its local clients should see the same broker.
  const ip = local === "::1" && !listensAt.includes(":") ? "127.0.0.1" : local;
  if (!(socket instanceof TLSSocket)) return ip;
  const { servername } = socket as { servername?: unknown };
  if (typeof servername === "string" && servername !== "") return servername;
  // Java names no server in its handshake if the name has no dot, but it still checks the certificate.
  const certificate = socket.getX509Certificate();
  if (certificate === undefined || certificate.checkIP(ip) !== undefined) return ip;
  return /(?:^|, )DNS:([\w.-]+)(?:,|$)/.exec(certificate.subjectAltName ?? "")?.[1] ?? ip;
}
