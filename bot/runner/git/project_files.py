"""Reads the files of a commit that the table of toolchains knows."""

from collections.abc import Callable

from bot.runner.git.diff import SUBMODULE_MODE, read_blob_contents
from bot.runner.git.program import Git
from bot.runner.git.tree_entries import read_entries
from bot.toolchains.encoding import decode_manifest
from bot.toolchains.table import is_manifest
from bot.toolchains.toolchain import ProjectFiles

MAX_MANIFESTS = 500
"""The largest number of manifests that are read of one commit. Those nearest to the root come first."""


async def read_project_files(git: Git, commit: str, is_wanted: Callable[[str], bool] = is_manifest) -> ProjectFiles:
    """Read the names in the root of ``commit``, its manifests and lock files, and its submodules. Raises Outage."""
    names = set()
    manifest_ids = {}
    submodules = {}
    entries = await read_entries(git, commit)
    for path, (mode, object_id) in entries.items():
        names.add(path.partition("/")[0])
        if mode == SUBMODULE_MODE:
            submodules[path] = object_id
        elif mode.startswith("100") and is_wanted(path):
            manifest_ids[path] = object_id
    paths = sorted(manifest_ids, key=lambda path: path.count("/"))[:MAX_MANIFESTS]
    contents = await read_blob_contents(git, {manifest_ids[path] for path in paths}) if paths else {}
    texts = {path: decode_manifest(path, contents[manifest_ids[path]]) for path in paths}
    return ProjectFiles(names, texts, submodules, paths=entries.keys())
