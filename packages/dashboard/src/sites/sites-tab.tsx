/** The Sites tab. It shows the roster of each mesh, with the sites that are present and the sites that are missing. */
import type { RosterView, SiteView } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useEffect, useMemo, useState } from "react";
import { capitalized, countText } from "../format/texts.js";
import { useApi, useThrottled } from "../hooks/use-api.js";
import { useNow } from "../hooks/use-live.js";
import { setParams, useParams } from "../hooks/use-query.js";
import { Button, TextInput } from "../parts/fields.js";
import { Empty, FailureNote, Section } from "../parts/section.js";
import { AsOf, LinkedText } from "../parts/texts.js";
import type { TabProps } from "../state/live-state.js";
import { SITE_FILTER } from "../state/query.js";
import { routeHash } from "../state/route.js";
import { SiteDialog } from "./site-dialog.js";
import { matchingSites, SITE_GROUPS } from "./site-filter.js";
import { SiteTable } from "./site-table.js";

/**
 * The list of sites is reloaded at this interval to update each site's number of unsent events. Changes of the roster
 * itself need no polling, because the console pushes a notice of them to the dashboard.
 */
const RELOAD_MS = 10_000;
const MIN_RELOAD_MS = 1_000;

export function SitesTab({ data, item }: TabProps) {
  const { sites: totals, readOnly } = data.cluster.value;
  const version = useThrottled(`${totals?.revision} ${Math.floor(useNow() / RELOAD_MS)}`, MIN_RELOAD_MS);
  const { data: list, receivedAtMs, failure, refresh } = useApi(targetOf("GET /api/sites"), version);
  const filter = useParams(SITE_FILTER);
  // A hyperlink to a leaf has the form `#/sites/<name>`. Move that name into the search field, where the user can
  // change it.
  useEffect(() => {
    if (item === null) return;
    setParams({ site: item, show: "" });
    window.location.replace(routeHash("sites"));
  }, [item]);
  const [edited, setEdited] = useState<SiteView | null>(null);
  const shown = useMemo(() => matchingSites(list?.sites ?? [], filter), [list, filter]);
  const rosters = list?.rosters ?? [];
  const ageMs = Math.max(0, ...rosters.map((roster) => roster.ageMs ?? 0));
  const hasAnswer = rosters.some((roster) => roster.ageMs !== null);
  return (
    <Section title="Sites" aside={<AsOf receivedAtMs={hasAnswer ? receivedAtMs : null} ageMs={ageMs} />}>
      <FailureNote failure={failure} what="Loading the sites failed" />
      {list === null && failure === null && <p className="muted">Loading…</p>}
      {rosters.map((roster) => (
        <RosterNote key={roster.mesh} roster={roster} />
      ))}
      {list !== null && list.sites.length > 0 && (
        <>
          <div className="row controls site-controls">
            <TextInput
              type="search"
              aria-label="Search the sites"
              placeholder="Label, name, type or version"
              value={filter.site}
              onText={(site) => setParams({ site })}
              data-testid="site-search"
            />
            <GroupButtons sites={list.sites} chosen={filter.show} isKnown={totals?.missing !== null} />
          </div>
          {shown.length === 0 ? (
            <Empty title="No site matches" />
          ) : (
            <SiteTable
              key={`${filter.show} ${filter.site}`}
              sites={shown}
              receivedAtMs={receivedAtMs}
              nodes={data.nodes}
              onEdit={readOnly ? null : setEdited}
            />
          )}
        </>
      )}
      <MissingRosters rosters={rosters} />
      {edited !== null && <SiteDialog site={edited} onChanged={refresh} onClose={() => setEdited(null)} />}
    </Section>
  );
}

interface GroupButtonsProps {
  readonly sites: readonly SiteView[];
  readonly chosen: string;
  /** False while the roster of any mesh is unavailable. The number of missing sites is not shown then. */
  readonly isKnown: boolean;
}

function GroupButtons({ sites, chosen, isKnown }: GroupButtonsProps) {
  return SITE_GROUPS.map(({ show, text, includes }) => {
    const count = show === "missing" && !isKnown ? null : sites.filter(includes).length;
    if (!count && show !== "" && show !== chosen) return null;
    return (
      <Button key={show} aria-pressed={show === chosen} onClick={() => setParams({ show })}>
        {text} <strong className={show === "silent" ? "bad" : undefined}>{countText(count)}</strong>
      </Button>
    );
  });
}

/** Warns if the list of a mesh's sites is unknown, outdated or incomplete. */
function RosterNote({ roster }: { readonly roster: RosterView }) {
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

function MissingRosters({ rosters }: { readonly rosters: readonly RosterView[] }) {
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
