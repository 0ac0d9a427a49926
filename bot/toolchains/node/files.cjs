// Reads, copies and removes files for the scripts of links and moves.
//
// On Windows, if a path has an accent, Node's own cpSync kills the process (22) and its rmSync removes nothing (24).
"use strict";

const fs = require("node:fs");
const path = require("node:path");

const RETRY_DELAYS_MS = [100, 200, 400, 800];

function readJson(file) {
  return JSON.parse(fs.readFileSync(file, "utf8").replace(/^\uFEFF/, ""));
}

// Copy the content of `source` into `destination`, except what has one of `skippedNames`. Links stay links.
function copyFolder(source, destination, skippedNames = []) {
  if (!isRealFolder(destination)) removeTree(destination);
  fs.mkdirSync(destination, { recursive: true });
  for (const name of fs.readdirSync(source)) {
    if (skippedNames.includes(name)) continue;
    const from = path.join(source, name);
    const to = path.join(destination, name);
    const status = fs.lstatSync(from);
    if (status.isDirectory()) {
      copyFolder(from, to, skippedNames);
    } else {
      removeTree(to);
      if (status.isSymbolicLink()) fs.symlinkSync(fs.readlinkSync(from), to);
      else if (status.isFile()) fs.copyFileSync(from, to);
    }
  }
}

// Remove a file or a whole folder if it exists. No link is followed.
function removeTree(file) {
  const status = fs.lstatSync(file, { throwIfNoEntry: false });
  if (status?.isDirectory()) {
    for (const name of fs.readdirSync(file)) removeTree(path.join(file, name));
    retryWhileBusy(() => fs.rmdirSync(file));
  } else if (status) {
    retryWhileBusy(() => fs.unlinkSync(file));
  }
}

// Return the result of `action`, and put `files` back as they are now.
function restoreAfter(files, action) {
  const contents = new Map(files.map((file) => [file, fs.existsSync(file) ? fs.readFileSync(file) : undefined]));
  try {
    return action();
  } finally {
    for (const [file, content] of contents) {
      if (!content) removeTree(file);
      else if (!fs.existsSync(file) || !fs.readFileSync(file).equals(content)) fs.writeFileSync(file, content);
    }
  }
}

function isRealFolder(file) {
  return fs.lstatSync(file, { throwIfNoEntry: false })?.isDirectory();
}

// A virus scanner keeps a new file open for a moment.
function retryWhileBusy(action) {
  for (const delay of RETRY_DELAYS_MS) {
    try {
      return action();
    } catch (error) {
      if (!["EBUSY", "EPERM", "ENOTEMPTY"].includes(error.code)) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delay);
    }
  }
  return action();
}

module.exports = { copyFolder, readJson, removeTree, restoreAfter };
