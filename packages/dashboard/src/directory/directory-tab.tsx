/**
 * The Directory tab. It shows any node's directory, and compares it with another node's. The console fetches the
 * directories from the nodes over the mesh.
 */
import type { DirectoryLine, DirectoryView } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { groupsOf } from "../format/groups.js";
import { byType, UNKNOWN } from "../format/texts.js";
import { type ApiResult, useApi, useThrottled } from "../hooks/use-api.js";
import { inOrder } from "../model/member-state.js";
import { Button, type Option, Select } from "../parts/fields.js";
import { Empty, FailureNote, Section } from "../parts/section.js";
import { Age, AgeCell, AsOf, NodeName, StateLine, TypeMark } from "../parts/texts.js";
import type { LiveData, TabProps } from "../state/live-state.js";
import { routeHash } from "../state/route.js";
import { num, Table } from "../tables/table.js";

export function DirectoryTab({ data, item }: TabProps) {
  const live = inOrder(data.nodes.values()).filter(({ value }) => value.live);
  const names = live.flatMap(({ value }) => (value.name === null ? [] : [value.name]));
  const own = data.cluster.value.console.name;
  const choice = directoryChoice(item, own);
  const result = useDirectory(data, choice.as);
  const other = useDirectory(data, choice.with === null ? undefined : choice.with === own ? null : choice.with);
  const view = result.data;
  const [asName, withName] = [choice.as ?? own, choice.with];
  const comparison =
    view === null || other.data === null || withName === null ? null : compareDirectories(view, other.data);
  const offline = view?.departed.filter(isOfflineSite) ?? [];
  const departed = view?.departed.filter((line) => !isOfflineSite(line)) ?? [];
  const optionOf = (name: string): Option => [name, name === own ? `${name} (this console)` : name];
  const go = (next: DirectoryChoice) => {
    window.location.hash = directoryHash(next);
  };
  return (
    <Section title="Directory" aside={<AsOf receivedAtMs={view === null ? null : result.receivedAtMs} />}>
      <div className="row controls">
        <Select
          label="directory of"
          value={asName}
          options={names.map(optionOf)}
          onChoose={(name) => go({ ...choice, as: name === own ? null : name })}
          data-testid="directory-as"
        />
        <Select
          label="compare with"
          value={withName ?? ""}
          options={[["", "no other node"], ...names.filter((name) => name !== asName).map(optionOf)]}
          onChoose={(name) => go({ ...choice, with: name === "" ? null : name })}
          data-testid="directory-with"
        />
        <Button
          onClick={() => {
            result.refresh();
            other.refresh();
          }}
        >
          Refresh
        </Button>
        {view !== null && (
          <span className="muted" data-testid="directory-summary">
            {view.entries.length} live ({meshCounts(view)}){offline.length > 0 && `, ${offline.length} offline`}
            {departed.length > 0 && `, ${departed.length} departed within 24 hours`}
            {view.asked ? ", loaded over the mesh" : ", this console's own"}
          </span>
        )}
      </div>
      {other.failure !== null && withName !== null && (
        <FailureNote failure={other.failure} what={`Could not load the directory of ${withName}`} />
      )}
      {comparison !== null && withName !== null && (
        <div className="directory-comparison">
          <DifferenceTable
            comparison={comparison}
            firstName={asName}
            secondName={withName}
            firstAtMs={result.receivedAtMs}
            secondAtMs={other.receivedAtMs}
          />
          <h3 className="table-title">All entries of {asName}</h3>
        </div>
      )}
      <FailureNote failure={result.failure} what={`Could not load the directory of ${asName}`} />
      {view === null && result.loading && <Empty title={`Loading the directory of ${asName}…`} />}
      {view !== null && view.entries.length + view.departed.length === 0 && (
        <Empty title="This directory is empty">
          The node has not joined its mesh yet, or has lost contact with it.
        </Empty>
      )}
      {view !== null && view.entries.length > 0 && (
        <DirectoryTable lines={byPlace(view.entries)} receivedAtMs={result.receivedAtMs} />
      )}
      {offline.length > 0 && (
        <>
          <h3 className="table-title">Offline sites, newest first</h3>
          <DirectoryTable lines={offline} receivedAtMs={result.receivedAtMs} departed />
        </>
      )}
      {departed.length > 0 && (
        <>
          <h3 className="table-title">Departed, newest first</h3>
          <DirectoryTable lines={departed} receivedAtMs={result.receivedAtMs} departed />
        </>
      )}
    </Section>
  );
}

