/**
 * Builds the environment of a node process from an allow-list. Other variables of the launcher do not reach a node, and
 * a request to start a node cannot add any. Two variables are left out on purpose. NODE_OPTIONS could load a debugger
 * or other code into every node. With RUST_BACKTRACE, the native library would build a long stack trace each time it
 * rejects a signature.
 */
import { inheritedVariables } from "@meshwork/node/known-variables";
import type { NodeSpec, TelemetryIntake } from "./types.js";

const PASSED = new Set([
  "PATH",
  "HOME",
  "TMPDIR",
  "LANG",
  "LC_ALL",
  "TZ",
  "SSL_CERT_FILE",
  "SSL_CERT_DIR",
  "NODE_EXTRA_CA_CERTS",
  "NODE_V8_COVERAGE",
  "MESH_IROH_BINDING",
  "MESH_QUICK_MESSAGES",
  ...inheritedVariables(),
  "MESH_TELEMETRY_MESH",
  "MESH_DEMO_SHOP",
  "MESH_LOG_LEVEL",
  "MESH_LOG_FORMAT",
]);
const MAX_VALUE_LENGTH = 8_192;

/**
 * Settings that save memory and wake-ups:
 * - One worker thread is enough for a node's sockets.
 * - Limiting glibc's malloc to one arena keeps it from reserving memory for eight.
 * - Pinning malloc's thresholds at their default values makes glibc return large freed buffers to the system. Otherwise
 *   glibc raises the thresholds to the largest buffer that was ever freed, and keeps the freed memory. In a test with
 *   3,000 buffers of up to 1 MB, memory use was 53 MB instead of 74 MB.
 */
const FIXED = {
  TOKIO_WORKER_THREADS: "1",
  MALLOC_ARENA_MAX: "1",
  MALLOC_MMAP_THRESHOLD_: "131072",
  MALLOC_TRIM_THRESHOLD_: "131072",
} as const;

export function baseEnvironment(source: Readonly<Record<string, string | undefined>>): Record<string, string> {
  const env: Record<string, string> = {};
  for (const [key, value] of Object.entries(source)) {
    if (value === undefined || value.length > MAX_VALUE_LENGTH) continue;
    if (PASSED.has(key) || /^OTEL_[A-Z0-9_]+$/.test(key)) env[key] = value;
  }
  return { ...env, ...FIXED };
}

export function nodeEnvironment(input: {
  readonly base: Readonly<Record<string, string>>;
  readonly spec: NodeSpec;
  readonly dataDir: string;
  readonly seeds: readonly string[];
  readonly observe: readonly string[];
  readonly contacts: Readonly<Record<string, readonly string[]>>;
  readonly tickets: readonly string[];
  readonly bind: string | undefined;
  readonly intake: TelemetryIntake | undefined;
}): Record<string, string> {
  const { base, spec, dataDir, seeds, observe, tickets, bind, intake } = input;
  const contacts = Object.entries(input.contacts).map(([mesh, of]) => `${mesh}=${of.join(",")}`);
  return {
    ...base,
    ...(intake === undefined ? {} : { MESH_TELEMETRY_URL: intake.url, MESH_TELEMETRY_TOKEN: intake.token }),
    MESH_ID: spec.mesh,
    MESH_NODE_TYPE: spec.type,
    MESH_DATA_DIR: dataDir,
    ...(seeds.length > 0 ? { MESH_SEED_NODES: seeds.join(",") } : {}),
    ...(observe.length > 0 ? { MESH_OBSERVE: observe.join(",") } : {}),
    ...(contacts.length > 0 ? { MESH_CONTACTS: contacts.join(",") } : {}),
    ...(tickets.length > 0 ? { MESH_TICKET: tickets.join(",") } : {}),
    ...(bind === undefined ? {} : { MESH_BIND_ADDR: bind }),
    ...(spec.cpuBudgetCores === undefined ? {} : { MESH_CPU_BUDGET: String(spec.cpuBudgetCores) }),
    ...(spec.ramBudgetBytes === undefined ? {} : { MESH_RAM_BUDGET: String(spec.ramBudgetBytes) }),
  };
}
