/**
 * Prepares a checkout before an npm script, such as `npm start`, runs. It checks the platform, and then installs the
 * dependencies and builds the project while it holds a lock. Finally it starts the requested script, unless the calling
 * npm process has been killed meanwhile.
 */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { callersAbove, firstGone } from "./callers.mjs";
import { runJob, runStep, StepFailed } from "./commands.mjs";
import { cleanEnvironment, npmCommand } from "./environment.mjs";
import { markInstalled, whyInstall } from "./install-state.mjs";
import { acquireLock } from "./lock.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "..", "..");

/**
 * For each npm script, the file to run and that file's first arguments. `prepare` runs no file, and only installs and
 * builds.
 */
const JOBS = {
  start: ["packages/meshwork/bin/mesh.js", "up"],
  test: ["scripts/test.mjs"],
  check: ["scripts/check.mjs"],
  "test:browser": ["scripts/test-browser.mjs"],
  "test:interop": ["scripts/test-interop.mjs"],
  "test:native": ["scripts/test-native.mjs"],
  "test:lab": ["scripts/test-lab.mjs"],
  "test:week": ["scripts/test-week.mjs"],
  "test:full": ["scripts/test-full.mjs"],
  "test:install": ["scripts/test-install.mjs"],
  pack: ["scripts/pack.mjs"],
  bench: ["bench/run.mjs"],
  sim: ["scripts/sim.mjs"],
  fuzz: ["scripts/fuzz.mjs"],
  prepare: [],
};

const PLATFORMS = ["linux-x64", "linux-arm64", "darwin-arm64", "win32-x64", "win32-arm64"];

const say = (line) => process.stderr.write(`meshwork: ${line}\n`);

export async function main([job, ...args]) {
  if (!Object.hasOwn(JOBS, job ?? "")) {
    say(`no such job '${job ?? ""}'; choose one of: ${Object.keys(JOBS).join(", ")}`);
    return exit(2);
  }
  const platform = `${process.platform}-${process.arch}`;
  if (!PLATFORMS.includes(platform)) {
    say(`meshwork does not support ${platform}; its transport runs only on ${PLATFORMS.join(", ")}`);
    return exit(1);
  }
  const callers = callersAbove(process.pid);
  try {
    await prepare(job);
  } catch (error) {
    if (!(error instanceof StepFailed)) throw error;
    process.stderr.write(`${error.message}\n`);
    return exit(error.exitCode);
  }
  if (job === "prepare") return exit(0);

  const gone = firstGone(callers);
  if (gone) {
    say(`'${gone.name}' (${gone.pid}), which started this command, has ended; not starting`);
    return exit(1);
  }
  const [script, ...fixed] = JOBS[job];
  if (!existsSync(join(root, script))) {
    say(`${script} is missing in this checkout`);
    return exit(1);
  }
  return exit(await runJob(root, [script, ...fixed, ...args]));
}

/** Installs and builds under one lock, because two concurrent installs in a checkout would break each other. */
async function prepare(job) {
  const lock = await acquireLock(join(root, "out", "bootstrap.lock"), (pid) =>
    say(`waiting for process ${pid}, which is setting up this checkout`),
  );
  try {
    const env = cleanEnvironment(process.env);
    const reason = whyInstall(root);
    if (reason !== undefined) {
      const [command, ...npmArgs] = npmCommand(process.env, process.execPath);
      // Install scripts are disabled, so that no dependency can compile or download anything. No dependency needs them.
      const args = [
        ...npmArgs,
        "ci",
        "--include=dev",
        "--ignore-scripts",
        "--loglevel=error",
        "--no-audit",
        "--no-fund",
      ];
      await runStep({ what: `installing dependencies (${reason})`, command, args, cwd: root, env, lock, quietMs: 0 });
      markInstalled(root);
    }
    // For `npm start`, the build skips the TypeScript types and the examples. Only people who change or import the code
    // need them.
    const args = ["scripts/build.mjs", ...(job === "start" ? ["--programs"] : [])];
    await runStep({ what: "building", command: process.execPath, args, cwd: root, env, lock, quietMs: 700 });
  } finally {
    lock.release();
  }
}

function exit(code) {
  process.exitCode = code;
}
