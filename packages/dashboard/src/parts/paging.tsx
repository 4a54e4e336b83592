/** The search field and page controls for a list that the console's API paginates. */
import { type ReactNode, useEffect, useState } from "react";
import { countText } from "../format/texts.js";
import { useThrottled } from "../hooks/use-api.js";
import { Button, TextInput } from "./fields.js";

export const PAGE_ROWS = 50;
/** The shortest time between two searches. A search scans all rows, so it should not run on every key press. */
const SEARCH_EVERY_MS = 300;

export function usePaging() {
  const [text, setText] = useState("");
  const contains = useThrottled(text, SEARCH_EVERY_MS);
  const [page, setPage] = useState({ contains, offset: 0 });
  const offset = page.contains === contains ? page.offset : 0;
  return {
    text,
    setText,
    offset,
    setOffset: (offset: number) => setPage({ contains, offset }),
    query: { ...(contains !== "" && { contains }), ...(offset > 0 && { offset }) },
  };
}

interface PagerProps {
  readonly paging: ReturnType<typeof usePaging>;
  /** The number of rows that match the search. Undefined while they are loading. */
  readonly matching: number | undefined;
  readonly placeholder: string;
  readonly testId: string;
  /** Further controls, beside the search field. */
  readonly children?: ReactNode;
}

export function Pager({
  paging: { text, setText, offset, setOffset },
  matching,
  placeholder,
  testId,
  children,
}: PagerProps) {
  const lastOffset = Math.max(0, Math.ceil((matching ?? 0) / PAGE_ROWS) - 1) * PAGE_ROWS;
  // If deletions have emptied the current page, go to the last page that still has rows.
  useEffect(() => {
    if (matching !== undefined && offset > lastOffset) setOffset(lastOffset);
  });
  return (
    <div className="row controls">
      <SearchField value={text} placeholder={placeholder} onText={setText} testId={`${testId}-contains`} />
      {children}
      <span className="end muted" role="status" data-testid={`${testId}-range`}>
        {matching !== undefined &&
          matching > 0 &&
          `${countText(offset + 1)}–${countText(Math.min(matching, offset + PAGE_ROWS))} of ${countText(matching)}`}
      </span>
      {(offset > 0 || lastOffset > 0) && (
        <span className="row-actions">
          <Button disabled={offset === 0} onClick={() => setOffset(offset - PAGE_ROWS)}>
            Previous
          </Button>
          <Button disabled={offset >= lastOffset} onClick={() => setOffset(offset + PAGE_ROWS)}>
            Next
          </Button>
        </span>
      )}
    </div>
  );
}

interface SearchFieldProps {
  readonly value: string;
  readonly placeholder: string;
  readonly onText: (text: string) => void;
  readonly testId: string;
}

export function SearchField({ testId, ...props }: SearchFieldProps) {
  const look = { type: "search", className: "page-search", maxLength: 200 };
  return <TextInput {...look} {...props} aria-label={props.placeholder} data-testid={testId} />;
}
