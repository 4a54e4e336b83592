/** Defines where `mesh init` puts a node's settings and data, and writes the settings file. */
import { existsSync, lstatSync, readlinkSync, symlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { attempt } from "@meshwork/base";
import { syncName } from "@meshwork/log";
import { makeDirectory, readMembership } from "@meshwork/node";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { CONFIG_FILE, readConfigFile } from "../settings/config-file.js";
import { formatEnvLine } from "../settings/env-lines.js";
import type { Values } from "../settings/flags.js";
import { mergeSettings, withSettings } from "../settings/settings.js";
import { undecided } from "../terminal/failure.js";
import { createFile, orCannotWrite, type WrittenFile } from "./new-file.js";
import { makeServicesDirectory } from "./services-directory.js";
import { removeTemporaryFiles } from "./temporary-files.js";

export interface Site {
  readonly mesh: string;
  readonly type: string;
  readonly cwd: string;
  /**
   * If the node is set up as a systemd service, its files go into `etc` and `var` below this directory. Undefined
   * without `--service`.
   */
  readonly serviceRoot: string | undefined;
}

/**
 * Returns the paths of the settings file and of the data directory. For a service, they match the paths in the systemd
 * units.
 */
export function pathsOf({ mesh, type, cwd, serviceRoot }: Site) {
  if (serviceRoot === undefined)
    return { config: join(cwd, CONFIG_FILE), dataDir: join(cwd, DEFAULT_DATA_DIR, `${mesh}.${type}`) };
  return {
    config: join(serviceRoot, "etc/meshwork", `${mesh}.env`),
    dataDir: join(serviceRoot, "var/lib/meshwork", mesh),
  };
}

export const consolePathsOf = (mesh: string, serviceRoot: string) => ({
  config: join(serviceRoot, "etc/meshwork", `${mesh}.console.env`),
  dataDir: join(serviceRoot, "var/lib/meshwork", `${mesh}.console`),
});

/** Returns the non-empty values in the node's settings file, or undefined if the file does not exist yet. */
export function readSettings(site: Site): Values | undefined {
  const { config } = pathsOf(site);
  if (!existsSync(config)) return undefined;
  const file = readConfigFile(site.cwd, config, () => {});
  return withSettings({}, mergeSettings({ flags: {}, env: {}, cwd: site.cwd, file }));
}

/**
 * Throws MESH_E_USAGE if the settings or the data directory belong to another node. A settings file that an earlier
 * `mesh init` wrote for this node is accepted, even if it was edited.
 */
export function checkSettingsFiles(site: Site): void {
  const { config, dataDir } = pathsOf(site);
  const here = join(site.cwd, CONFIG_FILE);
  const refuse = (path: string, why: string) =>
    undecided(
      `${path} ${why}, and \`mesh init\` replaces no file`,
      "move the file away if that node is no longer needed",
    );
  const settings = readSettings(site);
  if (settings !== undefined) {
    const wanted = { MESH_ID: site.mesh, MESH_NODE_TYPE: site.type, MESH_DATA_DIR: dataDir };
    for (const [name, value] of Object.entries(wanted)) {
      if (settings[name] !== value) throw refuse(config, `configures another node (its ${name} is not ${value})`);
    }
  }
  const type = readMembership(dataDir)?.type ?? site.type;
  if (type !== site.type)
    throw undecided(
      `the node in ${dataDir} has the type ${type}, not ${site.type}`,
      "move that directory away if the node and its events are no longer needed",
    );
  const isTaken = here !== config && lstatSync(here, { throwIfNoEntry: false }) !== undefined;
  if (isTaken && attempt(() => resolve(site.cwd, readlinkSync(here))) !== config)
    throw refuse(here, "configures a node that is not this service");
}

/** Creates the data directory. For a service, its parent directories must be accessible to the service's user. */
export function makeDataDirectory({ serviceRoot }: Site, dataDir: string): void {
  orCannotWrite(dataDir, () => {
    if (serviceRoot !== undefined) makeServicesDirectory(dirname(dataDir));
    // systemd turns a service's data directory into a symbolic link. If the directory behind the link is lost, the link
    // still exists. In that case, create the directory to which the link points.
    const target = attempt(() => resolve(dirname(dataDir), readlinkSync(dataDir)));
    makeDirectory(target ?? dataDir, 0o700);
    for (const name of ["identity.json", "identity.json.copy"]) removeTemporaryFiles(join(dataDir, name));
  });
}

/**
 * Writes the settings file. For a service, `./mesh.env` becomes a link to that file, so that commands in this directory
 * find the node.
 */
export function writeSettings(site: Site, values: Values): WrittenFile[] {
  const { config, dataDir } = pathsOf(site);
  const isService = site.serviceRoot !== undefined;
  const file = writeVariables(config, "The settings of this node. `mesh config set` changes them.", {
    MESH_ID: site.mesh,
    MESH_NODE_TYPE: site.type,
    MESH_DATA_DIR: isService ? dataDir : `${DEFAULT_DATA_DIR}/${site.mesh}.${site.type}`,
    ...values,
    MESH_REQUIRE_PASS: "1",
    MESH_DEMO: "0",
  });
  if (!isService) return [file];
  const path = join(site.cwd, CONFIG_FILE);
  if (existsSync(path)) return [file, { path, outcome: "unchanged" }];
  orCannotWrite(path, () => {
    symlinkSync(config, path);
    syncName(path);
  });
  return [file, { path, outcome: "created" }];
}

/** Writes a file of variables. Only its owner may read it, because users add tickets and tokens to it. */
export function writeVariables(path: string, comment: string, values: Values): WrittenFile {
  const lines = Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : formatEnvLine(name, value),
  );
  return createFile(path, `# ${comment}\n${lines.join("\n")}\n`, 0o600);
}
