/** The search above a list: a text field, further filters, and a button that clears them. */

import type { NodeView } from "@meshwork/console/api-types";
import type { ReactNode } from "react";
import { byType } from "../format/texts.js";
import { setParams, useParams, useSearchParam } from "../hooks/use-query.js";
import { matchesFilter } from "../model/node-filter.js";
import { Button, type Option, Select, TextInput } from "../parts/fields.js";
import { useLabels } from "../parts/site-labels.js";
import { isFiltering, NODE_FILTER, valuesIn } from "../state/query.js";

export interface SearchBarProps {
  /** What the list contains, for screen readers. */
  readonly of: string;
  /** The URL parameters that the search bar sets. The first parameter holds the search text. */
  readonly keys: readonly [string, ...string[]];
  readonly placeholder: string;
  /** Tells screen readers which fields the search covers. */
  readonly about: string;
  readonly suggestions?: readonly string[] | undefined;
  readonly onEnter?: () => void;
  /** The prefix of the test ids. */
  readonly testId: string;
  readonly children: ReactNode;
}

export function SearchBar(props: SearchBarProps) {
  const { of, keys, placeholder, about, suggestions, onEnter, testId, children } = props;
  const values = useParams(keys);
  return (
    // biome-ignore lint/a11y/useSemanticElements: <search> is not known to all browsers that the page supports
    <form
      className="row filter-bar"
      role="search"
      aria-label={of}
      onSubmit={(event) => {
        event.preventDefault();
        onEnter?.();
      }}
    >
      <TextInput
        type="search"
        data-search
        value={values[keys[0]]}
        placeholder={placeholder}
        suggestions={suggestions}
        onText={(text) => setParams({ [keys[0]]: text })}
        aria-label={about}
        spellCheck={false}
        data-testid={`${testId}-text`}
      />
      {children}
      {isFiltering(values) && (
        <Button className="quiet" onClick={() => setParams(valuesIn("", keys))} data-testid={`${testId}-clear`}>
          Clear
        </Button>
      )}
    </form>
  );
}

interface FilterSelectProps {
  /** The URL parameter that holds the selected value. */
  readonly param: string;
  readonly by?: string;
  /** The label of the option that turns the filter off. */
  readonly any?: string;
  readonly options: readonly Option[];
  readonly testId: string;
}

export function FilterSelect({ param, by = param, any = `any ${by}`, options, testId }: FilterSelectProps) {
  const [value, setValue] = useSearchParam(param);
  return (
    <Select
      value={value}
      options={[["", any], ...options]}
      onChoose={setValue}
      aria-label={`Filter by ${by}`}
      data-testid={testId}
      data-on={value !== "" || undefined}
    />
  );
}

const STATES = ["live", "alive", "suspected", "doubted", "dead", "left", "expired", "starting", "exited"];

interface FilterBarProps {
  readonly nodes: readonly NodeView[];
  /** Called with the first matching node when the user presses Enter. */
  readonly onEnter?: (name: string) => void;
}

/** The filter for nodes, above the map and the table of nodes. */
export function FilterBar({ nodes, onEnter }: FilterBarProps) {
  const filter = useParams(NODE_FILTER);
  const on = isFiltering(filter);
  const labels = useLabels();
  const matching = on ? nodes.filter((node) => matchesFilter(filter, node, labels)) : nodes;
  const meshes = [...new Set(nodes.map(({ mesh }) => mesh))].sort();
  const types = [...new Set(nodes.map(({ type }) => type))].sort(byType);
  const first = matching[0]?.name;
  return (
    <SearchBar
      of="Nodes"
      keys={NODE_FILTER}
      placeholder="Find a node  ( / )"
      about="Find nodes by name, type, id or address"
      onEnter={() => first != null && onEnter?.(first)}
      testId="filter"
    >
      <FilterSelect param="mesh" options={meshes} testId="filter-mesh" />
      <FilterSelect param="type" options={types} testId="filter-type" />
      <FilterSelect param="state" options={STATES} testId="filter-state" />
      {on && (
        <span className="muted" role="status" data-testid="filter-count">
          {matching.length} of {nodes.length}
        </span>
      )}
    </SearchBar>
  );
}
