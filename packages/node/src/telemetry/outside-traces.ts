import { context, ROOT_CONTEXT } from "@opentelemetry/api";

/**
 * Runs `work` outside the current trace. Use it for work that outlives its caller, whose spans would otherwise make the
 * caller's trace grow for ever.
 */
export const outsideTraces = <T>(work: () => T): T => context.with(ROOT_CONTEXT, work);
