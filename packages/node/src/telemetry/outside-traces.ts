import { context, ROOT_CONTEXT } from "@opentelemetry/api";

/** Runs work that outlives its caller. Its spans would otherwise join the caller's trace, which would grow for ever. */
export const outsideTraces = <T>(work: () => T): T => context.with(ROOT_CONTEXT, work);
