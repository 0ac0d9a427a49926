// Lets siblings stand in for packages: `node link.cjs PROGRAM SCRIPTS OPTION...`, in the working tree.
//
// PROGRAM is `npm` or `pnpm`, and gets the OPTIONs. SCRIPTS is `postponed` if the set-up has left out the install
// scripts for the link to run them, and else `as-usual`.
//
// Each sibling of stand-ins.json is built and packed in a temporary copy, as for a release. The archives are then
// installed in place of the pinned packages. Neither the siblings nor the project's tracked files change.
"use strict";

const { execSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");

const [projectProgram, projectScripts, ...projectOptions] = process.argv.slice(2);
const standIns = readJson(path.join(__dirname, "stand-ins.json"));
const archives = new Map();

function readJson(file) {
  return JSON.parse(fs.readFileSync(file, "utf8").replace(/^\uFEFF/, ""));
}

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
    fs.rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
  }
}

function findArchive(folder) {
  return path.join(folder, fs.readdirSync(folder).find((file) => file.endsWith(".tgz")));
}

// Return the archive of a stand-in. In a circle of dependencies, the one that is still being built has none.
function pack(standIn) {
  if (!archives.has(standIn)) {
    archives.set(standIn, undefined);
    archives.set(standIn, inScratchFolder((scratch) => build(standIn, scratch)));
  }
  return archives.get(standIn);
}

// Return whether `specifier` is an alias that gives the name of `standIn` to another package.
function isOtherPackage(specifier, standIn) {
  const target = /^npm:(@?[^@]+)/.exec(specifier)?.[1];
  return target !== undefined && target !== standIn.name && target !== standIn.packageName;
}

// The registry that a sibling's .npmrc gives to a scope does not count where its archive is installed.
function refuseUnknownRegistries(standIn) {
  const file = path.join(standIn.folder, ".npmrc");
  const settings = fs.existsSync(file) ? fs.readFileSync(file, "utf8") : "";
  const readSetting = (key) =>
    projectOptions.findLast((option) => option.replace(/^--(config\.)?/, "").startsWith(`${key}=`))?.split("=")[1] ??
    execSync(`${projectProgram} config get ${quote(key)}`).toString().trim().replace(/^undefined$/, "");
  for (const [, scope, address] of settings.matchAll(/^\s*(@[\w.-]+):registry\s*=\s*"?([^\s"]+?)\/?"?\s*$/gm)) {
    const name = standIn.newDependencies.find((dependency) => dependency.startsWith(`${scope}/`));
    if (name && !readSetting(`${scope}:registry`) && readSetting("registry").replace(/\/$/, "") !== address) {
      console.error(
        `ecos cannot link ${standIn.name}, since it would get ${name} from another registry than its .npmrc names. ` +
          `Set ${scope}:registry in the .npmrc of this project too.`,
      );
      process.exit(1);
    }
  }
}

function build(standIn, scratch) {
  const folder = path.join(scratch, "package");
  // A person's clone also has a history and installed packages.
  const isClone = fs.existsSync(path.join(standIn.folder, ".git"));
  const filter = (file) => !(isClone && [".git", "node_modules"].includes(path.basename(file)));
  fs.cpSync(standIn.folder, folder, { recursive: true, verbatimSymlinks: true, filter });
  const manifestFile = path.join(folder, "package.json");
  // A package that is only ever installed from git may lack a name or a version, which an archive needs.
  const manifest = { name: standIn.name, version: "0.0.0", ...readJson(manifestFile) };
  fs.rmSync(manifestFile);
  fs.writeFileSync(manifestFile, JSON.stringify(manifest, null, 2));

  const program = fs.existsSync(path.join(folder, "pnpm-lock.yaml")) ? "pnpm" : "npm";
  const scripts = manifest.scripts ?? {};
  if (scripts.build || scripts.prepare || scripts.prepack || program === "pnpm") {
    const needed = { ...manifest.dependencies, ...manifest.devDependencies, ...manifest.peerDependencies };
    const isNeeded = (other) => other.name in needed && !isOtherPackage(needed[other.name], other);
    const others = standIns.filter((other) => isNeeded(other) && pack(other));
    const options = projectOptions.filter((option) => /^--(ignore-scripts$|(@.*:)?registry=)/.test(option));
    install(program, folder, path.join(scratch, "links"), others, options);
    if (scripts.build) run(folder, `${program} run build`);
  }
  run(folder, `${program} pack --pack-destination ..`);
  return fs.readFileSync(findArchive(scratch));
}

