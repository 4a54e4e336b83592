import { textOf } from "@meshwork/events/values";

/** Returns the stack of whatever a program has thrown, or its text if it has no stack. */
export function stackOf(error: unknown): string {
  const { stack } = (error ?? {}) as { stack?: unknown };
  return typeof stack === "string" ? stack : textOf(error);
}
