"""Finds the packages of a workspace that a call of cargo builds."""

import posixpath
from collections.abc import Iterator

from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import CommitFiles
from bot.toolchains.unchecked import as_list, as_table, get_text, parse_toml
from bot.toolchains.workspaces import list_commit_members

_MANIFEST = "Cargo.toml"


def list_cargo_reach(call: Call, files: CommitFiles) -> Iterator[str]:
    """Yield the folder of the manifest that ``call`` starts from, and those of the members that it selects."""
    path = call.locate([_MANIFEST, *call.list_values(("--manifest-path",))][-1])
    folder = posixpath.dirname(path)
    manifest = parse_toml(files.read_text(path))
    workspace = as_table(manifest, "workspace")
    chosen = call.list_values(("-p", "--package"))
    excluded = call.list_values(("--exclude",))
    patterns = workspace.get("members")
    if not (chosen or {"--workspace", "--all"} & set(call.words)):
        patterns = workspace.get("default-members", None if "package" in manifest else patterns)
    yield folder
    for member in list_commit_members(files, folder, _MANIFEST, as_list(patterns)):
        name = get_text(as_table(parse_toml(files.read_text(f"{member}/{_MANIFEST}")), "package"), "name")
        if name not in excluded and (not chosen or name in chosen):
            yield member
