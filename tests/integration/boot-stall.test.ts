/** Starts nodes that hang in different boot steps. Each node's boot trace must name the step in which it hangs. */
import { type BootStepName, bootNode } from "@meshwork/node";
import { expect, inject, test } from "vitest";
import { consoleApi } from "../kit/cluster.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { consoleEnv, mesh } from "../kit/mesh-command.mjs";
import { eventually } from "../kit/wait.mjs";

const STEPS: BootStepName[] = [
  "identity_loaded",
  "endpoint_created",
  "alpn_registered",
  "gossip_started",
  "accept_loop_started",
];
const typeOf = (held: BootStepName) => `held-${held.replaceAll("_", "-")}`;

test("the API and mesh trace name the boot step that hangs", async () => {
  const cluster = inject("cluster");
  const api = consoleApi(cluster);
  const releases: (() => void)[] = [];
  const boots = STEPS.map((held) => {
    const hold = new Promise<void>((resolve) => releases.push(resolve));
    return bootNode(
      {
        mesh: "mesh1",
        type: typeOf(held),
        dataDir: temporaryDirectory(),
        telemetry: { url: cluster.url, token: cluster.token },
        sharedProcess: true,
      },
      { env: {}, onStep: (step) => (step === held ? hold : undefined) },
    );
  });
  try {
    for (const held of STEPS) {
      const { traceId, step } = await eventually(`${held} is named`, async () => {
        const { traces } = await api(`/api/traces?errors=true&service=${typeOf(held)}`);
        for (const { traceId } of traces) {
          const { spans } = await api(`/api/traces/${traceId}`);
          const step = spans.find(({ status, name }: any) => status === "error" && name.startsWith("mesh.boot."));
          if (step) return { traceId, step };
        }
        return undefined;
      });
      expect(step.name).toBe(held === "identity_loaded" ? "mesh.boot.identity_minted" : `mesh.boot.${held}`);
      expect(step.statusMessage).toContain("stalled");
      const printed = await mesh(["trace", traceId], consoleEnv(cluster));
      expect(printed.stdout).toContain(step.name);
      expect(printed.stdout).toContain("stalled");
    }
  } finally {
    for (const release of releases) release();
    for (const node of await Promise.all(boots)) await node.close();
  }
});
