/**
 * Writes the installers, which are an archive and a `.deb`. Both contain the same directory `meshwork`:
 *
 * | path | content |
 * | --- | --- |
 * | `bin/mesh` | the script `mesh.sh` |
 * | `runtime/node` | the Node.js that runs the build; `mesh init --service` looks for this path |
 * | `LICENSES.txt` | the licences of meshwork, of the bundled packages and of Node.js |
 * | other paths | the npm package, with only this platform's native library |
 *
 * They leave out iroh's npm package, because nodes use it only if the native library is missing.
 */
import { execFileSync } from "node:child_process";
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { NATIVE_LIBRARY, PLATFORM } from "../lib/native-library.mjs";
import { CannotBundle, debianDepends, nodeLicense } from "./runtime.mjs";

const DEBIAN_ARCHITECTURES = { "linux-x64-gnu": "amd64", "linux-arm64-gnu": "arm64" };
const LICENSES = ["LICENSE", "packages/meshwork/dist/licenses.md", "packages/dashboard/dist/licenses.md"];
/** The files belong to root, and a service's user can read them, whoever builds them with whatever umask. */
const TAR_OPTIONS = ["--format=gnu", "--sort=name", "--owner=root:0", "--group=root:0", "--mode=u=rwX,go=rX"];

const template = (name) => readFileSync(join(import.meta.dirname, name), "utf8");
const tar = (directory, name) =>
  execFileSync("tar", ["-c", "-f", "-", ...TAR_OPTIONS, "-C", directory, name], { maxBuffer: Infinity });

/**
 * Writes the archive, the `.deb` and a copy of their licences, and returns the three paths. Throws CannotBundle.
 * @param {string} npmPackage The directory with the files of the npm package.
 * @param {string} out The directory for the results.
 * @param {number} level The level of gzip.
 */
export function writeInstallers(npmPackage, out, level) {
  const architecture = DEBIAN_ARCHITECTURES[PLATFORM];
  if (architecture === undefined) throw new CannotBundle("they exist only for x64 and arm64 with glibc");
  if (!existsSync(NATIVE_LIBRARY)) throw new CannotBundle("the native library is missing; run npm run native");
  const depends = debianDepends([process.execPath, NATIVE_LIBRARY]);
  const ownLicenses = LICENSES.map((path) => readFileSync(join(npmPackage, path), "utf8"));
  const licenses = [...ownLicenses, `# Node.js ${process.versions.node}\n`, nodeLicense()].join("\n");
  const { version } = JSON.parse(readFileSync(join(npmPackage, "package.json"), "utf8"));
  const stem = join(out, `meshwork-${version}-linux-${process.arch}`);
  const deb = join(out, `meshwork_${version}_${architecture}.deb`);

  const stage = join(out, "installers");
  rmSync(stage, { recursive: true, force: true });
  try {
    const usr = join(stage, "data/usr");
    stageProgram(join(usr, "lib/meshwork"), npmPackage, licenses);
    writeFileSync(`${stem}.tar.gz`, gzipSync(tar(join(usr, "lib"), "meshwork"), { level }));
    writeFileSync(`${stem}.licenses.txt`, licenses);

    for (const path of ["bin", "share/doc/meshwork"]) mkdirSync(join(usr, path), { recursive: true });
    symlinkSync("../lib/meshwork/bin/mesh", join(usr, "bin/mesh"));
    writeFileSync(join(usr, "share/doc/meshwork/copyright"), licenses);
    stageRenewal(join(usr, "lib/systemd/system"));
    const data = tar(join(stage, "data"), ".");
    stageControl(join(stage, "control"), { version, architecture, depends, bytes: data.length });
    const members = {
      "debian-binary": Buffer.from("2.0\n"),
      "control.tar.gz": gzipSync(tar(join(stage, "control"), ".")),
      "data.tar.gz": gzipSync(data, { level }),
    };
    writeFileSync(deb, arArchive(members));
  } finally {
    rmSync(stage, { recursive: true, force: true });
  }
  return [`${stem}.tar.gz`, deb, `${stem}.licenses.txt`];
}

function stageProgram(directory, npmPackage, licenses) {
  const filter = (path) => !path.endsWith(".node") || basename(path) === basename(NATIVE_LIBRARY);
  cpSync(npmPackage, directory, { recursive: true, filter });
  cpSync(process.execPath, join(directory, "runtime/node"));
  writeFileSync(join(directory, "LICENSES.txt"), licenses);
  mkdirSync(join(directory, "bin"));
  writeScript(join(directory, "bin/mesh"), template("mesh.sh"));
}

/** Lets renewed keys also reach the services that an earlier version, or the operator's own tools, have installed. */
function stageRenewal(units) {
  for (const name of ["meshwork", "meshwork-console"]) {
    mkdirSync(join(units, `${name}@.service.d`), { recursive: true });
    writeFileSync(join(units, `${name}@.service.d/renewal.conf`), "[Unit]\nWants=meshwork-renewal@%N.service\n");
  }
  writeFileSync(join(units, "meshwork-renewal@.service"), template("../../deploy/meshwork-renewal@.service"));
}

function stageControl(directory, { version, architecture, depends, bytes }) {
  const control = [
    "Package: meshwork",
    // Debian sorts 1.0.0~rc.1 before 1.0.0, as npm does with 1.0.0-rc.1.
    `Version: ${version.replace("-", "~")}`,
    `Architecture: ${architecture}`,
    "Maintainer: the meshwork authors",
    `Installed-Size: ${Math.ceil(bytes / 1_024)}`,
    `Depends: ${depends}`,
    "Section: net",
    "Priority: optional",
    "Description: event streaming between sites, without a central server",
    ` This package contains the command mesh, and Node.js ${process.versions.node} to run it.`,
  ];
  mkdirSync(directory);
  writeFileSync(join(directory, "control"), `${control.join("\n")}\n`);
  for (const name of ["postinst", "prerm", "postrm"]) writeScript(join(directory, name), template("services.sh"));
}

function writeScript(path, text) {
  writeFileSync(path, text);
  chmodSync(path, 0o755);
}

/** Returns the bytes of a `.deb`, which is an `ar` archive; see deb(5). The build then needs none of Debian's tools. */
function arArchive(members) {
  const parts = Object.entries(members).flatMap(([name, bytes]) => {
    // A header has the name, the time, the owner, the group, the mode and the size, in columns of fixed width.
    const columns = [name.padEnd(16), "0".padEnd(12), "0".padEnd(6), "0".padEnd(6), "100644".padEnd(8)];
    const header = `${columns.join("")}${String(bytes.length).padEnd(10)}\`\n`;
    return [Buffer.from(header), bytes, Buffer.alloc(bytes.length % 2, "\n")];
  });
  return Buffer.concat([Buffer.from("!<arch>\n"), ...parts]);
}
