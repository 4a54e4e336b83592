/**
 * Prepares the environment variables for `npm ci` and the build, by removing harmful inherited settings. npm passes its
 * own settings to child processes as `npm_config_*`. Under `npm start --silent`, a nested `npm ci` would therefore
 * print nothing. With NODE_ENV=production, `npm ci` would omit packages that the build needs. Of npm's settings, we
 * keep only those that control where packages come from.
 */
const KEPT_NPM_CONFIG =
  /^npm_config_(registry|.*:registry|\/\/.*|(https?_?)?proxy|https-proxy|no_?proxy|cafile|ca|strict[_-]ssl|cache|userconfig|globalconfig|fetch[_-].*|maxsockets|(prefer[_-])?offline)$/i;
const DROPPED = new Set(["NODE_ENV", "NODE_OPTIONS", "INIT_CWD"]);

export function cleanEnvironment(source) {
  const env = {};
  for (const [key, value] of Object.entries(source)) {
    if (value === undefined || DROPPED.has(key)) continue;
    if (/^npm_/i.test(key) && !KEPT_NPM_CONFIG.test(key)) continue;
    env[key] = value;
  }
  return env;
}

/** Returns the command that runs npm. It uses the npm that started this script, or else the `npm` in PATH. */
export function npmCommand(source, execPath) {
  const running = source.npm_execpath ?? "";
  return /(^|[\\/])npm-cli\.c?js$/.test(running) ? [execPath, running] : ["npm"];
}
