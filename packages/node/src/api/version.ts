/** The version in records, spans and `mesh --version`. A test keeps it equal to package.json. */
export const VERSION = "0.5.0";