const isOfflineSite = ({ siteState }: DirectoryLine): boolean => siteState === "offline" || siteState === "silent";

function byPlace(lines: readonly DirectoryLine[]): readonly DirectoryLine[] {
  return [...lines].sort(
    (a, b) => a.mesh.localeCompare(b.mesh) || byType(a.type, b.type) || a.name.localeCompare(b.name),
  );
}

function meshCounts({ entries }: DirectoryView): string {
  return [...groupsOf(entries, ({ mesh }) => mesh)]
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([mesh, { length }]) => `${mesh}: ${length}`)
    .join(", ");
}

/**
 * The shortest time between two reloads of a directory. Each reload sends a request to the node, and a change needs a
 * moment to reach that node by gossip anyway.
 */
const AGAIN_MS = 2_000;

/**
 * Loads the directory of the node `as`, and reloads it after membership events. If `as` is null, the console's own
 * directory is loaded. If it is undefined, nothing is loaded.
 */
function useDirectory(data: LiveData, as: string | null | undefined): ApiResult<DirectoryView> {
  const newest = data.events.find(({ value }) => value.kind.startsWith("node."))?.value.id ?? 0;
  const version = useThrottled(newest, AGAIN_MS);
  const query = as === null || as === undefined ? {} : { as };
  return useApi(as === undefined ? null : targetOf("GET /api/directory", { query }), version);
}

const OWN = "-";

interface DirectoryChoice {
  /** The node whose directory is shown. Null means the console's own node. */
  readonly as: string | null;
  /** The node to compare with, or null for no comparison. */
  readonly with: string | null;
}

/**
 * Parses which directories to compare from the route `#/directory/<name>/<name>`. The name `-` stands for the console's
 * own node.
 */
export function directoryChoice(item: string | null, own: string): DirectoryChoice {
  const [as = "", other = ""] = (item ?? "").split("/");
  const named = (part: string) => (part === "" || part === OWN || part === own ? null : part);
  return { as: named(as), with: other === "" ? null : other === OWN ? own : other };
}

export function directoryHash(choice: DirectoryChoice): string {
  const parts = [choice.as, choice.with];
  if (choice.with === null) return routeHash("directory", choice.as);
  return routeHash("directory", parts.map((part) => part ?? OWN).join("/"));
}

const AGE = num("Record age", "Time since this node received the record, by its own clock");
const HEADS = ["Name", "Mesh", "Type", "Address", "Node id", "State", AGE];

interface DirectoryTableProps {
  /** The directory's entries, in display order. */
  readonly lines: readonly DirectoryLine[];
  readonly receivedAtMs: number;
  readonly departed?: boolean;
}

function DirectoryTable({ lines, receivedAtMs, departed = false }: DirectoryTableProps) {
  return (
    <Table heads={HEADS} className="named" saved={() => lines.map((value) => ({ value, receivedAtMs }))}>
      {lines.map((line) => (
        <tr
          key={`${line.mesh} ${line.id}`}
          data-testid={`${departed ? "departed" : "directory"}-row-${line.name}`}
          className={`state-${line.state}`}
        >
          <th scope="row">
            <NodeName name={line.name} />
          </th>
          <td>{line.mesh}</td>
          <td>
            <TypeMark type={line.type} />
          </td>
          <td className="mono" title={line.addresses.join(", ")}>
            {line.location ?? UNKNOWN}
            {line.addresses.length > 1 && <span className="muted"> +{line.addresses.length - 1}</span>}
          </td>
          <td className="mono" title={line.id}>
            {line.idPrefix}…
          </td>
          <td>
            <StateLine {...line} receivedAtMs={receivedAtMs} by={line.accusedBy} />
          </td>
          <AgeCell ageMs={line.ageMs} receivedAtMs={receivedAtMs} />
        </tr>
      ))}
    </Table>
  );
}

interface DifferenceTableProps {
  readonly comparison: Comparison;
  readonly firstName: string;
  readonly secondName: string;
  /** When each directory was received. */
  readonly firstAtMs: number;
  readonly secondAtMs: number;
}

