/** The table of messages, newest first. The selected message shows its details below its row. */
import type { MessageView, SpanView } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { Fragment } from "react";
import { bytesText, clockText, durationText, UNKNOWN } from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { FailureNote } from "../parts/section.js";
import { AgeCell, NodeName, Pair } from "../parts/texts.js";
import type { Received } from "../state/live-state.js";
import { routeHash } from "../state/route.js";
import { num, Table } from "../tables/table.js";
import { isCrossing } from "./message-filter.js";

const HEADS = [
  { text: <span className="unseen">Details</span> },
  num("Age"),
  { text: "Sent at", about: "By the sender's clock" },
  "From",
  "To",
  "Operation",
  num("Size"),
  "Outcome",
  num("Duration"),
  "Trace",
];

export function MessageTable({ rows, open }: { rows: readonly Received<MessageView>[]; open: string | null }) {
  return (
    <Table heads={HEADS} className="messages-table" saved={() => rows}>
      {rows.map(({ value, receivedAtMs }) => (
        <Fragment key={value.key}>
          <tr data-testid="message-row" className={value.key === open ? "chosen" : undefined}>
            <td>
              <a
                className="opener"
                href={routeHash("messages", value.key === open ? null : value.key)}
                aria-label={`${value.key === open ? "Hide" : "Show"} details of ${value.operation ?? "message"}`}
                aria-expanded={value.key === open}
                data-testid="message-open"
              >
                {value.key === open ? "▾" : "▸"}
              </a>
            </td>
            <AgeCell ageMs={value.ageMs} receivedAtMs={receivedAtMs} />
            <td className="mono">{clockText(value.atMs)}</td>
            <td>{value.from === null ? UNKNOWN : <NodeName name={value.from} />}</td>
            <td>
              {value.to === null ? UNKNOWN : <NodeName name={value.to} />}
              {isCrossing(value) && <span className="badge crossing">other mesh</span>}
            </td>
            <td>{value.operation ?? UNKNOWN}</td>
            <td className="num">{bytesText(value.bytes)}</td>
            <td className={value.outcome === "ok" || value.outcome === null ? "" : "bad"}>
              {value.outcome ?? UNKNOWN}
            </td>
            <td className="num">{durationText(value.durationMs)}</td>
            <td>
              <a
                className="mono"
                href={routeHash("traces", value.traceId)}
                title={value.paired ? "The spans of both nodes have arrived" : "Only one node's span has arrived"}
              >
                {value.traceId.slice(0, 8)}
                {value.paired ? "" : " ½"}
              </a>
            </td>
          </tr>
          {value.key === open && (
            <tr className="detail-row">
              <td colSpan={HEADS.length}>
                <MessageDetail message={value} />
              </td>
            </tr>
          )}
        </Fragment>
      ))}
    </Table>
  );
}

/** The two spans of a message side by side, with all their attributes: the sender's and the receiver's. */
function MessageDetail({ message }: { readonly message: MessageView }) {
  const target = targetOf("GET /api/traces/{id}", { path: { id: message.traceId } });
  const { data, failure } = useApi(target, message.paired);
  if (failure !== null) return <FailureNote failure={failure} what="Could not load the spans" />;
  if (data === null) return <p className="muted">Loading the spans…</p>;
  const { sent, received } = halvesOf(message, data.spans);
  const transit = transitOf(sent, received);
  return (
    <div className="message-detail" data-testid="message-detail">
      <Half title="Sender" span={sent} missing="The sender's span has not arrived, or is no longer stored." />
      <Half
        title="Receiver"
        span={received}
        missing="The receiver's span has not arrived yet, or the receiver did not respond."
      />
      {transit !== null && (
        <p className="muted">
          {durationText(transit)} of the duration passed outside the receiver's handler: on the network and in the
          queues of both nodes.
        </p>
      )}
    </div>
  );
}

function Half({ title, span, missing }: { title: string; span: SpanView | null; missing: string }) {
  return (
    <div className="message-half">
      <h3>{title}</h3>
      {span === null ? (
        <p className="muted">{missing}</p>
      ) : (
        <dl className="pairs">
          <Pair label="node" value={span.node ?? UNKNOWN} />
          <Pair label="duration" value={durationText(span.durationMs)} />
          {span.status !== "unset" && <Pair label="status" value={`${span.status} ${span.statusMessage}`.trim()} />}
          {Object.entries(span.attributes)
            .sort(([a], [b]) => a.localeCompare(b))
            .map(([key, value]) => (
              <Pair key={key} label={key} value={Array.isArray(value) ? value.join(", ") : String(value)} />
            ))}
        </dl>
      )}
    </div>
  );
}

/**
 * Finds the two spans of a message in its trace. The sender records a client span, and the receiver records a server
 * span as its child. `key` identifies the message, and normally contains the client span's id. If the server span has
 * no parent, `key` contains the server span's id.
 */
export function halvesOf({ key }: MessageView, spans: readonly SpanView[]) {
  const spanId = key.slice(key.indexOf("-") + 1);
  const named = spans.find((span) => span.spanId === spanId) ?? null;
  if (named !== null && isReceived(named)) return { sent: null, received: named };
  const received = spans.find((span) => isReceived(span) && span.parentSpanId === spanId) ?? null;
  return { sent: named, received };
}

/**
 * Whether the span is the receiver's. For one-way messages and topic messages, its kind is `consumer` instead of
 * `server`.
 */
const isReceived = ({ kind }: SpanView) => kind === "server" || kind === "consumer";

/**
 * Returns how much of a request's duration was spent outside the receiver's handler. Clock skew does not matter,
 * because the sender and the receiver each measure a duration on their own clock. Returns null for a one-way message,
 * whose sender does not wait for the handler.
 */
export function transitOf(sent: SpanView | null, received: SpanView | null): number | null {
  if (sent === null || received === null || sent.kind === "producer") return null;
  const transit = sent.durationMs - received.durationMs;
  return transit >= 0 ? transit : null;
}
