/**
 * The version of meshwork, as reported in node records, in telemetry spans and by `mesh --version`. A test checks that
 * it equals the version in package.json.
 */
export const VERSION = "0.7.0";
