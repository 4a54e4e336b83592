/**
 * Boots a node in five steps. Each step is timed by a span below the root span `mesh.node.ready`. If a step is still
 * running after 5 s, its span is ended as `stalled` and exported together with the root span. The trace thus shows how
 * far a hanging boot has come.
 */

import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { MeshError } from "@meshwork/base";
import { openBucket, watchedBucket } from "@meshwork/buckets";
import { COPY_SUFFIX } from "@meshwork/log";
import { type Hello, nodeName, PROTOCOL_VERSION } from "@meshwork/protocol";
import { ATTR, BootTrace, createTelemetry, SPAN } from "@meshwork/telemetry";
import {
  ALPN_GOSSIP,
  ALPN_LEAF,
  ALPN_MESHWORK,
  answersAt,
  askAsGuest,
  bindIrohEndpoint,
  type Cable,
  CloseCode,
  type LinkEndpoint,
  systemClock,
  Transport,
} from "@meshwork/transport";
import { followAuthorities } from "../admission/follow-authorities.js";
import { MeshAdmissions } from "../admission/mesh-admissions.js";
import type { AskIssuer } from "../admission/redeem-client.js";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { VERSION } from "../api/version.js";
import { Speaker } from "../backbone/speaker.js";
import { warnOfUnknownVariables } from "../config/known-variables.js";
import { checkLeafOptions } from "../config/leaf-options.js";
import { createHash, swarmsOfMeshes } from "../config/meshes.js";
import { usesRelays } from "../config/network-options.js";
import { resolveOptions } from "../config/options.js";
import type { Environment } from "../config/variables.js";
import { NodeDiscovery } from "../discovery/node-discovery.js";
import { createMeshClock, hostClockOf } from "../events/clock.js";
import { awaitHandover } from "../identity/handover.js";
import { type Identity, loadIdentity } from "../identity/identity.js";
import { isReadable } from "../identity/is-readable.js";
import { lastSockets, rememberSockets } from "../identity/last-sockets.js";
import type { StoredMesh } from "../identity/stored-membership.js";
import { Verifier } from "../identity/verifier.js";
import { directFirst } from "../leaves/leaf-dialer.js";
import { createShares } from "../limits/node-shares.js";
import { NodeProblems } from "../logging/node-problems.js";
import { PeerLiveness } from "../mesh/peer-liveness.js";
import { mayStrangerCall } from "../network/opened-port.js";
import { checkClosed } from "../network/own-relay.js";
import { reportCollector } from "../telemetry/collector-reports.js";
import { outsideTraces } from "../telemetry/outside-traces.js";
import { sinksOverMesh, TelemetrySpool } from "../telemetry/telemetry-spool.js";
import { NodeRuntime } from "./node-runtime.js";
import { enterWorkerThread, warnInWorkerThread } from "./worker-thread.js";

export type BootStepName =
  | "identity_loaded"
  | "endpoint_created"
  | "alpn_registered"
  | "gossip_started"
  | "accept_loop_started";

/**
 * Callbacks and overrides for a node's boot. Tests use them to pause a step, and the launcher uses them to show
 * progress.
 */
export interface BootHooks {
  readonly env?: Environment;
  /** Whether to warn about unknown `MESH_*` variables. Only one of a launcher's processes needs to warn. */
  readonly reportsVariables?: boolean;
  /** Called at the start of each boot step, inside the step's tracing span. */
  readonly onStep?: (step: BootStepName) => Promise<void> | void;
  /** Runs before the node creates a new identity. If the hook throws, no identity is created. */
  readonly onNewIdentity?: () => Promise<void>;
  /** Replaces the iroh endpoint, for a node on an in-process network. The endpoint must not accept any protocol yet. */
  readonly bindEndpoint?: (id: string) => LinkEndpoint;
  /** While this cable is pulled, the node reaches neither other nodes nor the collectors of its telemetry. */
  readonly cable?: Cable | undefined;
  /**
   * Returns, for each mesh, the mesh's authority and this node's pass. If this hook is set, tickets and stored passes
   * are not used. The hook is set by commands that join a mesh only briefly.
   */
  readonly follow?: (id: string) => ReadonlyMap<string, StoredMesh>;
  /** Receives the status lines of the node's parts, such as a sink's progress, while nobody reads the node's log. */
  readonly print?: ((text: string) => void) | undefined;
}

