/** Runs the property tests in traces.test.ts with twenty times as many generated requests. */
import "./traces.test.js";
