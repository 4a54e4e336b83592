/** Starts a real nginx with gzip as a reverse proxy for a node. */
import { spawn, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";

/** Debian installs nginx outside the PATH of ordinary users. */
const NGINX = ["nginx", "/usr/sbin/nginx"].find((command) => spawnSync(command, ["-v"]).status === 0);
export const MISSING_NGINX = NGINX === undefined ? "nginx was not found" : undefined;

const configuration = (port: number, nodeUrl: string) => `
daemon off;
# nginx runs as one process, so that killing it leaves no worker behind.
master_process off;
pid nginx.pid;
events {}
http {
  access_log off;
  ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${kind};`).join(" ")}
  gzip on;
  gzip_min_length 1;
  gzip_types application/json application/x-ndjson text/event-stream;
  server {
    listen 127.0.0.1:${port};
    location / {
      proxy_pass ${nodeUrl};
      # HTTP/1.0 has no chunks, so a stream that is cut would end like a complete one.
      proxy_http_version 1.1;
    }
  }
}`;

/** Resolves with the URL of nginx, which runs until the end of the test. */
export async function startNginx(nodeUrl: string): Promise<string> {
  const [directory, port] = [temporaryDirectory(), await freePort()];
  writeFileSync(join(directory, "nginx.conf"), configuration(port, nodeUrl));
  const args = ["-p", directory, "-c", "nginx.conf", "-e", "error.log"];
  const child = spawn(NGINX!, args, { stdio: ["ignore", "ignore", "inherit"] });
  killOnExit(child);
  onTestFinished(() => void child.kill("SIGKILL"));
  const url = `http://127.0.0.1:${port}`;
  await eventually("nginx answers", async () => (await fetch(`${url}/openapi.json`)).status === 401);
  return url;
}