export async function bootNode(options: NodeOptions, hooks: BootHooks = {}): Promise<MeshNode> {
  // The fault is in `Buffer` (https://github.com/nodejs/node/issues/54521), so it affects every text that a node writes.
  if (process.versions.node === "22.7.0")
    throw new MeshError("MESH_E_NODEJS_VERSION", "Node.js 22.7.0 writes letters such as é as invalid UTF-8");
  const calledAtMs = performance.now();
  const env = hooks.env ?? process.env;
  if (hooks.reportsVariables) warnOfUnknownVariables(env);
  const resolved = resolveOptions(options, env);
  checkLeafOptions(resolved);
  const { isLeaf, archive } = resolved;
  let name = `${resolved.mesh}.${resolved.type}`;
  const processFromMs = resolved.sharedProcess ? Number.POSITIVE_INFINITY : calledAtMs;
  const time = createMeshClock();
  const problems = new NodeProblems(hostClockOf(time), { name: () => name, print: hooks.print }, processFromMs);
  // Open the archive's bucket only if this node keeps topics. A node that keeps none may have the same environment
  // variables as a keeper, but lack permission to read the file with the bucket's access key.
  const bucket = archive && resolved.keep.size > 0 ? watchedBucket(openBucket(archive, resolved.dataDir)) : undefined;
  let identify: (self?: { readonly id: string; readonly name: string }) => void = () => {};
  const identified = new Promise<Parameters<typeof identify>[0]>((resolve) => {
    identify = resolve;
  });
  const spool = new TelemetrySpool();
  // Keep this call in its own statement. webpack 5.114 drops it if it is inlined into the call below.
  const sinks = sinksOverMesh(resolved, spool);
  const { cable } = hooks;
  const telemetry = createTelemetry({
    serviceName: resolved.type,
    serviceVersion: VERSION,
    meshId: resolved.mesh,
    nodeName: identified.then((self) => self?.name),
    nodeId: identified.then((self) => self?.id),
    sinks: cable === undefined ? sinks : sinks.map((sink) => ({ ...sink, isCutOff: () => cable.isPulled })),
    sampleRatio: resolved.sampleRatio,
    samplesByParent: resolved.samplesByParent,
    resourceAttributes: { ...resolved.resourceAttributes, [ATTR.nodeType]: resolved.type },
    metricsIntervalMs: resolved.metricsIntervalMs,
    tracerProvider: resolved.tracerProvider,
    onExportReport: (report) => reportCollector(problems, report),
  });
  const boot = new BootTrace({
    telemetry,
    attributes: { [ATTR.meshId]: resolved.mesh, [ATTR.nodeType]: resolved.type },
  });
  const step = async (name: BootStepName) => hooks.onStep?.(name);
  const undo: (() => Promise<void> | void)[] = [() => problems.close()];
  try {
    const keyPath = resolved.secretKeyFile ?? join(resolved.dataDir, "identity.json");
    const minted = resolved.secretKeyFile === undefined && ![keyPath, keyPath + COPY_SUFFIX].some(isReadable);
    // Read the node's previous ports from `sockets.json` before locking the data directory. If the disk is too full for
    // a new lock file, `sockets.json` may be reused as the lock file.
    const sockets = lastSockets(resolved.dataDir);
    const identity: Identity = await boot.step(
      minted ? SPAN.bootIdentityMinted : SPAN.bootIdentityLoaded,
      { [ATTR.path]: keyPath },
      async () => {
        await step("identity_loaded");
        await awaitHandover(resolved.dataDir);
        if (minted) await hooks.onNewIdentity?.();
        return loadIdentity(resolved.dataDir, resolved.secretKeyFile, problems);
      },
    );
    undo.push(() => identity.release());
    const leaveWorkerThread = enterWorkerThread(identity);
    undo.push(leaveWorkerThread);
    name = nodeName(resolved.mesh, resolved.type, identity.id);
    identify({ id: identity.id, name });
    boot.setAttributes({ [ATTR.nodeId]: identity.id, [ATTR.nodeName]: name });

    const endpoint = await boot.step(SPAN.bootEndpointCreated, {}, async (span) => {
      await step("endpoint_created");
      const bind = resolved.bind === undefined ? {} : { bind: resolved.bind };
      const open = (lastSockets: readonly string[] = sockets) =>
        bindIrohEndpoint({
          secretKey: identity.secretKey,
          // Accept meshwork's protocols (ALPNs) from the start, because peers may dial before the boot is complete. If
          // a peer's dial were refused, the peer would conclude that this node runs plain iroh-gossip.
          alpns: [ALPN_MESHWORK, ALPN_LEAF],
          leafKeepAliveMs: isLeaf ? resolved.keepAliveMs : undefined,
          relays: usesRelays(resolved.bind, resolved.network),
          relayCertificates: resolved.network.relayCertificates,
          lastSockets,
          ...bind,
        });
      const created = hooks.bindEndpoint?.(identity.id) ?? (await (cable?.lay(open) ?? open()));
      if (hooks.bindEndpoint === undefined) rememberSockets(resolved.dataDir, created.boundAddresses());
      span.setAttributes({ [ATTR.bindAddress]: created.boundAddresses().join(",") });
      warnInWorkerThread(created.binding);
      if (created.binding !== undefined) span.setAttributes({ [ATTR.binding]: created.binding });
      return created;
    });
    undo.push(() => endpoint.close(CloseCode.shutdown, "boot failed"));

    await boot.step(SPAN.bootAlpnRegistered, { [ATTR.alpn]: `${ALPN_MESHWORK},${ALPN_GOSSIP}` }, async () => {
      await step("alpn_registered");
      endpoint.setAlpns([ALPN_MESHWORK, ALPN_LEAF, ALPN_GOSSIP]);
    });

    const { runtime, transport } = await boot.step(SPAN.bootGossipStarted, {}, async (span) => {
      await step("gossip_started");
      const hash = await createHash();
      const swarms = swarmsOfMeshes(resolved.mesh, resolved.observe, hash);
      span.setAttributes({ [ATTR.topic]: swarms.map(({ topic }) => topic).join(",") });
      const verifier = new Verifier();
      // Enable the relays that this node's tickets name. If the node's network blocks UDP, the node can reach a
      // ticket's issuer only through these relays.
      const ticketRelays = resolved.tickets.flatMap(({ seeds }) => seeds.flatMap(({ relay }) => relay ?? []));
      if (ticketRelays.length > 0 && !isLeaf) await endpoint.network?.setRelays([...new Set(ticketRelays)]);
      const ask: AskIssuer = (id, addresses, request, timeoutMs) =>
        askAsGuest(endpoint, systemClock, { id, addresses }, request, timeoutMs);
      const followed =
        hooks.follow?.(identity.id) ??
        (await followAuthorities(resolved, identity.id, swarms, isLeaf ? directFirst(ask) : ask, problems));
      const admissions = new MeshAdmissions({
        self: identity.id,
        type: resolved.type,
        isLeaf,
        swarms,
        followed,
        verify: verifier.verify,
      });
      checkClosed(resolved, admissions);
      const isClosed = () => admissions.modeOf(resolved.mesh) === "closed";
      if (isLeaf && admissions.passOf(resolved.mesh) === undefined)
        throw new MeshError(
          "MESH_E_LEAF",
          `it needs a pass for the closed mesh ${resolved.mesh}; start it with a ticket from mesh invite`,
        );
      const discovery = new NodeDiscovery({
        id: identity.id,
        problems,
        settings: resolved.network.discovery,
        certificates: resolved.network.relayCertificates,
        bind: resolved.bind,
        meshes: swarms.map(({ mesh }) => ({ mesh, root: followed.get(mesh)?.root })),
        isAllowed: () => resolved.network.allowOpen || isClosed(),
        sign: (message) => identity.sign(message),
        verify: verifier.verify,
      });
      const hello: Hello = {
        protocolVersion: PROTOCOL_VERSION,
        bootNonce: randomBytes(8).toString("hex"),
        mesh: resolved.mesh,
        topics: swarms.map(({ topic }) => topic),
        role: "member",
        name,
        credentials: admissions.credentials(),
      };
      endpoint.setAlpns(admissions.alpns());
      return outsideTraces(() => {
        const transport = new Transport({
          endpoint,
          hello,
          gate: admissions,
          shares: createShares(resolved.ramBudgetBytes, resolved.memoryLimitBytes),
          accepting: false,
          isLeaf,
          lookUp: (id, known) => discovery.lookUp(id, known),
          mayStrangerCall: (address) => mayStrangerCall(address, endpoint.binding, resolved, isClosed),
        });
        const runtime = new NodeRuntime({
          options: resolved,
          identity,
          name,
          problems,
          time,
          transport,
          liveness: new PeerLiveness(transport),
          telemetry,
          spool,
          swarms,
          hello,
          verifier,
          followed,
          admissions,
          discovery,
          bucket,
          hash,
          print: hooks.print,
          // If a host name resolves to the addresses of several nodes, `answersAt` checks whether the wanted node is at
          // a given address. Skip the check on an in-process network (`hooks.bindEndpoint`), where a name never
          // resolves to several nodes.
          answersAt: async (id, address) =>
            hooks.bindEndpoint !== undefined || (await answersAt(id, address, resolved.bind)),
        });
        undo.push(() => runtime.close("boot failed"));
        runtime.startGossip();
        return { runtime, transport };
      });
    });

    await boot.step(SPAN.bootAcceptLoopStarted, {}, async () => {
      await step("accept_loop_started");
      await outsideTraces(() => runtime.startNetwork());
      outsideTraces(() => transport.start());
    });
    boot.ready();
    void runtime.closed.then(leaveWorkerThread);
    const bootMs = resolved.sharedProcess ? performance.now() - calledAtMs : performance.now();
    outsideTraces(() => {
      runtime.ready({ bootMs, bootTraceId: boot.traceId });
      const { backbone } = resolved;
      if (backbone === undefined) return;
      const { bindEndpoint } = hooks;
      const start = (second: NodeOptions, of: Environment) =>
        bootNode(second, { env: of, ...(bindEndpoint && { bindEndpoint }) });
      runtime.attach(
        new Speaker({ home: runtime, problems, options: { ...resolved, backbone }, given: options, env, boot: start }),
      );
    });
    return runtime;
  } catch (error) {
    identify();
    boot.fail(error);
    for (const work of undo.reverse()) await work();
    spool.close();
    await telemetry.shutdown(2_000);
    throw error;
  }
}
