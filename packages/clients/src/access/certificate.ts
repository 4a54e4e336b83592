/**
 * Loads a server's TLS certificate and key. The files are read again when they change, because certificates are renewed
 * every few weeks. A certificate that expires soon or is not valid is raised as a problem.
 *
 * Each server owns its `Certificate`, and calls `stop`.
 */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { createSecureContext, type Server } from "node:tls";
import { MeshError, type Problems } from "@meshwork/base";
import { PROCESS_CLOCK, SecretFile } from "@meshwork/base/system";
import { CLIENT_PROBLEMS } from "../problem-table.js";
import { type CertificateDates, datesIn, problemOf } from "./certificate-dates.js";

export interface TlsFiles {
  readonly certificate: string;
  readonly key: string;
}

interface Pair {
  readonly cert: string;
  readonly key: string;
}

const LOOK_MS = 10_000;
/** A renewal replaces the two files one after the other, so they may not fit together for this many looks. */
const RENEWAL_LOOKS = 3;

export class Certificate {
  readonly #certificate: SecretFile;
  readonly #key: SecretFile;
  readonly #option: string;
  /** The content of the files that the server uses. */
  #served: Pair | undefined;
  #dates: readonly CertificateDates[] = [];
  #failedLooks = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `option` is the flag to mention in error messages, such as `--http`. */
  constructor(files: TlsFiles, option: string) {
    this.#certificate = new SecretFile(`${option}-certificate`, files.certificate);
    this.#key = new SecretFile(`${option}-key`, files.key);
    this.#option = option;
  }

  /** Reads the certificate and the key. Throws MESH_E_BAD_OPTION if they are unreadable or do not belong together. */
  read(): Pair {
    const pair = this.#readFiles();
    this.#dates = this.#checkedDates(pair);
    this.#served = pair;
    return pair;
  }

  /** Throws like `read`. Returns a warning if the chain is not valid or expires soon. */
  check(): string | undefined {
    return problemOf(this.#checkedDates(this.#readFiles()), PROCESS_CLOCK.wallMs())?.message;
  }

  #readFiles(): Pair {
    return { cert: this.#certificate.text(), key: this.#key.text() };
  }

  #checkedDates(pair: Pair): CertificateDates[] {
    const about = <T>(files: string, work: () => T): T => {
      try {
        return work();
      } catch (cause) {
        throw new MeshError("MESH_E_BAD_OPTION", `${files} for ${this.#option}: ${(cause as Error).message}`, {
          cause,
        });
      }
    };
    const [ofCertificate, ofKey] = [`the certificate ${this.#certificate.path}`, `the key ${this.#key.path}`];
    const leaf = about(ofCertificate, () => new X509Certificate(pair.cert));
    const secret = about(ofKey, () => createPrivateKey(pair.key));
    about(`${ofCertificate} and ${ofKey}`, () => {
      // Check the key explicitly. OpenSSL does not notice a wrong key of a different algorithm, such as an EC key with
      // an RSA certificate.
      if (!leaf.checkPrivateKey(secret)) throw new Error("the key belongs to another certificate");
      createSecureContext(pair);
    });
    return about(ofCertificate, () => datesIn(pair.cert, `${this.#certificate.path} for ${this.#option}`));
  }

  /** Returns the host names and IPv4 addresses for which the certificate is valid, without those that have a wildcard. */
  names(): string[] {
    const { subjectAltName = "" } = new X509Certificate(this.#certificate.text());
    return subjectAltName.split(", ").flatMap((entry) => /^(?:DNS|IP Address):([\w.-]+)$/.exec(entry)?.[1] ?? []);
  }

  /** Gives the server each renewed certificate, and watches the dates. The server must have got the result of `read`. */
  follow(server: Pick<Server, "setSecureContext">, problems: Problems): void {
    const subject = `${this.#option}-certificate`;
    const look = (): void => {
      try {
        this.#renew(server, problems.wallMs());
        this.#failedLooks = 0;
        problems.clear(CLIENT_PROBLEMS["certificate-not-loaded"], subject);
      } catch (error) {
        const message = `the old certificate stays in use: ${(error as Error).message}`;
        if (++this.#failedLooks > RENEWAL_LOOKS)
          problems.raise(CLIENT_PROBLEMS["certificate-not-loaded"], subject, message);
      }
      const found = problemOf(this.#dates, problems.wallMs());
      for (const kind of ["certificate-expires", "certificate-invalid"] as const)
        if (kind === found?.kind) problems.raise(CLIENT_PROBLEMS[kind], subject, found.message);
        else problems.clear(CLIENT_PROBLEMS[kind], subject);
    };
    look();
    this.#timer = setInterval(look, LOOK_MS).unref();
  }

  /** Throws if the files cannot be used. A chain that clients would refuse does not replace a valid chain. */
  #renew(server: Pick<Server, "setSecureContext">, nowMs: number): void {
    const pair = this.#readFiles();
    if (pair.cert === this.#served?.cert && pair.key === this.#served.key) return;
    const dates = this.#checkedDates(pair);
    const [before, after] = [this.#dates, dates].map((chain) => problemOf(chain, nowMs));
    if (after?.kind === "certificate-invalid" && before?.kind !== after.kind) throw new Error(after.message);
    server.setSecureContext(pair);
    this.#served = pair;
    this.#dates = dates;
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
