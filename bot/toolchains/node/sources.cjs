// Keeps link.cjs from installing a registry's package in place of one that a library takes from a source of its own.
//
// A source has the `place` that names it, its `packages`, and the `address` of a registry if it is one.
"use strict";

const { execSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { readJson, restoreAfter } = require("./files.cjs");

const NAMESAKE_WARNING = "A registry's package of the same name may be a stranger's.";
const NPM_LOCKS = ["npm-shrinkwrap.json", "package-lock.json"];

function normalizeAddress(address) {
  const expanded = address.replace(/\$\{(\w+)\}/g, (variable, name) => process.env[name] ?? variable);
  return expanded.trim().replace(/(?<=:\/\/)[^/]*@/, "").replace(/\/+$/, "");
}

function getRegistryKey(source) {
  return source.packages === "*" ? "registry" : `${source.packages.replace("/*", "")}:registry`;
}

// Return the registry that npm has without any settings. Whoever uses another one has chosen that in its place.
function readPublicRegistry() {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_config_/i.test(name)));
  const absent = (name) => JSON.stringify(path.join(__dirname, name).replaceAll(path.sep, "/"));
  const command = `npm config get registry --global --userconfig ${absent("no-user")} --globalconfig ${absent("none")}`;
  try {
    return normalizeAddress(execSync(command, { cwd: os.tmpdir(), env, stdio: "pipe" }).toString());
  } catch {
    return undefined; // Only pnpm is installed.
  }
}

// Return those of `sources` that `program` does not use in `folder` with `options`.
function listLostSources(sources, { program, folder, options }) {
  const answers = new Map();
  const ask = (key, read) => (answers.has(key) ? answers : answers.set(key, read())).get(key);
  const readSetting = (key) =>
    options.findLast((option) => option.replace(/^--(config\.)?/, "").startsWith(`${key}=`))?.replace(/^[^=]*=/, "") ??
    ask(key, () => {
      // npm answers in a member of a workspace only with this option.
      const command = `${program} config get "${key}" ${program === "npm" ? "--no-workspaces" : ""}`;
      try {
        return execSync(command, { cwd: folder, stdio: "pipe" }).toString().trim().replace(/^undefined$/, "");
      } catch {
        return "unknown"; // npm does not show an address that has a password.
      }
    });
  return sources.filter((source) => {
    if (!source.address) return true;
    const address = normalizeAddress(source.address);
    const used = normalizeAddress(readSetting(getRegistryKey(source)) || readSetting("registry"));
    // Older lock files have the public registry without TLS.
    return address !== used && address.replace(/^http:/, "https:") !== ask("public", readPublicRegistry);
  });
}

// Return the options with which an install uses a library's own `registries`, whatever the project has set.
function listRegistryOptions(registries, install) {
  return listLostSources(registries, install)
    .filter((source) => /^[\w.:/@~+-]+$/.test(normalizeAddress(source.address))) // The rest would reach a shell.
    .map((source) => `--${getRegistryKey(source)}=${normalizeAddress(source.address)}`);
}

// Return each `name@version` that a lock file of npm has from a registry.
function listInNpmLock(file) {
  const listNested = (parent) =>
    Object.entries(parent.dependencies ?? {}).flatMap((pair) => [pair, ...listNested(pair[1])]);
  const lock = readJson(file);
  const entries = lock.packages ? Object.entries(lock.packages) : listNested(lock);
  const sections = ["dependencies", "devDependencies", "optionalDependencies", "peerDependencies"];
  const asked = new Set(entries.flatMap(([, entry]) => sections.flatMap((key) => Object.values(entry[key] ?? {}))));
  return entries
    .filter(([location, entry]) => (!lock.packages || location.includes("node_modules/")) && !entry.inBundle)
    .filter(([, { resolved, link }]) => !link && (!resolved || (/^https?:/.test(resolved) && !asked.has(resolved))))
    .map(([location, entry]) => `${entry.name ?? location.split("node_modules/").at(-1)}@${entry.version}`);
}

