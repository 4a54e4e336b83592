/**
 * The checks that meshes.ts applies to whole meshes. They are pure functions of the nodes' reports, so unit tests can
 * feed them wrong reports and see them fail.
 */
import { components } from "@meshwork/simulator";
import type { Change } from "../cluster/agent-protocol.js";
import type { ClusterNode } from "../cluster/cluster-node.js";

export type ObservedNode = Pick<ClusterNode, "name" | "mesh" | "id" | "observes">;

/** The outcome of one request. `from` and `to` are the names of the two nodes. */
export interface Answer {
  readonly from: string;
  readonly to: string;
  /** The error's code. Undefined if the node answered. */
  readonly code?: string;
}

export function unanswered(answers: readonly Answer[]): string[] {
  if (answers.length === 0) return ["no request was sent"];
  return answers.flatMap(({ from, to, code }) => (code === undefined ? [] : [`${to} did not answer ${from}: ${code}`]));
}

/**
 * Checks that each node got an answer from at least one member of every type in its own mesh. The requests addressed
 * the members by name. Returns the problems.
 */
export function missingTypes(
  nodes: readonly ObservedNode[],
  types: readonly string[],
  answers: readonly Answer[],
): string[] {
  const problems = unanswered(answers);
  for (const { name, mesh } of nodes) {
    const reached = new Set(
      answers.filter(({ from, code }) => from === name && code === undefined).map(({ to }) => to),
    );
    for (const type of types) {
      if (![...reached].some((to) => to.startsWith(`${mesh}.${type}.`))) problems.push(`${name} reached no ${type}`);
    }
  }
  return problems;
}

export interface SwarmObservation {
  readonly name: string;
  readonly id: string;
  /** The node's own active view. */
  readonly neighbors: readonly string[];
  readonly gossipReceived: number;
}

/** Checks that the neighbour relations are mutual and connect all nodes, and that gossip has reached each node. */
export function swarmProblems(swarm: readonly SwarmObservation[], maxNeighbors: number): string[] {
  const problems: string[] = [];
  const byId = new Map(swarm.map((observation) => [observation.id, observation]));
  for (const { name, neighbors, gossipReceived, id } of swarm) {
    if (neighbors.length === 0) problems.push(`${name} has no neighbour`);
    if (neighbors.length > maxNeighbors)
      problems.push(`${name} has ${neighbors.length} neighbours, at most ${maxNeighbors}`);
    if (neighbors.includes(id)) problems.push(`${name} is its own neighbour`);
    for (const neighbor of neighbors)
      if (!byId.has(neighbor)) problems.push(`${name} has a link to an unknown node: ${neighbor}`);
    if (gossipReceived === 0) problems.push(`${name} received no gossip`);
  }
  const views = new Map(swarm.map(({ id, neighbors }) => [id, neighbors]));
  const [reached = 0] = components({ members: [...views.keys()], views });
  if (reached !== swarm.length || swarm.length < 2)
    problems.push(`the overlay connects ${reached} of ${swarm.length} nodes`);
  return problems;
}

/**
 * Checks that each node has listed only members of its own mesh and of the meshes that it observes. Also checks that
 * requests to another mesh failed if the caller had no contact there.
 */
export function isolationProblems(
  nodes: readonly ObservedNode[],
  listings: readonly { readonly observer: ObservedNode; readonly ids: readonly string[] }[],
  changes: readonly { readonly observer: ObservedNode; readonly change: Change }[],
  attempts: readonly Answer[],
): string[] {
  const meshOf = new Map(nodes.map(({ id, mesh }) => [id, mesh]));
  const mayKnow = (observer: ObservedNode, mesh: string | undefined) =>
    mesh === observer.mesh || (mesh !== undefined && observer.observes.includes(mesh));
  const problems: string[] = [];
  for (const { observer, ids } of listings) {
    for (const id of ids) {
      if (!mayKnow(observer, meshOf.get(id)))
        problems.push(`${observer.name} lists ${id.slice(0, 12)} of ${meshOf.get(id)}`);
    }
  }
  for (const { observer, change } of changes) {
    if (!mayKnow(observer, change.mesh))
      problems.push(`${observer.name} heard of ${change.id.slice(0, 12)} of ${change.mesh}`);
  }
  if (listings.length === 0 || changes.length === 0) problems.push("no directory was checked");
  if (attempts.length === 0) problems.push("no request across meshes was tried");
  for (const { from, to, code } of attempts) {
    if (code !== "MESH_E_UNKNOWN_MESH") problems.push(`${from} asked for ${to} and got ${code ?? "an answer"}`);
  }
  return problems;
}
