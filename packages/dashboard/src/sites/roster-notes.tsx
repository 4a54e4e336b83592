/** Tells the user when a mesh has no roster, or when the console's copy of it cannot be trusted. */
import type { RosterView } from "@meshwork/console/api-types";
import { capitalized } from "../format/texts.js";
import { Empty } from "../parts/section.js";
import { LinkedText } from "../parts/texts.js";
import { routeHash } from "../state/route.js";

/** Warns if the list of a mesh's sites is unknown, outdated or incomplete. */
export function RosterNote({ roster }: { readonly roster: RosterView }) {
  const { mesh, state, why, ageMs, isCurrent, isFull } = roster;
  if (state === "none") return null;
  if (state === "unknown")
    return (
      <p className="box notice roster-note" role="note" data-testid="roster-unknown">
        <strong>The state of the sites of {mesh} is unknown.</strong>
        <span>
          <LinkedText text={`${capitalized(why ?? "")}.`} /> {ageMs !== null && "The list shows the last answer. "}
          Start the node that keeps the roster, which is usually the office.
        </span>
      </p>
    );
  return (
    <>
      {isFull && <p className="box notice roster-note">The roster of {mesh} is full, and lists no new sites.</p>}
      {!isCurrent && (
        <p className="box notice roster-note">
          One keeper of the roster of {mesh} has not answered, so its latest changes may be missing.
        </p>
      )}
    </>
  );
}

export function MissingRosters({ rosters }: { readonly rosters: readonly RosterView[] }) {
  const meshes = rosters.filter(({ state }) => state === "none").map(({ mesh }) => mesh);
  if (meshes.length === 0) return null;
  return (
    <Empty title={`${meshes.join(", ")} ${meshes.length === 1 ? "has" : "have"} no roster`}>
      A roster lists every site, even one that is switched off, so the console can report missing sites. Start one node
      of the mesh with <code>mesh node --keep mesh.sites</code> to get one. The nodes that run now are on{" "}
      <a href={routeHash("topology")}>the map</a>.
    </Empty>
  );
}
