/**
 * Tests that the deployment files for containers, Kubernetes and systemd agree with limits in the code, such as the
 * time that a node needs to stop.
 */
import { readFileSync } from "node:fs";
import { join, matchesGlob } from "node:path";
import { CLOSE_MS, DRAIN_MS, STOP_GRACE_MS } from "@meshwork/node";
import { expect, test } from "vitest";

const read = (path: string) => readFileSync(join(import.meta.dirname, "../../..", path), "utf8");
const secondsIn = (path: string, pattern: RegExp) =>
  [...read(path).matchAll(pattern)].map(([, seconds]) => Number(seconds));

/** The extra time that a console needs after its node has closed, to close its server and its own telemetry. */
const CONSOLE_MS = 1_000;
/**
 * By default, Kubernetes gives a pod this long to stop before killing it:
 * https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/#pod-termination
 */
const KUBERNETES_DEFAULT_S = 30;

test("the image's build gets the prebuilt native library, but not the keys of the manual's examples", () => {
  const patterns = read(".dockerignore").match(/^[^#\n].*/gm) ?? [];
  const isIgnored = (path: string) => patterns.some((glob) => matchesGlob(path, `{${glob},${glob}/**}`));
  expect(isIgnored("packages/iroh-native/prebuilt/linux-x64-gnu.node")).toBe(false);
  for (const path of ["mesh1.key", "seed.key", ".env", "packages/iroh-native/dist/linux-x64-gnu.node"])
    expect([path, isIgnored(path)]).toEqual([path, true]);
});

// https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
test("each pod keeps to the restricted standard", () => {
  const text = read("deploy/kubernetes.yaml");
  const count = (pattern: RegExp) => [...text.matchAll(pattern)].length;
  const pods = count(/^kind: StatefulSet$/gm);
  expect(pods).toBe(2);
  for (const rule of [
    /^ {6}securityContext: .*runAsNonRoot: true.*seccompProfile: \{ type: RuntimeDefault \}/gm,
    /^ {10}securityContext: .*allowPrivilegeEscalation: false.*capabilities: \{ drop: \[ALL\] \}/gm,
  ])
    expect([rule, count(rule)]).toEqual([rule, pods]);
});

test("a process gets the time that a regular stop can take", () => {
  expect(STOP_GRACE_MS).toBeGreaterThan(DRAIN_MS + CLOSE_MS + CONSOLE_MS);
  const graceS = STOP_GRACE_MS / 1_000;
  expect(secondsIn("compose.yaml", /stop_grace_period: (\d+)s/g)).toEqual([graceS]);
  expect(secondsIn("deploy/meshwork@.service", /TimeoutStopSec=(\d+)/g)).toEqual([graceS]);
  expect(secondsIn("deploy/meshwork-console@.service", /TimeoutStopSec=(\d+)/g)).toEqual([graceS]);
  const pods = secondsIn("deploy/kubernetes.yaml", /terminationGracePeriodSeconds: (\d+)/g);
  for (const seconds of [KUBERNETES_DEFAULT_S, ...pods]) expect(seconds).toBeGreaterThanOrEqual(graceS);
  expect(secondsIn("docs/how-to/deploy.md", /--stop-timeout (\d+)/g)).toEqual([graceS]);
  expect(secondsIn("docs/how-to/write-a-node.md", /waits up to (\d+) s/g)).toEqual([graceS]);
});
