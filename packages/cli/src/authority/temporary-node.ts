/**
 * Starts a node that lives only as long as one command. A command uses a temporary node if it needs the authority's
 * file, or if the user gives it a seed or ticket.
 *
 * By default, the node only observes the mesh. A closed mesh admits the node with a ticket, or with a pass that the
 * authority signs for it. A node that has the authority's file also presents the newest charter in its handshake. If a
 * member trusts the authority and has an older charter, the member applies the new charter before answering, and passes
 * it on.
 */
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MeshError } from "@meshwork/base";
import type { Authority, MeshNode, StoredMesh } from "@meshwork/node";
import { parseSeed, parseTicket, SITE_TAG } from "@meshwork/protocol";
import { stopSignals } from "@meshwork/telemetry/process";
import { bindFor } from "./local-nodes.js";
import { until } from "./until.js";

const REACH_MS = 10_000;

export interface Entry {
  readonly mesh: string;
  readonly seeds: readonly string[];
  readonly ticket?: string | undefined;
  readonly authority?: Authority | undefined;
  /** If set, the node joins an open mesh as a member of this type, so that other members see its subscriptions. */
  readonly memberType?: string | undefined;
  /**
   * If this field and `authority` are set, the node joins as a member of this type instead of as an observer. Only a
   * member can call linked meshes.
   */
  readonly guest?: { readonly type: string; readonly links: readonly Uint8Array[] };
  /** Seeds of the other meshes that the node calls. The keys are mesh names. */
  readonly contacts?: Readonly<Record<string, readonly string[]>>;
}

/**
 * Runs `work` on a temporary node once a member has answered. Throws MESH_E_UNREACHABLE if no member answers, or the
 * mesh's error if the mesh refuses the node.
 */
export async function asTemporaryNode<T>(entry: Entry, work: (node: MeshNode) => T | Promise<T>): Promise<T> {
  let refusal: MeshError | undefined;
  const onRefused = (error: MeshError) => {
    refusal ??= error;
  };
  const reach = async (node: MeshNode) => {
    const isReached = () => node.directory.entries({ mesh: entry.mesh }).some(({ id }) => id !== node.id);
    await until(() => isReached() || refusal !== undefined, REACH_MS);
    if (!isReached()) throw refusal ?? new MeshError("MESH_E_UNREACHABLE", `no member of ${entry.mesh} answers`);
    return work(node);
  };
  return withTemporaryNode(entry, reach, onRefused);
}

/** Like `asTemporaryNode`, but runs `work` without waiting until a member answers. */
export async function withTemporaryNode<T>(
  entry: Entry,
  work: (node: MeshNode) => T | Promise<T>,
  onRefused: (error: MeshError) => void = () => {},
): Promise<T> {
  const { mesh, seeds, ticket, authority, memberType, guest, contacts = {} } = entry;
  const own = mesh === "operator" ? "operators" : "operator";
  const isMember = memberType !== undefined && ticket === undefined && authority === undefined;
  const type = isMember ? memberType : guest?.type;
  const role = type !== undefined ? { mesh, type } : { mesh: own, type: "operator", observe: [mesh] };
  const called = Object.values(contacts).flat();
  const reached = [...[...seeds, ...called].map(parseSeed), ...(ticket === undefined ? [] : parseTicket(ticket).seeds)];
  const { path: dataDir, remove } = temporaryDirectory();
  const follow = (id: string) => followedBy(entry, own, id);
  try {
    // Import the node's code on demand, because it takes 0.1 s to load and most commands do not need it.
    const { bootNode } = await import("@meshwork/node");
    // Do not configure this node from the environment, whose variables may be meant for another node on this machine.
    const node = await bootNode(
      {
        ...role,
        ...bindFor(reached),
        ...(ticket === undefined ? {} : { ticket }),
        seeds,
        contacts,
        dataDir,
        tags: { [SITE_TAG.temporary]: "true" },
        sharedProcess: true,
        profiling: "off",
        onRefused,
      },
      { env: {}, ...(!isMember && ticket === undefined && { follow }) },
    );
    try {
      return await work(node);
    } finally {
      await node.close("done");
    }
  } finally {
    remove();
  }
}

/**
 * Returns the memberships that the temporary node starts with. Every node must belong to a mesh, so a node that only
 * observes gets a placeholder mesh. The parameter `own` is that mesh's name. The placeholder mesh has an authority, so
 * that no other node can join it.
 */
function followedBy({ mesh, authority, guest }: Entry, own: string, id: string): Map<string, StoredMesh> {
  if (authority === undefined) return new Map([[own, { root: randomBytes(32).toString("hex"), seeds: [] }]]);
  const { root, charter } = authority;
  if (guest !== undefined) {
    const pass = authority.issuePass(id, "member", [guest.type]);
    return new Map([[mesh, { root, pass, charter: charter.bytes, links: guest.links, seeds: [] }]]);
  }
  const rules = authority.revocations.pages.map(({ bytes }) => bytes);
  const pass = authority.issuePass(id, "observer", ["operator"], { isOperator: true });
  return new Map<string, StoredMesh>([
    [own, { root, seeds: [] }],
    [mesh, { root, pass, charter: charter.bytes, rules, seeds: [] }],
  ]);
}

/**
 * Creates the node's data directory. It holds a key and perhaps a pass, so it is deleted even if a signal ends the
 * command.
 */
function temporaryDirectory(): { readonly path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), "meshwork-operator-"));
  const signals = stopSignals();
  const remove = () => {
    for (const signal of signals) process.off(signal, onSignal);
    rmSync(path, { recursive: true, force: true });
  };
  const onSignal = (signal: NodeJS.Signals) => {
    // If the command has its own handler for this signal, do nothing. The command then shuts down normally, which also
    // removes the temporary data directory.
    if (process.listenerCount(signal) > 1) return;
    remove();
    process.kill(process.pid, signal);
  };
  // Run before the command's handler. That handler removes itself when it is called, and would then not be counted.
  for (const signal of signals) process.prependListener(signal, onSignal);
  return { path, remove };
}
