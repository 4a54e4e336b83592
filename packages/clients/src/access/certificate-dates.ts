/** Judges the dates of a chain of certificates. A chain is valid only while all its certificates are valid. */
import { X509Certificate } from "node:crypto";

const WARNING_MS = 14 * 86_400_000;

export interface CertificateDates {
  /** Names the certificate in messages. */
  readonly name: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

interface DateProblem {
  readonly kind: "certificate-expires" | "certificate-invalid";
  readonly message: string;
}

/** Returns the dates of each certificate in a PEM file, which `file` names for messages. The first to expire comes first. */
export function datesIn(pem: string, file: string): CertificateDates[] {
  const blocks = pem.match(/-----BEGIN [\w ]*CERTIFICATE-----[^-]+-----END [\w ]*CERTIFICATE-----/g) ?? [];
  const dates = blocks.map((block, at) => {
    const { subject = "", validFrom, validTo } = new X509Certificate(block);
    const issuer = at === 0 ? "" : `of the issuer ${JSON.stringify(subject.replaceAll("\n", ", "))} in `;
    return { name: `the certificate ${issuer}${file}`, fromMs: Date.parse(validFrom), untilMs: Date.parse(validTo) };
  });
  return dates.sort((one, other) => one.untilMs - other.untilMs);
}

/** Returns the most urgent problem of the chain, or undefined if the chain stays valid for two weeks. */
export function problemOf(chain: readonly CertificateDates[], nowMs: number): DateProblem | undefined {
  const kind = "certificate-invalid";
  for (const { name, fromMs, untilMs } of chain) {
    if (nowMs > untilMs)
      return { kind, message: `${name} expired at ${shown(untilMs)}, so clients refuse it; renew it` };
    if (nowMs < fromMs)
      return {
        kind,
        message: `${name} is not valid before ${shown(fromMs)}, so clients refuse it; check this machine's clock`,
      };
  }
  const soon = chain.find(({ untilMs }) => untilMs - nowMs <= WARNING_MS);
  return soon && { kind: "certificate-expires", message: `${soon.name} expires at ${shown(soon.untilMs)}; renew it` };
}

const shown = (ms: number): string => new Date(ms).toISOString().replace(".000", "");
