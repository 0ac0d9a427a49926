"""Lists the packages that differ between two commits. The test install of pins and the guard of their move use this."""

from collections.abc import Collection, Iterator

from bot.record.pins import PackageChange
from bot.toolchains.submodules import Submodules
from bot.toolchains.table import TOOLCHAINS, is_manifest
from bot.toolchains.toolchain import ProjectFiles, ResolvedPackage

SUBMODULE_SOURCE = "submodule"
_DEFAULT_SOURCES = {toolchain.default_source for toolchain in TOOLCHAINS} - {""}


def list_package_changes(before: ProjectFiles, after: ProjectFiles) -> set[PackageChange]:
    """List the versions that any file has gained or lost. Files that are the same in both need not be given."""
    changes = set(_compare_packages(_list_submodules(before), _list_submodules(after)))
    for path, text in after.texts.items():
        if (old_text := before.texts.get(path, "")) != text:
            changes.update(_compare_packages(_list_packages(path, old_text), _list_packages(path, text)))
    return changes


def changes_only_packages(
    before: ProjectFiles, after: ProjectFiles, changed_paths: Collection[str], pins: Collection[tuple[str, str]]
) -> bool:
    """Return whether a commit only moves ``pins``, apart from what ``list_package_changes`` shows.

    Each pin is the name of its toolchain and of its package.
    """
    unjudged = set(changed_paths)
    for toolchain in TOOLCHAINS:
        packages = {package for name, package in pins if name == toolchain.name}
        paths = {path for path in changed_paths if path in after.texts and is_manifest(path, [toolchain])}
        if isinstance(toolchain, Submodules):
            paths.update(after.submodules.keys() & changed_paths)
        if not (packages and paths):
            continue
        if not toolchain.moves_only_pins(_select_files(before, paths), _select_files(after, paths), packages):
            return False
        unjudged -= paths
    return not unjudged


def _select_files(files: ProjectFiles, paths: Collection[str]) -> ProjectFiles:
    return ProjectFiles(
        texts={path: text for path, text in files.texts.items() if path in paths},
        submodules={path: commit for path, commit in files.submodules.items() if path in paths},
    )


def _list_submodules(files: ProjectFiles) -> set[ResolvedPackage]:
    return {ResolvedPackage(path, commit, SUBMODULE_SOURCE) for path, commit in files.submodules.items()}


def _list_packages(path: str, text: str) -> set[ResolvedPackage]:
    readers = (toolchain for toolchain in TOOLCHAINS if is_manifest(path, [toolchain]))
    return {package for toolchain in readers for package in toolchain.list_packages(path, text)}


def _compare_packages(old: set[ResolvedPackage], new: set[ResolvedPackage]) -> Iterator[PackageChange]:
    sources_by_name: dict[str, set[str]] = {}
    for package in old:
        sources_by_name.setdefault(package.name, set()).add(package.source)
    known_sources = _DEFAULT_SOURCES | {package.source for package in old}
    for package in old - new:
        yield PackageChange(package.name, package.version, package.source, is_removed=True)
    for package in new - old:
        has_new_source = package.source not in sources_by_name.get(package.name, known_sources)
        yield PackageChange(
            package.name, package.version, package.source, package.digest, has_new_source=has_new_source
        )
