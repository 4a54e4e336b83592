/** Shows a value below its label. The dashboard uses it in its summary and in reports. */
import type { ReactNode } from "react";

export function Figure({ label, title, children }: { label: string; title?: string | undefined; children: ReactNode }) {
  return (
    <div className="figure" title={title}>
      <dt className="muted tiny">{label}</dt>
      <dd>{children}</dd>
    </div>
  );
}
