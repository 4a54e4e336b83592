/** Finds the licence of the running Node.js, and the libraries that Node.js and the native library need. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** Thrown if this machine or its Node.js cannot make an installer that works elsewhere. The message gives the reason. */
export class CannotBundle extends Error {}

const HINT = "use a Node.js from nodejs.org";
/** Node's licence is at one of these paths, relative to the directory that contains `bin/node`. */
const LICENSE_PATHS = ["LICENSE", "share/doc/nodejs/LICENSE", "share/doc/node/LICENSE"];
const GLIBC = /^(ld-linux.*|lib(c|m|dl|pthread|rt|util))\.so\.\d$/;
/**
 * The Debian packages of the other libraries that a Node.js from nodejs.org uses. They need no version, because every
 * release whose glibc is new enough for Node.js also has new enough builds of these libraries.
 */
const PACKAGES = {
  "libatomic.so.1": "libatomic1",
  "libgcc_s.so.1": "libgcc-s1 | libgcc1",
  "libstdc++.so.6": "libstdc++6",
};

/** Returns the licence of the running Node.js, which includes the licences of its parts. */
export function nodeLicense() {
  const paths = LICENSE_PATHS.map((path) => join(dirname(process.execPath), "..", path));
  const texts = paths.filter(existsSync).map((path) => readFileSync(path, "utf8"));
  const license = texts.find((text) => text.startsWith("Node.js is licensed"));
  if (license === undefined) throw new CannotBundle(`the licence of ${process.execPath} is missing; ${HINT}`);
  return license;
}

/**
 * Returns the field `Depends` of a Debian package that contains these programs and libraries.
 * @param {string[]} files
 */
export function debianDepends(files) {
  const outputs = files.map((file) => execFileSync("ldd", ["-v", file], { encoding: "utf8", env: lddEnvironment() }));
  const libraries = outputs.flatMap((output) => output.match(/(?<=^\t)\S+(?= => )/gm) ?? []);
  const packages = libraries.filter((library) => !GLIBC.test(library)).map(packageOf);
  // `ldd -v` lists the required versions for the file itself, and then for each library of this machine.
  const ownVersions = outputs.map((output) => output.split(/^\t\S.*:$/m)[2]).join("");
  const glibc = Math.max(...ownVersions.match(/(?<=\(GLIBC_2\.)\d+/g).map(Number));
  return [`libc6 (>= 2.${glibc})`, ...new Set(packages.sort())].join(", ");
}

/** Leaves out variables such as LD_PRELOAD, which would add libraries that the file does not need. */
const lddEnvironment = () => ({ PATH: process.env.PATH, LC_ALL: "C" });

function packageOf(library) {
  if (Object.hasOwn(PACKAGES, library)) return PACKAGES[library];
  throw new CannotBundle(`this Node.js needs ${library}, which other machines may lack; ${HINT}`);
}
