/**
 * A TLS proxy in front of a relay, with a certificate from a private CA (tests/native/).
 *
 * node tls-proxy.mjs PORT TARGET_PORT
 */
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { createServer } from "node:tls";

const [port, target] = process.argv.slice(2).map(Number);
const pem = readFileSync(new URL("../native/relay.pem", import.meta.url));
const server = createServer({ key: pem, cert: pem }, (outer) => {
  const inner = connect(target, "127.0.0.1");
  for (const socket of [outer, inner]) socket.on("error", () => {});
  outer.pipe(inner).pipe(outer);
});
server.listen(port, () => process.send?.("up"));
process.on("disconnect", () => process.exit());
