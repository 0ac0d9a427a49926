// Does one step of a move of pins: `node move.cjs ACTION FILE`, in the working tree.
//
// FILE has a JSON object. The action gets each of its keys, with the value.
"use strict";

const { execFileSync } = require("node:child_process");
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const path = require("node:path");
const { readJson, removeTree } = require("./files.cjs");

// Copy the archive in `folder` to `destination`, with the version that the ranges are to be checked against.
function copyBuild(destination, { folder, version }) {
  const scratch = fs.mkdtempSync(path.join(__dirname, "build-"));
  const archive = path.join(scratch, "build.tgz");
  fs.writeFileSync(archive, fs.readFileSync(path.join(folder, fs.readdirSync(folder)[0])));
  // GNU tar would take the drive of an absolute path for a host.
  execFileSync("tar", ["-xzf", "build.tgz"], { cwd: scratch });
  const manifestFile = path.join(scratch, "package", "package.json");
  const manifest = readJson(manifestFile);
  if (manifest.version !== version) {
    removeTree(manifestFile);
    fs.writeFileSync(manifestFile, JSON.stringify({ ...manifest, version }, null, 2));
    execFileSync("tar", ["-czf", "build.tgz", "package"], { cwd: scratch });
  }
  fs.mkdirSync(path.dirname(destination), { recursive: true });
  fs.renameSync(archive, destination);
  removeTree(scratch);
}

// A package that nothing needs any more has no versions.
function requireVersion(name, version, lockedVersions) {
  if (lockedVersions.length === 0 || lockedVersions.includes(version)) return;
  console.error(
    `The lock file keeps ${name} at ${[...new Set(lockedVersions)].join(", ")}, since no package that needs it ` +
      `accepts ${version}. Use a later version of that package.`,
  );
  process.exit(1);
}

// The formats 1 and 2 nest their entries.
function listNestedEntries(parent) {
  return Object.entries(parent.dependencies ?? {}).flatMap((pair) => [pair, ...listNestedEntries(pair[1])]);
}

function confirmInNpmLock(name, { file, version, build }) {
  const lock = readJson(file);
  const entries = [...Object.entries(lock.packages ?? {}), ...listNestedEntries(lock)]
    .filter(([location, entry]) => location.split("node_modules/").at(-1) === name && (entry.name ?? name) === name)
    .map(([, entry]) => entry);
  if (build) {
    const hash = createHash("sha512").update(fs.readFileSync(build.replace("file:", ""))).digest("base64");
    // npm leaves out the address if the lock file has none for the registry.
    for (const entry of entries.filter((entry) => [version, build].includes(entry.version))) {
      Object.assign(entry, { version, resolved: build, integrity: `sha512-${hash}` });
    }
    const indent = /^[ \t]+/m.exec(fs.readFileSync(file, "utf8"))?.[0];
    fs.writeFileSync(file, `${JSON.stringify(lock, null, indent)}\n`);
  }
  requireVersion(name, version, entries.map((entry) => entry.version));
}

function confirmInPnpmLock(name, { file, version, build }) {
  const keys = [...fs.readFileSync(file, "utf8").matchAll(/^ {2}'?(@?[^\s@']+)@([^\s'(]+)'?:\r?$/gm)];
  const versions = keys.filter((key) => key[1] === name).map((key) => key[2]);
  if (build && versions.includes(version)) {
    console.error(`pnpm has taken ${name} ${version} from the registry, and not the build that is to be tested.`);
    process.exit(1);
  }
  requireVersion(name, version, versions.map((locked) => (locked === build ? version : locked)));
}

function replaceInSettings(oldText, newText) {
  const file = "pnpm-workspace.yaml";
  fs.writeFileSync(file, fs.readFileSync(file, "utf8").replaceAll(oldText, newText));
}

const actions = {
  "replace-in-settings": replaceInSettings,
  write: fs.writeFileSync,
  "copy-build": copyBuild,
  "confirm-npm": confirmInNpmLock,
  "confirm-pnpm": confirmInPnpmLock,
};
const [action, file] = process.argv.slice(2);
for (const [key, value] of Object.entries(readJson(file))) actions[action](key, value);
