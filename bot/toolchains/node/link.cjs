// Lets siblings stand in for packages: `node link.cjs PROGRAM SCRIPTS OPTION...`, in the working tree.
//
// PROGRAM is `npm` or `pnpm`, and gets the OPTIONs. SCRIPTS is `postponed` if the set-up has left out the install
// scripts for the link to run them, and else `as-usual`. With `no-install`, the link only checks the siblings' sources.
//
// Each sibling of stand-ins.json is built and packed in a temporary copy, as for a release. The archives are then
// installed in place of the pinned packages. Neither the siblings nor the project's tracked files change.
//
// `node link.cjs build NAME` only builds one archive, which later links get ready-made. A person's clone has none,
// since the person edits the sibling.
"use strict";

const { execSync } = require("node:child_process");
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { copyFolder, readJson, removeTree, restoreAfter } = require("./files.cjs");
const { listLostSources, listRegistryOptions, refuseNamesakes } = require("./sources.cjs");

const [projectProgram, projectScripts, ...projectOptions] = process.argv.slice(2);
const project = { program: projectProgram, folder: process.cwd(), options: projectOptions, user: "this project" };
const standIns = readJson(path.join(__dirname, "stand-ins.json"));
const archives = new Map();

// A shell is needed for the batch files of Windows. Words that may have spaces need `quote`.
function run(folder, command) {
  console.log(`> ${command}`);
  execSync(command, { cwd: folder, stdio: "inherit" });
}

function quote(word) {
  return `"${word}"`;
}

function inScratchFolder(action) {
  const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "ecos-link-"));
  try {
    return action(scratch);
  } finally {
    removeTree(scratch);
  }
}

function findArchive(folder) {
  const name = fs.existsSync(folder) && fs.readdirSync(folder).find((file) => file.endsWith(".tgz"));
  return name ? path.join(folder, name) : undefined;
}

// The file may be a symbolic link that leads out of the copy.
function replaceJson(file, value) {
  removeTree(file);
  fs.writeFileSync(file, JSON.stringify(value, null, 2));
}

// Return the archive of a stand-in. In a circle of dependencies, the one that is still being built has none.
function pack(standIn) {
  if (!archives.has(standIn)) {
    archives.set(standIn, undefined);
    const ready = findArchive(standIn.archiveFolder);
    archives.set(standIn, inScratchFolder((scratch) => fs.readFileSync(ready ?? build(standIn, scratch, pack))));
  }
  return archives.get(standIn);
}

// Return whether `specifier` is an alias that gives the name of `standIn` to another package.
function isOtherPackage(specifier, standIn) {
  const target = /^npm:(@?[^@]+)/.exec(specifier)?.[1];
  return target !== undefined && target !== standIn.name && target !== standIn.packageName;
}

// Throw if an install with `links` in `folder` would take a namesake of a package of `libraries`.
function checkSources(libraries, { program, folder, options, user }, links, linksFolder) {
  const words = options.filter((option) => option !== "--ignore-scripts").map(quote).join(" ");
  const resolve = () => {
    const command =
      program === "pnpm"
        ? `pnpm install --lockfile-only --no-frozen-lockfile --config.lockfile=true ${writePnpmHook(folder, linksFolder, links)}`
        : `npm install ${listSpecifiers(links).join(" ")} --package-lock-only --package-lock --save --lockfile-version=3 --force --no-audit`;
    try {
      execSync(`${command} --ignore-scripts ${words}`, { cwd: folder, stdio: "pipe" });
    } catch (error) {
      throw new Error(`${error.stdout}${error.stderr}`);
    }
  };
  refuseNamesakes(libraries, { program, folder, options, user, resolve });
}

