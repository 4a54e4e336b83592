/** These scenarios use real files, and fake the timers of the process. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import { Problems } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { addClient, Certificate, KnownClients, PortProblems, removeClient } from "@meshwork/clients";
import { onTestFinished, vi } from "vitest";
import { writeCertificate } from "../../kit/certificates.mjs";
import type { Fault, Scenario } from "../trial.js";

const DAY_MS = 86_400_000;

const inDirectory =
  (setUp: (directory: string, problems: Problems) => Pick<Fault, "begin" | "end">): Scenario =>
  (run) => {
    const directory = mkdtempSync(join(tmpdir(), "meshwork-problems-"));
    vi.useFakeTimers();
    onTestFinished(() => {
      vi.useRealTimers();
      rmSync(directory, { recursive: true });
    });
    const lines: string[] = [];
    const problems = new Problems(PROCESS_CLOCK, ({ text }) => lines.push(text));
    const until = async (condition: () => boolean) => {
      vi.advanceTimersByTime(60_000);
      if (!condition()) throw new Error("a minute was not enough");
    };
    return run({ open: () => problems.list(), logged: () => lines, until, ...setUp(directory, problems) });
  };

const ofCertificate = (begin: (key: string) => unknown): Scenario =>
  inDirectory((directory, problems) => {
    const renew = () => writeCertificate(directory, 90);
    const files = renew();
    const certificate = new Certificate(files, "--http");
    certificate.follow(createServer(certificate.read()), problems);
    return { begin: () => begin(files.key), end: renew };
  });

export const SCENARIOS: Record<string, Scenario> = {
  "certificate-expires": ofCertificate(() => vi.setSystemTime(Date.now() + 77 * DAY_MS)),
  "certificate-invalid": ofCertificate(() => vi.setSystemTime(Date.now() + 91 * DAY_MS)),
  "certificate-not-loaded": ofCertificate((key) => writeFileSync(key, "")),
  "clients-unreadable": inDirectory((directory, problems) => {
    const clients = new KnownClients(directory, new PortProblems(problems, "clients", {}));
    const add = () => addClient(directory, "till", { read: ["sales"] });
    add();
    clients.has("till");
    const begin = () => {
      for (const file of ["clients.json", "clients.json.copy"]) rmSync(join(directory, file));
      vi.advanceTimersByTime(1_000);
      clients.has("till");
    };
    return { begin, end: add };
  }),
  "token-expires": inDirectory((directory, problems) => {
    const clients = new KnownClients(directory, new PortProblems(problems, "clients", {}));
    const begin = () => {
      const token = addClient(directory, "till", { read: ["sales"] }, { expiresAtMs: Date.now() + DAY_MS });
      vi.advanceTimersByTime(1_000);
      clients.isValid(clients.withToken(token)!);
    };
    return { begin, end: () => removeClient(directory, "till") };
  }),
};
