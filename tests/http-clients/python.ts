/** The Python that `scripts/test-http-clients.mjs` has prepared. It has requests, httpx and Schemathesis. */
export const PYTHON = process.env.HTTP_CLIENTS_PYTHON ?? "";
/** The reason why the prepared Python environment is unavailable, or undefined if it is available. */
export const MISSING_PYTHON =
  PYTHON === "" ? (process.env.HTTP_CLIENTS_NO_PYTHON ?? "run this by `npm run test:full -- http-clients`") : undefined;
