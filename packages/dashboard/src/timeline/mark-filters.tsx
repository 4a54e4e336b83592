/** The controls that filter the timeline by category of event, by mesh, and by part of a node's name. */
import type { HistoryMark } from "@meshwork/console/api-types";
import { type ReactNode, useMemo } from "react";
import { groupsOf } from "../format/groups.js";
import { countText } from "../format/texts.js";
import { setParams, useParams } from "../hooks/use-query.js";
import { Select } from "../parts/fields.js";
import { HIDDEN_BY_DEFAULT, LANES, type LaneName, laneOf, laneStyle, type MarkFilter } from "./mark-bins.js";

export interface MarkFiltersProps {
  readonly filter: MarkFilter;
  readonly meshes: readonly string[];
  readonly marks: readonly HistoryMark[];
  readonly onChange: (filter: MarkFilter) => void;
  /** Extra controls, which are shown after the filters in the same row. */
  readonly children?: ReactNode;
}

export function MarkFilters({ filter, meshes, marks, onChange, children }: MarkFiltersProps) {
  const inLanes = groupsOf(marks, laneOf);
  const toggle = (lane: LaneName) => {
    const lanes = new Set(filter.lanes);
    if (!lanes.delete(lane)) lanes.add(lane);
    onChange({ ...filter, lanes });
  };
  return (
    <div className="row controls">
      <fieldset className="row lane-chips">
        <legend className="unseen">Kinds of events</legend>
        {LANES.map((lane) => (
          <label key={lane} className="chip" style={laneStyle(lane)} data-on={filter.lanes.has(lane) || undefined}>
            <input
              type="checkbox"
              checked={filter.lanes.has(lane)}
              onChange={() => toggle(lane)}
              data-testid={`lane-filter-${lane}`}
            />{" "}
            {lane} <small>{countText(inLanes.get(lane)?.length ?? 0)}</small>
          </label>
        ))}
      </fieldset>
      <Select
        label="mesh"
        value={filter.mesh ?? ""}
        options={[["", "all"], ...meshes]}
        onChoose={(mesh) => onChange({ ...filter, mesh: mesh === "" ? null : mesh })}
      />
      <label>
        node{" "}
        <input
          value={filter.node}
          placeholder="part of a name"
          onChange={(event) => onChange({ ...filter, node: event.target.value.trim() })}
        />
      </label>
      {children}
    </div>
  );
}

const KEYS = ["lanes", "markmesh", "marknode"] as const;

/**
 * Returns the timeline's filter, which is stored in the page's URL, and a function that sets it. The map below the
 * timeline has a separate filter.
 */
export function useMarkFilter(): readonly [MarkFilter, (filter: MarkFilter) => void] {
  const { lanes, markmesh: mesh, marknode: node } = useParams(KEYS);
  const filter = useMemo(
    () => ({ lanes: parseLanes(lanes), mesh: mesh === "" ? null : mesh, node }),
    [lanes, mesh, node],
  );
  const set = (next: MarkFilter) =>
    setParams({ lanes: lanesText(next.lanes), markmesh: next.mesh ?? "", marknode: next.node });
  return [filter, set];
}

const AT_FIRST: ReadonlySet<LaneName> = new Set(LANES.filter((lane) => !HIDDEN_BY_DEFAULT.includes(lane)));
const NONE = "none";

/**
 * Parses which of the timeline's rows (lanes) the URL selects, as in `?lanes=joins-deaths`. An empty string means the
 * default lanes.
 */
export function parseLanes(text: string): ReadonlySet<LaneName> {
  if (text === "") return AT_FIRST;
  const named = text.split("-");
  return new Set(LANES.filter((lane) => named.includes(lane)));
}

export function lanesText(lanes: ReadonlySet<LaneName>): string {
  if (lanes.size === 0) return NONE;
  const text = (of: ReadonlySet<LaneName>) => LANES.filter((lane) => of.has(lane)).join("-");
  return text(lanes) === text(AT_FIRST) ? "" : text(lanes);
}
