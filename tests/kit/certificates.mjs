/** Makes self-signed certificates for `localhost` with any dates. Needs openssl. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Before OpenSSL 3.4, only `openssl ca` can set a first day, and that command needs these settings. */
const SETTINGS = "[own]\ndatabase = issued\nserial = serial\npolicy = names\n[names]\ncommonName = optional\n";

/** Writes or replaces a certificate and its key in `directory`, and returns their paths. The days count from now. */
export function writeCertificate(directory, untilDays, fromDays = -100) {
  const openssl = (words) => execFileSync("openssl", words.split(/\s+/), { cwd: directory, stdio: "pipe" });
  const [from, until] = [fromDays, untilDays].map((days) =>
    new Date(Date.now() + days * 86_400_000).toISOString().replaceAll(/[-:T]|\.\d+/g, ""),
  );
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "settings"), SETTINGS);
  writeFileSync(join(directory, "issued"), "");
  openssl("req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout key.pem -out request");
  openssl(`ca -config settings -name own -batch -selfsign -rand_serial -md sha256 -outdir . -keyfile key.pem
    -in request -startdate ${from} -enddate ${until} -out chain.pem`);
  return { certificate: join(directory, "chain.pem"), key: join(directory, "key.pem") };
}
