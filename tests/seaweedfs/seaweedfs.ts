/**
 * Runs the S3 server SeaweedFS on loopback, without telemetry. It has the bucket `events`, and keeps its data when it
 * is killed.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openBucket } from "@meshwork/node/parts";
import { freePort } from "../kit/free-port.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";

const PARTS = ["master", "volume", "filer", "s3"];
const KEY = { accessKey: "invented", secretKey: "invented/secret+" };

export class SeaweedFs {
  readonly #directory = temporaryDirectory();
  readonly #ports: Record<string, number> = {};
  readonly #program: string;
  #child: ChildProcess | undefined;

  constructor(program = process.env.SEAWEEDFS_PROGRAM!) {
    this.#program = program;
  }

  get archive(): { url: string; keyFile: string } {
    return { url: `http://127.0.0.1:${this.#ports["s3.port"]}/events`, keyFile: join(this.#directory, "bucket.key") };
  }

  /** Starts SeaweedFS, and resolves when it accepts uploads. */
  async start(): Promise<void> {
    if (this.#child === undefined) await this.#prepare();
    const flags = {
      dir: this.#directory,
      ip: "127.0.0.1",
      "ip.bind": "127.0.0.1",
      ...this.#ports,
      "master.telemetry": false,
      "master.peers": "none",
      "master.volumeSizeLimitMB": 1024,
      "volume.max": 100,
      "filer.localSocket": join(this.#directory, "filer.sock"),
      s3: true,
      "s3.config": join(this.#directory, "s3.json"),
      "s3.localSocket": join(this.#directory, "s3.sock"),
      "s3.port.iceberg": 0,
    };
    const args = ["-logtostderr", "server", ...Object.entries(flags).map(([name, value]) => `-${name}=${value}`)];
    this.#child = spawn(this.#program, args, {
      cwd: this.#directory,
      env: {},
      stdio: ["ignore", "ignore", "pipe"],
    });
    killOnExit(this.#child);
    let output = "";
    this.#child.stderr!.on("data", (chunk) => {
      output = (output + chunk).slice(-2_000);
    });
    const bucket = openBucket(this.archive);
    // SeaweedFS creates the bucket at an administrator's first upload.
    const upload = () => bucket.put("ready", "ready", Buffer.alloc(4_096), new AbortController().signal);
    try {
      await eventually("SeaweedFS accepts an upload", () => upload().then(() => true));
    } catch (cause) {
      throw new Error(`SeaweedFS has not started:\n${output}`, { cause });
    } finally {
      bucket.close();
    }
  }

  async kill(): Promise<void> {
    if (this.#child?.kill("SIGKILL")) await once(this.#child, "exit");
    // Remove the Unix sockets that SeaweedFS leaves in /tmp. It has no flag that would put them in the test's temporary
    // directory.
    for (const part of PARTS)
      rmSync(`/tmp/seaweedfs-${part}-grpc-${this.#ports[`${part}.port.grpc`]}.sock`, { force: true });
  }

  async #prepare(): Promise<void> {
    const names = PARTS.flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);
    const ports = new Set<number>();
    while (ports.size < names.length) ports.add(await freePort());
    for (const port of ports) this.#ports[names.pop()!] = port;
    const identities = [{ name: "keeper", credentials: [KEY], actions: ["Admin", "Read", "List", "Write"] }];
    writeFileSync(join(this.#directory, "s3.json"), JSON.stringify({ identities }));
    writeFileSync(this.archive.keyFile, JSON.stringify(KEY));
  }
}
