"""Refuses the link of a module that needs a new dependency, and names a source that Go reads only in its own folder."""

import posixpath
import re

from bot.toolchains.go.module_file import parse_module_file, read_go_version
from bot.toolchains.go.workspace import MANIFEST, WORKSPACE_FILE, map_offered_modules, read_file, read_modules
from bot.toolchains.project_command import Command
from bot.toolchains.source_files import SET_UP
from bot.toolchains.sources import ALL_PACKAGES, Source, refuse_link
from bot.toolchains.toolchain import LinkRequest, UnmergedLibrary

_ADVICE = "Let this project require that module itself, and repeat a `replace` that the library has for it."


def refuse_lost_sources(request: LinkRequest, unmerged_library: UnmergedLibrary) -> Command:
    """Return a command that fails if the link would fetch a namesake, and else none."""
    project = (*read_modules(request.files).values(), read_file(request.files, WORKSPACE_FILE))
    settled = {entry.module for file in project for entry in file.replacements}
    settled |= {other.pin.package for other in request.unmerged_libraries}
    # The name of a module of the library's own repository leads to that repository.
    settled |= map_offered_modules(unmerged_library.library.files).keys()
    # A module lists all that it needs, also through other modules.
    required = read_file(unmerged_library.library.files, posixpath.join(unmerged_library.pin.folder, MANIFEST)).versions
    new = {
        module
        for module, version in required.items()
        if module not in settled and not any(_is_at_least(file.versions.get(module), version) for file in project)
    }
    lost = [source for source in _list_sources(unmerged_library) if source.packages in {ALL_PACKAGES, *new}]
    at_risk = {module for module in new if any(source.packages in (ALL_PACKAGES, module) for source in lost)}
    return (
        refuse_link(unmerged_library.pin.package, at_risk, (source.place for source in lost), _ADVICE)
        if at_risk
        else ()
    )


def _is_at_least(version: str | None, lowest: str) -> bool:
    return version is not None and read_go_version(version[1:])[:3] >= read_go_version(lowest[1:])[:3]


def _list_sources(unmerged_library: UnmergedLibrary) -> list[Source]:
    library = unmerged_library.library
    sources = []
    if re.search(r"\bGO(?:PROXY|NOPROXY|PRIVATE|ENV)=|-modfile\b", library.settings.get(SET_UP, "")):
        sources.append(Source(SET_UP))
    for path, text in library.files.texts.items():
        folder, name = posixpath.split(path)
        if name == WORKSPACE_FILE or (name == MANIFEST and folder == unmerged_library.pin.folder):
            file = parse_module_file(text)
            sources += (Source(path, entry.module) for entry in file.replacements if entry.target != entry.module)
            for used in file.list_values("use"):
                member = posixpath.normpath(posixpath.join(folder, used, MANIFEST))
                sources.append(Source(path, read_file(library.files, member).get_value("module") or ALL_PACKAGES))
    return sources
