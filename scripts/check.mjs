/** `npm run check`: the check for each step of work. scripts/bootstrap.mjs has built the project before this runs. */
import { checkAll, summarize } from "./lib/run-checks.mjs";
import { CHECK_SUITES } from "./lib/suites.mjs";

process.exitCode = summarize(await checkAll(CHECK_SUITES), { isStrict: false });
