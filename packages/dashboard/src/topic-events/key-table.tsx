/** The newest value of each key of a topic. */
import { targetOf } from "@meshwork/console/client";
import { useState } from "react";
import { countText } from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { TextInput } from "../parts/fields.js";
import { Empty, FailureNote } from "../parts/section.js";
import { Table } from "../tables/table.js";

/** `version`: loads again when it changes. */
export function KeyTable({ mesh, topic, version }: { mesh: string; topic: string; version: number }) {
  const [contains, setContains] = useState("");
  const query = { mesh, topic, ...(contains !== "" && { contains }) };
  const { data, receivedAtMs, failure } = useApi(targetOf("GET /api/topics/table", { query }), version);
  return (
    <>
      <div className="row controls">
        <TextInput
          label="with"
          value={contains}
          placeholder="key or value"
          maxLength={200}
          onText={setContains}
          data-testid="topic-table-contains"
        />
        <span className="muted" role="status">
          {data !== null && `${countText(data.rows.length)} of ${countText(data.keys)} keys`}
        </span>
      </div>
      <FailureNote failure={failure} what="Could not read the table" />
      {data?.isCurrent === false && (
        <p className="muted">These values may be old, because the console has not caught up with a keeper.</p>
      )}
      {data?.hasMissedEvents === true && (
        <p className="muted">
          Keys may be missing or old, because a keeper's limit has deleted events. Keep the topic with{" "}
          <code>compact</code> instead.
        </p>
      )}
      {data === null && failure === null && <Empty title="Reading…" />}
      {data?.rows.length === 0 && <Empty title={data.keys === 0 ? "No key has a value" : "No such keys"} />}
      {data !== null && data.rows.length > 0 && (
        <Table
          heads={["Key", "Value"]}
          className="stacked"
          testId="topic-table"
          saved={() => data.rows.map((value) => ({ value, receivedAtMs }))}
        >
          {data.rows.map(({ key, text }) => (
            <tr key={key}>
              <td className="wrap mono">{key}</td>
              <td className="wrap mono" data-label="value">
                {text}
              </td>
            </tr>
          ))}
        </Table>
      )}
    </>
  );
}
