/**
 * The Runtime tab. It shows each node's memory, open handles and event-loop delay, and the sizes of its internal
 * collections, such as maps and queues. It also shows whether these numbers grow.
 */

import { useEffect, useState } from "react";
import { countText } from "../format/texts.js";
import { useSession } from "../hooks/use-live.js";
import { Empty, Section } from "../parts/section.js";
import { Age, NodeName } from "../parts/texts.js";
import type { TabProps } from "../state/live-state.js";
import { routeHash } from "../state/route.js";
import { HANDLES, MEMORY, RUNTIME_STREAM, type RuntimeData, type RuntimeRow } from "../state/runtime-state.js";
import { StreamStore } from "../state/stream-store.js";
import { num, RowHead, Table, useSorted } from "../tables/table.js";
import { changeText, collections, type Growth, growing, sizeText, trendKindOf } from "./growth.js";
import { NodeRuntimeTable, Sparkline } from "./node-runtime-table.js";

export function RuntimeTab({ data, item }: TabProps) {
  const runtime = useRuntime();
  if (runtime === null) return <Empty title="Loading the runtime metrics…" />;
  const rows = [...runtime.rows.values()].filter(({ view }) => view.live);
  const growths = growing(rows);
  const leaks = growths.filter(({ trendKind }) => trendKind === "leak").length;
  const chosen = rows.find(({ view }) => view.name === item);
  const since = (
    <>
      observed for <Age ageMs={0} receivedAtMs={runtime.sinceMs} />
    </>
  );
  return (
    <>
      <Section title={`Runtime (${rows.length} nodes)`} aside={since}>
        <NodeRuntimeTable rows={rows} chosen={item} intervalMs={data.cluster.value.stats.intervalMs} />
      </Section>
      <Section
        title={
          leaks > 0
            ? `Growing collections (${leaks} possible ${leaks === 1 ? "leak" : "leaks"})`
            : "Growing collections"
        }
        aside="leaks are detected after a minute"
      >
        <GrowthTable growths={growths} />
      </Section>
      {chosen === undefined ? (
        <Section title="Collections of all nodes" aside="click a node above to see only its collections">
          <AllCollections rows={rows} />
        </Section>
      ) : (
        <Section title={`Collections of ${item}`} aside={<a href={routeHash("runtime")}>all nodes</a>}>
          <NodeCollections row={chosen} />
        </Section>
      )}
    </>
  );
}

/** Subscribes to the stream of runtime metrics while the component is mounted, and returns the latest data. */
function useRuntime(): RuntimeData | null {
  const { stream } = useSession();
  const [data, setData] = useState<RuntimeData | null>(null);
  useEffect(() => {
    const store = new StreamStore(RUNTIME_STREAM, stream);
    const stop = store.subscribe(() => setData(store.view().data));
    store.start();
    return () => {
      stop();
      store.close();
    };
  }, [stream]);
  return data;
}

const SHOWN = 30;
const HEADS = ["Node", "Collection", num("Initially"), num("Now"), num("Change"), "Trend", "Assessment"];

/**
 * Lists the nodes' internal collections, such as maps and queues, that have grown since the tab was opened. Suspected
 * leaks come first.
 */
function GrowthTable({ growths }: { readonly growths: readonly Growth[] }) {
  if (growths.length === 0) return <Empty title="No growth since you opened this tab" />;
  return (
    <Table heads={HEADS} scrolls="Growing collections">
      {growths.slice(0, SHOWN).map(({ row, collection, trend, trendKind }) => (
        <tr key={`${row.view.key} ${collection}`} className={trendKind === "leak" ? "is-leak" : undefined}>
          <th scope="row">
            <NodeName name={row.view.name ?? row.view.key} />
          </th>
          <td className="mono">{collection}</td>
          <td className="num">{sizeText(collection, trend.first.value)}</td>
          <td className="num">{sizeText(collection, trend.value)}</td>
          <td className="num">{changeText(collection, trend.change)}</td>
          <td>
            <Sparkline trend={trend} trendKind={trendKind} />
          </td>
          <td>{trendKind === "leak" && <span className="badge tone-bad">possible leak</span>}</td>
        </tr>
      ))}
    </Table>
  );
}

const NAME = { by: "name", text: "Collection" };
const CHANGE = { by: "change", ...num("Change", "Since you opened this tab") };
const NODE_HEADS = [NAME, { by: "size", ...num("Size") }, CHANGE, "Trend"];

/** Shows the sizes and trends of one node's internal collections, such as maps and queues. */
function NodeCollections({ row }: { readonly row: RuntimeRow }) {
  const own = [...row.trends].filter(([name]) => name !== MEMORY && name !== HANDLES);
  const { filled, empty } = parted(own, ([, trend]) => trend.value !== 0 || trend.change !== 0);
  const valuesOf = ([name, { value, change }]: (typeof own)[number]) => ({ name, size: value, change });
  const [shown, order] = useSorted(filled, valuesOf, { by: "size", descending: true });
  return (
    <>
      <Table heads={NODE_HEADS} order={order} testId="runtime-collections">
        {shown.map(([name, trend]) => (
          <tr key={name} className={trendKindOf(name, trend) === "leak" ? "is-leak" : undefined}>
            <RowHead>{name}</RowHead>
            <td className="num">{sizeText(name, trend.value)}</td>
            <td className="num">{changeText(name, trend.change)}</td>
            <td>
              <Sparkline trend={trend} trendKind={trendKindOf(name, trend)} />
            </td>
          </tr>
        ))}
      </Table>
      <EmptyOnes names={empty.map(([name]) => name)} />
    </>
  );
}

const SUM_HEADS = [
  NAME,
  { by: "nodes", ...num("Nodes") },
  { by: "total", ...num("Total") },
  CHANGE,
  { by: "most", ...num("Largest") },
  "Largest on",
];

function AllCollections({ rows }: { readonly rows: readonly RuntimeRow[] }) {
  const { filled, empty } = parted(collections(rows), ({ total, change }) => total !== 0 || change !== 0);
  const [shown, order] = useSorted(
    filled,
    ({ collection: name, nodes, total, change, most }) => ({ name, nodes, total, change, most }),
    { by: "total", descending: true },
  );
  return (
    <>
      <Table heads={SUM_HEADS} order={order} testId="runtime-collections">
        {shown.map(({ collection, nodes, total, most, mostAt, change }) => (
          <tr key={collection}>
            <RowHead>{collection}</RowHead>
            <td className="num">{countText(nodes)}</td>
            <td className="num">{sizeText(collection, total)}</td>
            <td className="num">{changeText(collection, change)}</td>
            <td className="num">{sizeText(collection, most)}</td>
            <td>
              {most > 0 && mostAt.view.name !== null && (
                <a className="mono name" href={routeHash("runtime", mostAt.view.name)}>
                  {mostAt.view.name}
                </a>
              )}
            </td>
          </tr>
        ))}
      </Table>
      <EmptyOnes names={empty.map(({ collection }) => collection)} />
    </>
  );
}

function parted<T>(rows: readonly T[], isFilled: (row: T) => boolean): { readonly filled: T[]; readonly empty: T[] } {
  return { filled: rows.filter(isFilled), empty: rows.filter((row) => !isFilled(row)) };
}

/**
 * Lists the internal collections, such as maps and queues, that are empty. The user can then see that they are
 * monitored too.
 */
function EmptyOnes({ names }: { readonly names: readonly string[] }) {
  if (names.length === 0) return null;
  return (
    <p className="below muted">
      {countText(names.length)} empty collections: <span className="mono">{[...names].sort().join(", ")}</span>
    </p>
  );
}
