/**
 * The table of sites. At first it renders only one page of rows, so that it appears without delay even for thousands of
 * sites.
 */
import type { SiteView } from "@meshwork/console/api-types";
import { useState } from "react";
import { countText, minuteText, UNKNOWN } from "../format/texts.js";
import { Button } from "../parts/fields.js";
import { Age, NodeName } from "../parts/texts.js";
import type { LiveData } from "../state/live-state.js";
import { routeHash } from "../state/route.js";
import { num, Table } from "../tables/table.js";
import { silenceText } from "./silence-text.js";

const PAGE_ROWS = 100;
const HEADS = [
  "Site",
  "State",
  "Last contact",
  { text: "May be silent", about: "The console raises an alert when the site has been out of contact for longer" },
  "Version",
  num(
    "Unsent events",
    "Events at the site that no keeper has yet. Only a site that is present can tell. Leaves are not asked, to spare their data plans",
  ),
];

const STATES: Readonly<Record<SiteView["state"], readonly [tone: string, meaning: string]>> = {
  silent: ["tone-bad", "The site has been offline for longer than allowed"],
  unknown: ["tone-warn", "No keeper of the roster answers, or the keeper has just started"],
  away: ["", "The site has lost its power or its network, or its node has crashed"],
  stopped: ["", "The site has shut down cleanly"],
  invited: ["", "The site was admitted, and has not joined since"],
  present: ["tone-good", "The site is a member now"],
  retired: ["", "Somebody has retired or revoked the site"],
};

export interface SiteTableProps {
  readonly sites: readonly SiteView[];
  readonly receivedAtMs: number;
  readonly nodes: LiveData["nodes"];
  /** Called when the user wants to edit a site. Null if the page is read-only. */
  readonly onEdit: ((site: SiteView) => void) | null;
}

export function SiteTable({ sites, receivedAtMs, nodes, onEdit }: SiteTableProps) {
  const [rows, setRows] = useState(PAGE_ROWS);
  const onMap = new Set([...nodes.values()].map(({ value }) => value.name));
  const edit = { text: <span className="unseen">Actions</span> };
  return (
    <>
      <Table
        heads={onEdit === null ? HEADS : [...HEADS, edit]}
        className="stacked site-table"
        testId="site-table"
        saved={() => sites.map((value) => ({ value, receivedAtMs }))}
      >
        {sites.slice(0, rows).map((site) => (
          <SiteRow key={site.id} {...{ site, receivedAtMs, onEdit }} isOnMap={onMap.has(site.name)} />
        ))}
      </Table>
      {sites.length > rows && (
        <p className="row">
          <span className="muted">
            {countText(rows)} of {countText(sites.length)} sites are shown.
          </span>
          <Button onClick={() => setRows(rows + PAGE_ROWS)}>Show more</Button>
        </p>
      )}
    </>
  );
}

interface SiteRowProps extends Pick<SiteTableProps, "receivedAtMs" | "onEdit"> {
  readonly site: SiteView;
  readonly isOnMap: boolean;
}

function SiteRow({ site, receivedAtMs, isOnMap, onEdit }: SiteRowProps) {
  const { name, label, state, version, waiting, expectMs, lastContactMs, lastContactAgeMs } = site;
  const [tone, meaning] = STATES[state];
  return (
    <tr data-testid={`site-${name}`} data-state={state}>
      <th scope="row" className="site-name">
        {label !== null && <bdi className="site-label">{label}</bdi>}
        <span className={label === null ? "mono" : "mono muted small"}>
          {isOnMap ? (
            <a className="name" href={routeHash("topology", name)} title="Show on the map">
              {name}
            </a>
          ) : (
            name
          )}
        </span>
      </th>
      <td>
        <span className={`badge ${tone}`} title={meaning}>
          {state === "away" || state === "stopped" ? "offline" : state}
        </span>
        {site.isLeaf && (
          <span className="muted small" data-testid="site-leaf">
            {site.home === undefined ? " leaf" : " leaf at "}
            {site.home !== undefined && <NodeName name={site.home} brief />}
            {site.isDiskLow && (site.isDiskReadOnly ? ", disk read-only" : ", disk nearly full")}
          </span>
        )}
      </td>
      <td data-label="last contact" data-testid="site-contact">
        {state === "present" ? (
          "now"
        ) : (
          <>
            <Age ageMs={lastContactAgeMs} receivedAtMs={receivedAtMs} brief /> ago{" "}
            <time className="muted">{minuteText(lastContactMs)}</time>
          </>
        )}
      </td>
      <td data-label="may be silent">{state === "retired" ? UNKNOWN : silenceText(expectMs)}</td>
      <td data-label="version">{version ?? UNKNOWN}</td>
      <td className={waiting ? "num warn" : "num"} data-label="unsent events" data-testid="site-waiting">
        {waiting === null ? <span className="muted">{site.isLeaf ? "not asked" : "unknown"}</span> : countText(waiting)}
      </td>
      {onEdit !== null && (
        <td className="site-edit">
          <Button aria-label={`Edit ${label ?? name}`} onClick={() => onEdit(site)}>
            Edit…
          </Button>
        </td>
      )}
    </tr>
  );
}
