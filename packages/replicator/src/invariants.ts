/**
 * Names the rules of docs/topic-logs.md, in the order of their numbers. The simulator switches off one rule at a time,
 * to prove that some schedule then fails.
 */
export const INVARIANTS = [
  "trust-only-answers",
  "retry-after-failure",
  "pull-after-failure",
  "remember-deleted",
  "isolate-failures",
  "ask-before-deleting",
  "answer-at-once",
  "ask-while-awaited",
  "rest-without-change",
  "confirm-only-stored",
  "clarify-incarnations",
  "unique-incarnation",
  "reclaim-deleted",
  "hold-back-confirmed",
  "release-when-needed",
  "adopt-deleted",
  "complete-when-stalled",
] as const;

export type Invariant = (typeof INVARIANTS)[number];