// Build against those other stand-ins for which `hasArchive` holds, and return the archive's path.
function build(standIn, scratch, hasArchive) {
  const copy = path.join(scratch, "package");
  // A person's clone also has a history and installed packages.
  const isClone = fs.existsSync(path.join(standIn.folder, ".git"));
  copyFolder(standIn.folder, copy, isClone ? [".git", "node_modules"] : []);
  const folder = path.join(copy, standIn.subfolder);
  const manifestFile = path.join(folder, "package.json");
  // A package that is only ever installed from git may lack a name or a version, which an archive needs.
  const manifest = { name: standIn.name, version: "0.0.0", ...readJson(manifestFile) };
  replaceJson(manifestFile, manifest);

  const root = path.join(copy, standIn.installFolder);
  const usesPnpm = ["pnpm-lock.yaml", "pnpm-workspace.yaml"].some((name) => fs.existsSync(path.join(root, name)));
  const program = usesPnpm ? "pnpm" : "npm";
  if (standIn.buildFolders.length > 0 || manifest.scripts?.prepare || manifest.scripts?.prepack || usesPnpm) {
    const others = standIns.filter((other) => standIn.needs.includes(other.name) && hasArchive(other));
    const linksFolder = path.join(scratch, "links");
    // The exceptions are places in the project, and not in this library.
    const links = writeArchives(root, linksFolder, others).map((link) => ({ ...link, exceptions: [] }));
    // Only npm knows `--allow-git` and its like.
    const known = standIn.options.filter((option) => !(usesPnpm && option.startsWith("--allow-")));
    const install = { program, folder: root, options: known, user: standIn.name };
    install.options = [...known, ...listRegistryOptions(standIn.buildRegistries, install)];
    const options = install.options.map(quote).join(" ");
    // The lock file may be older than the manifest. It keeps the other versions, and this copy of it may change.
    if (usesPnpm) {
      checkSources([standIn, ...others], install, links, linksFolder);
      run(root, `pnpm install --no-frozen-lockfile ${options} ${writePnpmHook(root, linksFolder, links)}`);
    } else {
      overrideInCopy(root, links, () => {
        checkSources([standIn, ...others], install, [], linksFolder);
        installWithNpm(root, [], options);
      });
    }
    for (const member of standIn.buildFolders) run(path.join(copy, member), `${program} run build`);
  }
  run(folder, `${program} pack --pack-destination ${quote(scratch)}`);
  return findArchive(scratch);
}

function relativePath(folder, file) {
  return path.relative(folder, file).replaceAll(path.sep, "/");
}

// Write the archives of the stand-ins `chosen` to `linksFolder`, and return each with its `file` from `folder`.
function writeArchives(folder, linksFolder, chosen) {
  removeTree(linksFolder);
  fs.mkdirSync(linksFolder, { recursive: true });
  return chosen.map((standIn, index) => {
    // With the hash in its name, no cache takes an archive for an earlier one.
    const hash = createHash("sha256").update(pack(standIn)).digest("hex").slice(0, 16);
    const file = path.join(linksFolder, `${index}-${hash}.tgz`);
    fs.writeFileSync(file, pack(standIn));
    return { ...standIn, file: relativePath(folder, file) };
  });
}

// A member or another stand-in may require a version that no registry has yet. Only an override keeps npm from asking.
function overrideInCopy(folder, links, action) {
  const file = path.join(folder, "package.json");
  restoreAfter([file], () => {
    const manifest = readJson(file);
    for (const link of links) {
      const specifier = `file:${path.resolve(folder, link.file)}`;
      manifest.overrides = { ...manifest.overrides, [link.name]: specifier };
      manifest.devDependencies = { ...manifest.devDependencies, [link.name]: specifier };
      for (const section of ["dependencies", "optionalDependencies", "peerDependencies"]) {
        if (manifest[section]?.[link.name] !== undefined) manifest[section][link.name] = specifier;
      }
    }
    replaceJson(file, manifest);
    action();
  });
}

function listSpecifiers(links) {
  return links.map((link) => `${link.name}@file:${link.file}`);
}

function installWithNpm(folder, links, options) {
  // --force accepts a version outside the range of a peer dependency.
  run(folder, ["npm install", ...listSpecifiers(links), options, "--no-save --force --no-audit --no-fund"].join(" "));
  if (links.length === 0) return;
  // A dependent whose range excludes the stand-in got a copy of its own. Without it, Node finds the stand-in.
  for (const [location, installed] of Object.entries(readInstalled(folder))) {
    const link = links.find(({ name }) => location.endsWith(`/node_modules/${name}`));
    if (!link || location.startsWith("..") || link.exceptions.includes(location)) continue;
    if (!isOtherPackage(`npm:${installed.name ?? link.name}`, link)) {
      removeTree(path.join(folder, location));
    }
  }
}

function readInstalled(folder) {
  return readJson(path.join(folder, "node_modules/.package-lock.json")).packages;
}

// Do what npm has left out for `--ignore-scripts`.
function runPostponedNpmScripts(folder, options) {
  // An .npmrc may turn them off too, which `npm run` would not heed.
  if (execSync(`npm config get ignore-scripts ${options}`, { cwd: folder }).toString().trim() === "true") return;
  // npm builds a git dependency only while it packs it, and `npm rebuild` does not make up for that.
  for (const [location, { resolved }] of Object.entries(readInstalled(folder))) {
    const installed = path.join(folder, location);
    if (!/^git[+:]/.test(resolved) || !fs.existsSync(installed)) continue;
    inScratchFolder((scratch) => {
      run(folder, `npm pack ${quote(resolved)} --pack-destination ${quote(scratch)} ${options}`);
      run(scratch, `tar -xzf ${quote(path.basename(findArchive(scratch)))}`);
      copyFolder(path.join(scratch, "package"), installed);
    });
  }
  run(folder, `npm rebuild ${options}`);
  run(folder, "npm run --if-present prepare");
}

