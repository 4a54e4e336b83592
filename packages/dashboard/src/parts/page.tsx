/** Components shared by the pages about stored events: a heading, a row of key numbers, and a status label. */
import type { ReactNode } from "react";
import "../styles/pages.css";

interface PageHeadProps {
  readonly title: string;
  /** The breadcrumb link to the list to which this page belongs. */
  readonly parent?: readonly [text: string, href: string];
  readonly about?: ReactNode;
  readonly children?: ReactNode;
}

/** The heading of a page. Its children are shown on the right. */
export function PageHead({ title, parent, about, children }: PageHeadProps) {
  return (
    <header className="page-head">
      <div>
        <h2>
          {parent !== undefined && (
            <>
              <a href={parent[1]}>{parent[0]}</a> <span className="muted">/</span>{" "}
            </>
          )}
          <bdi>{title}</bdi>
        </h2>
        {about !== undefined && <p className="muted">{about}</p>}
      </div>
      <div className="row muted small">{children}</div>
    </header>
  );
}

export type Tone = "good" | "warn" | "bad";
export type Total = readonly [label: string, text: string, tone?: Tone | false];

export function Totals({ totals }: { readonly totals: readonly Total[] }) {
  return (
    <dl className="totals" data-testid="totals">
      {totals.map(([label, text, tone]) => (
        <div key={label} className={tone ? `box tone-${tone}` : "box"}>
          <dt className="muted small">{label}</dt>
          <dd>{text}</dd>
        </div>
      ))}
    </dl>
  );
}

/** Shows a state in words after a coloured dot. Without a `tone`, the dot is grey. */
export function State({ tone, children }: { readonly tone: Tone | undefined; readonly children: string }) {
  return <span className={tone === undefined ? "state-words" : `state-words tone-${tone}`}>{children}</span>;
}
