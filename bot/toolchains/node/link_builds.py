"""Works out how ``link.cjs`` builds an unmerged library.

That is where it installs, what it builds first, and against which siblings.
"""

from collections.abc import Iterable, Mapping, Sequence

from bot.basics.record import Record
from bot.toolchains.node.link_sources import read_all_members
from bot.toolchains.node.package_json import list_dependencies, read_manifest
from bot.toolchains.toolchain import UnmergedLibrary
from bot.toolchains.unchecked import Table, as_table, get_text


class BuildSteps(Record):
    """The steps of one build. Each folder is a path from the root of the library's repository."""

    install_folder: str
    build_folders: Sequence[str]
    """The folders whose script ``build`` runs, in this order."""
    needs: Sequence[str]
    """The packages of other siblings that stand in during the build."""


def prepare_build_steps(unmerged_library: UnmergedLibrary, unmerged_libraries: Sequence[UnmergedLibrary]) -> BuildSteps:
    files = unmerged_library.library.files
    folder = unmerged_library.pin.folder
    manifests = read_all_members(files) | {"": read_manifest(files)}
    install_folder = "" if folder in manifests else folder
    if install_folder:
        manifests = {folder: read_manifest(unmerged_library.package_files)}
    with_script = {path for path, manifest in manifests.items() if get_text(as_table(manifest, "scripts"), "build")}
    folders = _sort_members(folder, manifests, set()) if folder and folder in with_script else [install_folder]
    others = [other for other in unmerged_libraries if other.library.repository != unmerged_library.library.repository]
    return BuildSteps(
        install_folder=install_folder,
        build_folders=[path for path in folders if path in with_script],
        needs=_list_needs(manifests.values(), others),
    )


def _sort_members(folder: str, manifests: Mapping[str, Table], seen: set[str]) -> list[str]:
    """Return ``folder`` after the folders of the workspace that it depends on."""
    seen.add(folder)
    required = dict(list_dependencies(manifests[folder]))
    ordered = []
    for other, manifest in manifests.items():
        if other not in seen and get_text(manifest, "name") in required:
            ordered += _sort_members(other, manifests, seen)
    return [*ordered, folder]


def _list_needs(manifests: Iterable[Table], unmerged_libraries: Iterable[UnmergedLibrary]) -> list[str]:
    """Return those of ``unmerged_libraries`` that an install of ``manifests`` brings, also through one another."""
    offered = {
        unmerged_library.pin.package: read_manifest(unmerged_library.package_files)
        for unmerged_library in unmerged_libraries
    }
    needs = set()
    waiting = list(manifests)
    while waiting:
        for name, specifier in list_dependencies(waiting.pop()):
            if name in offered and name not in needs and not _is_other_package(specifier, name, offered[name]):
                needs.add(name)
                waiting.append({**offered[name], "devDependencies": {}})
    return sorted(needs)


def _is_other_package(specifier: str, name: str, manifest: Table) -> bool:
    """Return whether ``specifier`` is an alias that gives ``name`` to another package than that of ``manifest``."""
    own_aliases = (f"npm:{name}@", f"npm:{get_text(manifest, 'name')}@")
    return specifier.startswith("npm:") and not f"{specifier}@".startswith(own_aliases)