// Install the dependencies of the project in `folder`, with the stand-ins `chosen`. Their files go to `linksFolder`.
function install(program, folder, linksFolder, chosen, options) {
  fs.rmSync(linksFolder, { recursive: true, force: true });
  fs.mkdirSync(linksFolder, { recursive: true });
  const prefix = path.relative(folder, linksFolder).replaceAll(path.sep, "/");
  const links = chosen.map((standIn, index) => {
    // With the commit in its name, no cache takes an archive for an earlier one.
    const file = `${prefix}/${index}-${standIn.commit}.tgz`;
    fs.writeFileSync(path.join(folder, file), pack(standIn));
    return { ...standIn, file };
  });
  (program === "pnpm" ? installWithPnpm : installWithNpm)(folder, links, options.map(quote).join(" "), prefix);
}

function installWithNpm(folder, links, options) {
  const specifiers = links.map((link) => `${link.name}@file:${link.file}`);
  // --force accepts a version outside the range of a peer dependency.
  run(folder, ["npm install", ...specifiers, options, "--no-save --force --no-audit --no-fund"].join(" "));
  if (links.length === 0) return;
  // A dependent whose range excludes the stand-in got a copy of its own. Without it, Node finds the stand-in.
  for (const [location, installed] of Object.entries(readInstalled(folder))) {
    const link = links.find(({ name }) => location.endsWith(`/node_modules/${name}`));
    if (!link || location.startsWith("..") || link.exceptions.includes(location)) continue;
    if (!isOtherPackage(`npm:${installed.name ?? link.name}`, link)) {
      fs.rmSync(path.join(folder, location), { recursive: true, force: true });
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
      fs.cpSync(path.join(scratch, "package"), installed, { recursive: true });
    });
  }
  run(folder, `npm rebuild ${options}`);
  run(folder, "npm run --if-present prepare");
}

// Without its lock file, pnpm keeps the versions that are installed, and a hook can replace specifiers.
function installWithPnpm(folder, links, options, prefix) {
  const replacements = links.map((link) => ({ ...link, specifier: `file:${path.resolve(folder, link.file)}` }));
  const hook = `${isOtherPackage}
    module.exports = { hooks: { readPackage: (manifest) =>
    (${replaceSpecifiers})(manifest, ${JSON.stringify(replacements)}) } };`;
  fs.writeFileSync(path.join(folder, prefix, "hook.cjs"), hook);
  // pnpm notes there each release that is less than a day old.
  const settingsFile = path.join(folder, "pnpm-workspace.yaml");
  const settings = fs.existsSync(settingsFile) ? fs.readFileSync(settingsFile) : undefined;
  try {
    const isInstalled = fs.existsSync(path.join(folder, "node_modules"));
    if (!isInstalled && fs.existsSync(path.join(folder, "pnpm-lock.yaml"))) {
      const others = options.replace(quote("--ignore-scripts"), "");
      run(folder, `pnpm install --frozen-lockfile --ignore-scripts ${others}`);
    }
    const hookOptions = `--config.lockfile=false --config.global-pnpmfile=${prefix}/hook.cjs`;
    run(folder, `pnpm install --no-frozen-lockfile ${options} ${hookOptions}`);
  } finally {
    if (settings) fs.writeFileSync(settingsFile, settings);
    else fs.rmSync(settingsFile, { force: true });
  }
}

// pnpm builds only the packages that it adds. Its list of the installed versions stays.
function removeUnbuiltPnpmPackages(folder) {
  const packages = path.join(folder, "node_modules/.pnpm");
  for (const name of fs.existsSync(packages) ? fs.readdirSync(packages) : []) {
    if (name !== "lock.yaml") fs.rmSync(path.join(packages, name), { recursive: true, force: true });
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

function linkProject(options) {
  install(projectProgram, process.cwd(), path.join(__dirname, "archives"), standIns, options);
}

standIns.forEach(refuseUnknownRegistries);
standIns.forEach(pack);
if (projectScripts !== "postponed") {
  linkProject(projectOptions);
} else if (projectProgram === "pnpm") {
  // The install then runs all scripts. `pnpm rebuild` would install the pinned versions again.
  removeUnbuiltPnpmPackages(process.cwd());
  linkProject(projectOptions);
} else {
  // A member's script must wait until the member's own copy of the package is gone.
  linkProject([...projectOptions, "--ignore-scripts"]);
  runPostponedNpmScripts(process.cwd(), projectOptions.map(quote).join(" "));
}
