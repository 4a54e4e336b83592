/**
 * Puts PostgreSQL and PgBouncer into the shared cache. Debian's packages are only unpacked, which needs no
 * root and starts no server.
 */
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { machine } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { CACHE_DIR } from "./cache-dir.mjs";
import { install, PRIVATE_APT, run } from "./cached-programs.mjs";

const UNPACK = `${PRIVATE_APT}
apt get update -qq
version=$(apt cache depends postgresql | sed -n 's/.*Depends: postgresql-\\([0-9]*\\)$/\\1/p')
wanted="postgresql-$version postgresql-client-$version pgbouncer"
# LLVM is large, and only the JIT compiler needs it.
missing=$(apt get install --simulate --no-install-recommends $wanted | awk '/^Inst lib/ && !/llvm|libz3|perl/ { print $2 }')
apt get download -qq $wanted $missing
for package in ./*.deb; do dpkg -x "$package" "$1"; done
rm -rf "$1"/usr/share/locale "$1"/usr/share/doc "$1"/usr/share/postgresql/*/man "$1"/usr/lib/postgresql/*/lib/bitcode`;

/**
 * Unpacks the apt packages of PostgreSQL and PgBouncer into a cache directory, unless they are there already. Returns
 * that directory. Throws CannotInstall.
 */
export function installPostgres() {
  const directory = join(CACHE_DIR, "postgres");
  const programIn = (root) => join(root, "usr/sbin/pgbouncer");
  if (!existsSync(programIn(directory)))
    install(directory, programIn, (staging) => {
      mkdirSync(staging);
      run("unpack PostgreSQL with apt", "sh", ["-c", UNPACK, "sh", staging]);
    });
  return directory;
}

/** Returns the environment variables for running the PostgreSQL programs that were unpacked into `root`. */
export function postgresEnvironment(root) {
  const [version] = readdirSync(join(root, "usr/lib/postgresql"));
  const libraries = `lib/${machine()}-linux-gnu`;
  return {
    PATH: `${root}/usr/lib/postgresql/${version}/bin:${root}/usr/sbin:${process.env.PATH}`,
    LD_LIBRARY_PATH: `${root}/usr/${libraries}:${root}/${libraries}`,
  };
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) installPostgres();
