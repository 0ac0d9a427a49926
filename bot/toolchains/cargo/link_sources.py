"""Refuses the link of a crate that needs a new dependency, and names a source that cargo would not read."""

import posixpath
import re
from collections.abc import Iterator, Mapping

from bot.toolchains.cargo.lock import LOCK_FILE, list_entries
from bot.toolchains.cargo.manifest import MANIFEST, Declaration
from bot.toolchains.cargo.versions import read_lower_bound, read_numbers
from bot.toolchains.cargo.workspace import list_declared, map_crates
from bot.toolchains.project_command import Command
from bot.toolchains.source_files import SET_UP
from bot.toolchains.sources import ALL_PACKAGES, Source, refuse_link
from bot.toolchains.toolchain import LinkRequest, ProjectFiles, UnmergedLibrary
from bot.toolchains.unchecked import as_table, get_text, parse_toml

_SETTINGS_FILES = (MANIFEST, ".cargo/config.toml", ".cargo/config")
_ADVICE = "Give the address among the library's dependencies, or repeat that setting in this project."


def refuse_lost_sources(request: LinkRequest, unmerged_library: UnmergedLibrary) -> Command:
    """Return a command that fails if the link would take a namesake from the registry, and else none."""
    files = request.files
    in_root = {path: files.texts.get(path, "") for path in _SETTINGS_FILES}
    repeated = [setting for _, setting in _iter_settings(in_root)]
    settled = {other.pin.package for other in request.unmerged_libraries}
    lost = [
        source
        for source, setting in _iter_settings(unmerged_library.library.settings)
        if setting not in repeated and source.packages not in settled
    ]
    if re.search(r"--config\b|CARGO_(?:HOME|SOURCE|REGISTRIES)", unmerged_library.library.settings.get(SET_UP, "")):
        lost.append(Source(SET_UP))
    if not lost:
        return ()
    new = {item.crate for item in _list_needed(unmerged_library) if item.crate not in settled and _is_new(files, item)}
    # Each new crate may bring any other one along.
    known = {entry.name for entry in list_entries(files.texts.get(LOCK_FILE, "")) if entry.is_from_registry}
    places = [source.place for source in lost if source.packages in new or source.packages not in known]
    return refuse_link(unmerged_library.pin.package, new, places, _ADVICE) if new and places else ()


def _iter_settings(texts: Mapping[str, str]) -> Iterator[tuple[Source, object]]:
    """Yield each source that ``texts`` name, and what a project must have to replace it."""
    for path, text in texts.items():
        if not f"/{path}".endswith(tuple(f"/{name}" for name in _SETTINGS_FILES)):
            continue
        document = parse_toml(text)
        for table in (*map(as_table, as_table(document, "patch").values()), as_table(document, "replace")):
            for key, value in table.items():
                crate = get_text(as_table(value), "package") or re.split("[:@]", key.rpartition("#")[2])[0]
                yield Source(path, crate), crate
        if posixpath.basename(path) != MANIFEST:
            for key in ("source", "paths", "include"):
                if key in document:
                    yield Source(path, ALL_PACKAGES), (key, document[key])


def _list_needed(unmerged_library: UnmergedLibrary) -> list[Declaration]:
    """List what the crate takes from outside its repository, also through other crates there."""
    crates = map_crates(unmerged_library.library.files)
    needed = []
    reached = [name for name, crate in crates.items() if crate.folder == unmerged_library.pin.folder]
    for name in reached:
        for item in crates[name].dependencies:
            if "path" not in item.settings or item.crate not in crates:
                needed.append(item)
            elif item.crate not in reached:
                reached.append(item.crate)
    return needed


def _is_new(files: ProjectFiles, needed: Declaration) -> bool:
    """Return whether the project with ``files`` neither locks nor declares a version that is high enough."""
    locked = list_entries(files.texts.get(LOCK_FILE, ""))
    if not needed.is_from_registry:
        return all(entry.name != needed.crate for entry in locked)
    versions = [entry.version for entry in locked if entry.name == needed.crate and entry.is_from_registry]
    declared = (item for _, item in list_declared(files) if item.crate == needed.crate)
    if any(item.is_from_registry or item.keys[0] == "patch" for item in declared):
        return False
    lowest = read_numbers(read_lower_bound(needed.requirement))
    return not any(read_numbers(version) >= lowest for version in versions)
