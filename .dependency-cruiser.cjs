/**
 * Which package may import which others (docs/architecture.md). scripts/import-rules.mjs runs these rules. It also checks how
 * many modules they covered, so that a broken set-up cannot pass.
 */
const ALLOWED_IMPORTS = {
  protocol: [],
  simulator: ["protocol", "log", "replicator", "events"],
  transport: ["protocol"],
  telemetry: [],
  log: ["protocol"],
  replicator: ["protocol", "log"],
  events: ["protocol", "log", "replicator"],
  node: ["protocol", "transport", "telemetry", "log", "replicator", "events"],
  clients: ["protocol", "log", "events", "node", "telemetry"],
  mqtt: ["protocol", "log", "events", "node", "clients"],
  // The variables that nodes inherit.
  supervisor: ["node", "telemetry"],
  console: ["protocol", "log", "replicator", "node", "telemetry", "supervisor"],
  chaos: ["protocol", "simulator", "transport", "telemetry", "log", "node", "supervisor"],
  // Only types of the console's API and the part of `node` that runs in a browser; see the rules below.
  dashboard: ["console", "node"],
  meshwork: [
    "protocol",
    "simulator",
    "transport",
    "telemetry",
    "log",
    "events",
    "node",
    "clients",
    "mqtt",
    "supervisor",
    "console",
    "chaos",
  ],
};

const packageRules = Object.entries(ALLOWED_IMPORTS).map(([packageName, allowed]) => ({
  name: `package-${packageName}`,
  comment: `packages/${packageName} may import ${allowed.length === 0 ? "no other package" : `only ${allowed.join(", ")}`}`,
  severity: "error",
  from: { path: `^packages/${packageName}/(src|test)/` },
  to: { path: "^packages/", pathNot: [packageName, ...allowed].map((name) => `^packages/${name}/`) },
}));

module.exports = {
  forbidden: [
    ...packageRules,
    {
      name: "protocol-is-pure",
      comment: "the core must not use Node APIs: it gets clock, randomness and sockets as inputs",
      severity: "error",
      from: { path: "^packages/protocol/src/", pathNot: "\\.test\\.ts$" },
      to: { dependencyTypes: ["core"] },
    },
    {
      name: "events-use-their-host",
      comment: "events get their clock, disk and network from the host; they use only modules of Node without I/O",
      severity: "error",
      from: { path: "^packages/events/src/", pathNot: "\\.test\\.ts$|/testing/" },
      to: {
        dependencyTypes: ["core"],
        pathNot: "^(node:)?(crypto|events|path|stream|stream/promises|util|util/types|zlib)$",
      },
    },
    {
      name: "no-deep-imports",
      comment: "packages may import only what the package.json of another package exports",
      severity: "error",
      from: { path: "^packages/([^/]+)/" },
      to: { path: "^packages/[^/]+/src/", pathNot: "^packages/$1/" },
    },
    {
      name: "dashboard-takes-types-only",
      comment: "the dashboard may import only the types and the client of the console, not its server",
      severity: "error",
      from: { path: "^packages/dashboard/src/" },
      to: {
        path: "^packages/console/",
        pathNot: "^packages/console/(src|dist)/client/",
        dependencyTypesNot: ["type-only"],
      },
    },
    {
      name: "client-is-browser-safe",
      comment:
        "the console's client runs in a browser: it may use no Node API, and only types from the rest of its package",
      severity: "error",
      from: { path: "^packages/console/src/client/", pathNot: "\\.test\\.ts$" },
      to: { pathNot: "^packages/console/src/client/", dependencyTypesNot: ["type-only"] },
    },
    {
      name: "dashboard-takes-no-node-api",
      comment: "the dashboard may import only the part of packages/node that runs in a browser",
      severity: "error",
      from: { path: "^packages/dashboard/src/" },
      to: { path: "^packages/node/", pathNot: "^packages/node/(src|dist)/profile/cpu-profile\\." },
    },
    {
      name: "examples-use-the-public-api",
      comment: "examples may import only the package meshwork, as a user would",
      severity: "error",
      from: { path: "^examples/" },
      to: { path: "^packages/", pathNot: "^packages/meshwork/" },
    },
    {
      name: "no-packages-from-examples",
      severity: "error",
      // Settings of the build run from the repository alone.
      from: { path: "^packages/", pathNot: "/vite\\.config\\.ts$" },
      to: { path: "^(examples|tests|bench|scripts)/" },
    },
    {
      name: "no-circular",
      comment: "files must not import each other in a circle, not even for types",
      severity: "error",
      from: {},
      to: { circular: true },
    },
    {
      name: "no-unresolvable",
      severity: "error",
      from: {},
      // Node 20 has no SQLite.
      to: { couldNotResolve: true, pathNot: "^virtual:|^node:sqlite$" },
    },
  ],
  options: {
    doNotFollow: { path: ["node_modules", "^packages/[^/]+/dist/"] },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.base.json" },
    enhancedResolveOptions: {
      exportsFields: ["exports"],
      conditionNames: ["import", "default"],
    },
  },
};
