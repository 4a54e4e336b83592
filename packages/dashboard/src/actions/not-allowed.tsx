/**
 * Replaces the Chaos or Tests view if this console cannot run faults or tests. `children` explains how to enable them.
 */
import type { ClusterSummary } from "@meshwork/console/api-types";
import type { ReactNode } from "react";
import { Empty } from "../parts/section.js";
import { NO_LAUNCHER } from "./action-words.js";

export interface NotAllowedProps {
  readonly cluster: ClusterSummary;
  /** Completes the sentence "This console cannot …", for example with "run tests". */
  readonly what: string;
  readonly title: string;
  readonly children: ReactNode;
}

export function NotAllowed({ cluster, what, title, children }: NotAllowedProps) {
  if (!cluster.launcher) return <Empty title={`This console cannot ${what}`}>{NO_LAUNCHER}</Empty>;
  if (!cluster.readOnly) return <Empty title={title}>{children}</Empty>;
  return (
    <Empty title="This page is read-only">
      The console was started with --read-only, or you are a viewer: the page shows the cluster but cannot {what}.
    </Empty>
  );
}
