/** Components shared by the operator's pages: a heading, a row of key numbers, a pane, and a status label. */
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

interface PaneProps {
  readonly title: string;
  /** Links, buttons or a short note, which are shown to the right of the title. */
  readonly aside?: ReactNode;
  readonly testId?: string;
  readonly children: ReactNode;
}

/** A framed part of a page. Put panes into an element of the class `panes`, which spaces them. */
export function Pane({ title, aside, testId, children }: PaneProps) {
  return (
    <section className="box pane" data-testid={testId}>
      <header>
        <h3>{title}</h3>
        {aside !== undefined && <div className="row muted small">{aside}</div>}
      </header>
      {children}
    </section>
  );
}

export type Tone = "good" | "warn" | "bad";
/** `note` is a second line below the number. */
export type Total = readonly [label: string, text: string, tone?: Tone | false, note?: ReactNode];

export function Totals({ totals }: { readonly totals: readonly Total[] }) {
  return (
    <dl className="totals" data-testid="totals">
      {totals.map(([label, text, tone, note]) => (
        <div key={label} className={tone ? `box tone-${tone}` : "box"}>
          <dt className="muted small">{label}</dt>
          <dd>{text}</dd>
          {note !== undefined && <dd className="total-note">{note}</dd>}
        </div>
      ))}
    </dl>
  );
}

/** Shows a state in words after a coloured dot. Without a `tone`, the dot is grey. */
export function State({ tone, children }: { readonly tone: Tone | undefined; readonly children: string }) {
  return <span className={tone === undefined ? "state-words" : `state-words tone-${tone}`}>{children}</span>;
}

interface SwitchProps<T extends string> {
  readonly label: string;
  readonly choices: readonly (readonly [value: T, text: string])[];
  readonly value: T;
  readonly onChoose: (value: T) => void;
}

/** A few buttons side by side, of which one is chosen. */
export function Switch<T extends string>({ label, choices, value, onChoose }: SwitchProps<T>) {
  return (
    <fieldset className="switch" aria-label={label}>
      {choices.map(([each, text]) => (
        <button key={each} type="button" aria-pressed={each === value} onClick={() => onChoose(each)}>
          {text}
        </button>
      ))}
    </fieldset>
  );
}
