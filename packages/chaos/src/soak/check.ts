/** A soak's report lists one result for each check. */
export interface Check {
  readonly id: string;
  readonly outcome: "passed" | "failed" | "skipped";
  readonly detail: string;
}