/** The differences between two nodes' directories, side by side. */
function DifferenceTable(props: DifferenceTableProps) {
  const { comparison, firstName, secondName, firstAtMs, secondAtMs } = props;
  const { differences, same, notCompared } = comparison;
  const left =
    notCompared.length > 0 &&
    `Not compared: ${notCompared.join(", ")}, because only one of the two nodes takes part there.`;
  return (
    <div data-testid="directory-difference">
      <p className="muted">
        {same} members have equal entries. {left}
      </p>
      {differences.length === 0 ? (
        <Empty title="No differences" />
      ) : (
        <Table heads={["Name", "Mesh", "Difference", firstName, secondName]}>
          {differences.map(({ key, name, mesh, about, first, second }) => (
            <tr key={key}>
              <th scope="row">
                <NodeName name={name} />
              </th>
              <td>{mesh}</td>
              <td className="warn">{about}</td>
              <td>
                <Entry line={first} receivedAtMs={firstAtMs} />
              </td>
              <td>
                <Entry line={second} receivedAtMs={secondAtMs} />
              </td>
            </tr>
          ))}
        </Table>
      )}
    </div>
  );
}

function Entry({ line, receivedAtMs }: { readonly line: DirectoryLine | null; readonly receivedAtMs: number }) {
  if (line === null) return <span className="muted">not listed</span>;
  return (
    <>
      <StateLine {...line} receivedAtMs={receivedAtMs} by={line.accusedBy} />{" "}
      <span className="mono">{line.location ?? UNKNOWN}</span>{" "}
      <span className="muted">
        record <Age ageMs={line.ageMs} receivedAtMs={receivedAtMs} /> old
      </span>
    </>
  );
}

type Disagreement = "only in the first" | "only in the second" | "state" | "addresses";

interface DirectoryDifference {
  readonly key: string;
  readonly name: string;
  readonly mesh: string;
  readonly first: DirectoryLine | null;
  readonly second: DirectoryLine | null;
  readonly about: Disagreement;
}

interface Comparison {
  readonly differences: readonly DirectoryDifference[];
  /** The number of members on which the two directories agree. */
  readonly same: number;
  /** Meshes that only one of the two directories contains. */
  readonly notCompared: readonly string[];
}

/**
 * Compares two nodes' directories, for the meshes that both nodes take part in. It is not a difference if one node
 * lists a member as departed and the other does not list it. The other node may have joined after the departure.
 */
export function compareDirectories(first: DirectoryView, second: DirectoryView): Comparison {
  const [ours, theirs] = [linesOf(first), linesOf(second)];
  const [ourMeshes, theirMeshes] = [meshesOf(first), meshesOf(second)];
  const both = (mesh: string) => ourMeshes.has(mesh) && theirMeshes.has(mesh);
  const differences: DirectoryDifference[] = [];
  let same = 0;
  for (const key of new Set([...ours.keys(), ...theirs.keys()])) {
    const [a, b] = [ours.get(key) ?? null, theirs.get(key) ?? null];
    const line = a ?? b;
    if (line === null || !both(line.mesh)) continue;
    const about = disagreement(a, b);
    if (about === undefined) same += 1;
    else differences.push({ key, name: line.name, mesh: line.mesh, first: a, second: b, about });
  }
  differences.sort((a, b) => a.mesh.localeCompare(b.mesh) || a.name.localeCompare(b.name));
  const notCompared = [...new Set([...ourMeshes, ...theirMeshes])].filter((mesh) => !both(mesh)).sort();
  return { differences, same, notCompared };
}

function linesOf({ entries, departed }: DirectoryView): Map<string, DirectoryLine> {
  // If a member is in both lists, it has come back, so its live entry overwrites its departed entry.
  return new Map([...departed, ...entries].map((line) => [`${line.mesh} ${line.id}`, line]));
}

function meshesOf({ entries }: DirectoryView): Set<string> {
  return new Set(entries.map(({ mesh }) => mesh));
}

function disagreement(a: DirectoryLine | null, b: DirectoryLine | null): Disagreement | undefined {
  if (a === null || b === null) {
    if (!isLive(a ?? b)) return undefined;
    return b === null ? "only in the first" : "only in the second";
  }
  if (a.state !== b.state) return isLive(a) || isLive(b) ? "state" : undefined;
  return isLive(a) && [...a.addresses].sort().join() !== [...b.addresses].sort().join() ? "addresses" : undefined;
}

function isLive(line: DirectoryLine | null): boolean {
  return line?.state === "alive" || line?.state === "suspected";
}