// Write the hook that replaces specifiers, and return the option that makes pnpm use it.
function writePnpmHook(folder, linksFolder, links) {
  if (links.length === 0) return "";
  const replacements = links.map((link) => ({ ...link, specifier: `file:${path.resolve(folder, link.file)}` }));
  const hook = `${isOtherPackage}
    module.exports = { hooks: { readPackage: (manifest) =>
    (${replaceSpecifiers})(manifest, ${JSON.stringify(replacements)}) } };`;
  const file = path.join(linksFolder, "hook.cjs");
  fs.writeFileSync(file, hook);
  return `--config.global-pnpmfile=${relativePath(folder, file)}`;
}

// Without its lock file, pnpm keeps the versions that are installed.
function installWithPnpm(folder, links, options, linksFolder) {
  // pnpm notes there each release that is less than a day old.
  restoreAfter([path.join(folder, "pnpm-workspace.yaml")], () => {
    const isInstalled = fs.existsSync(path.join(folder, "node_modules"));
    if (!isInstalled && fs.existsSync(path.join(folder, "pnpm-lock.yaml"))) {
      const others = options.replace(quote("--ignore-scripts"), "");
      run(folder, `pnpm install --frozen-lockfile --ignore-scripts ${others}`);
    }
    const hookOptions = `--config.lockfile=false ${writePnpmHook(folder, linksFolder, links)}`;
    run(folder, `pnpm install --no-frozen-lockfile ${options} ${hookOptions}`);
  });
}

// pnpm builds only the packages that it adds. Its list of the installed versions stays.
function removeUnbuiltPnpmPackages(folder) {
  const packages = path.join(folder, "node_modules/.pnpm");
  for (const name of fs.existsSync(packages) ? fs.readdirSync(packages) : []) {
    if (name !== "lock.yaml") removeTree(path.join(packages, name));
  }
}

// This runs inside pnpm, for the manifest of each project and package.
function replaceSpecifiers(manifest, replacements) {
  for (const replacement of replacements) {
    const { name, specifier, exceptions } = replacement;
    if (exceptions.includes(`${manifest.name}@${manifest.version}`)) continue;
    for (const section of ["dependencies", "devDependencies", "optionalDependencies"]) {
      const old = manifest[section]?.[name];
      if (old !== undefined && !isOtherPackage(old, replacement)) manifest[section][name] = specifier;
    }
    // A peer dependency that nobody provides would come from the registry.
    if (manifest.peerDependencies?.[name] !== undefined) {
      delete manifest.peerDependencies[name];
      manifest.dependencies = { ...manifest.dependencies, [name]: specifier };
    }
  }
  return manifest;
}

function installProject(options) {
  const linksFolder = path.join(__dirname, "archives");
  const links = writeArchives(process.cwd(), linksFolder, standIns);
  checkSources(standIns, { ...project, options }, links, linksFolder);
  if (projectScripts === "no-install") return;
  const install = projectProgram === "pnpm" ? installWithPnpm : installWithNpm;
  install(process.cwd(), links, options.map(quote).join(" "), linksFolder);
}

function linkProject() {
  const sources = standIns.flatMap((standIn) => standIn.sources);
  if (projectScripts === "no-install" && listLostSources(sources, project).length === 0) return;
  standIns.forEach(pack);
  if (projectScripts !== "postponed") {
    installProject(projectOptions);
  } else if (projectProgram === "pnpm") {
    // The install then runs all scripts. `pnpm rebuild` would install the pinned versions again.
    removeUnbuiltPnpmPackages(process.cwd());
    installProject(projectOptions);
  } else {
    // A member's script must wait until the member's own copy of the package is gone.
    installProject([...projectOptions, "--ignore-scripts"]);
    runPostponedNpmScripts(process.cwd(), projectOptions.map(quote).join(" "));
  }
}

function leaveArchive(standIn) {
  // pnpm would otherwise install the pinned versions again before it runs a script.
  process.env.pnpm_config_verify_deps_before_run = "false";
  inScratchFolder((scratch) => {
    const file = build(standIn, scratch, (other) => findArchive(other.archiveFolder));
    fs.mkdirSync(standIn.archiveFolder, { recursive: true });
    fs.copyFileSync(file, path.join(standIn.archiveFolder, path.basename(file)));
  });
}

try {
  if (process.argv[2] === "build") leaveArchive(standIns.find(({ name }) => name === process.argv[3]));
  else linkProject();
} catch (error) {
  // A stack trace would push the installer's own words out of the end of the log.
  console.error(error.message);
  process.exitCode = 1;
}
