/** The limits that are not pools, each with a test that fails without it (see scripts/test-limits.mjs). */
export const OTHER_LIMITS = [];