function listInPnpmLock(file) {
  const keys = fs.readFileSync(file, "utf8").matchAll(/^ {2}['"]?(@?[^\s@'"]+@\d[^\s'"(:]*)['"]?:/gm);
  return [...keys].map((key) => key[1]);
}

function listLocked(program, folder, names) {
  const files = names.map((name) => path.join(folder, name)).filter((file) => fs.existsSync(file));
  return files.flatMap(program === "pnpm" ? listInPnpmLock : listInNpmLock);
}

// Return the names of the packages that an install would newly take from a registry. This only writes a lock file,
// so none of them is downloaded, and all files are then put back.
function listNewPackages({ program, folder, resolve }) {
  const locks = program === "pnpm" ? ["pnpm-lock.yaml"] : NPM_LOCKS;
  const installed = program === "pnpm" ? "node_modules/.pnpm/lock.yaml" : "node_modules/.package-lock.json";
  const known = new Set(listLocked(program, folder, [...locks, installed]));
  const files = [...locks, installed, "package.json", "pnpm-workspace.yaml"].map((name) => path.join(folder, name));
  const resolved = restoreAfter(files, () => {
    const isLocked = locks.some((name) => fs.existsSync(path.join(folder, name)));
    if (!isLocked && fs.existsSync(path.join(folder, installed))) {
      fs.copyFileSync(path.join(folder, installed), path.join(folder, locks.at(-1)));
    }
    resolve();
    return listLocked(program, folder, locks);
  });
  return [...new Set(resolved.filter((id) => !known.has(id)).map((id) => id.slice(0, id.indexOf("@", 1))))];
}

function mayHave(source, name) {
  return source.packages.endsWith("*") ? name.startsWith(source.packages.slice(0, -1)) : name === source.packages;
}

function explainRefusal(standIn, what, sources, user) {
  const places = [...new Set(sources.map((source) => source.place))].slice(0, 5).join(", ");
  const keys = [...new Set(sources.filter((source) => source.address).map(getRegistryKey))];
  const advice = keys.length
    ? `Set ${keys.join(" and ")} in the .npmrc of ${user} too, or let it require the package itself.`
    : `Give the address among the library's dependencies, or let ${user} require the package itself.`;
  return `ecos cannot link ${standIn.name}, since ${what}, but it names another source in ${places}. ${NAMESAKE_WARNING} ${advice}`;
}

// Throw if `install` would newly take a package from a registry that a lost source of one of `standIns` may have.
//
// `install` has the `program`, `folder` and `options`, its `user` for messages, and `resolve`, which locks it.
function refuseNamesakes(standIns, install) {
  const allLost = listLostSources(standIns.flatMap((standIn) => standIn.sources), install);
  const findUser = (source) => standIns.find((standIn) => standIn.sources.includes(source));
  if (allLost.length === 0) return;
  let added;
  try {
    added = listNewPackages(install);
  } catch (error) {
    // The registry may well lack the package. Any other failure is not about sources.
    const isMissing = /404|ETARGET|NO_MATCHING_VERSION|not found/i.test(error.message);
    const words = error.message.replace(/%2f/gi, "/");
    const lost = allLost.filter((source) => words.includes(source.packages.replace("*", "")));
    if (!isMissing || lost.length === 0) throw error;
    const refusal = explainRefusal(findUser(lost[0]), "the registry lacks one of its packages", lost, install.user);
    throw new Error(`${error.message}\n${refusal}`);
  }
  const lost = allLost.filter((source) => added.some((name) => mayHave(source, name)));
  if (lost.length === 0) return;
  const names = added.filter((name) => lost.some((source) => mayHave(source, name))).slice(0, 10);
  const what = `it would get ${names.join(", ")} from the registry`;
  throw new Error(explainRefusal(findUser(lost[0]), what, lost, install.user));
}

module.exports = { listLostSources, listRegistryOptions, refuseNamesakes };
