"""Lists the packages that others can get from a repository by their name alone."""

import re
from collections.abc import Iterator

from bot.toolchains.cargo.workspace import map_crates
from bot.toolchains.go.workspace import map_offered_modules
from bot.toolchains.node.package_json import read_manifest
from bot.toolchains.node.pins import map_released_packages
from bot.toolchains.project_folders import enter_folder
from bot.toolchains.python.pins import find_released_packages, select_manifests
from bot.toolchains.python.requirements import read_package_version
from bot.toolchains.tags import VERSION_PATTERN
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.unchecked import get_text

_NAME_PATTERN = re.compile(r"@?[A-Za-z0-9][\w./~-]{0,200}", re.ASCII)


def map_offered_packages(files: ProjectFiles, *, is_fork: bool) -> dict[str, str]:
    """Return the version of each package by its name. The version is empty unless a manifest states it."""
    if is_fork:  # Its names lead to the original.
        return {}
    # A module on github.com is asked for by its address.
    modules = (module for module in map_offered_modules(files) if not module.startswith("github.com/"))
    versions = dict(_iter_registry_packages(files)) | dict.fromkeys(modules, "")
    return {
        name: version if re.fullmatch(VERSION_PATTERN, version) and not version.startswith("0.0.0") else ""
        for name, version in versions.items()
        if _NAME_PATTERN.fullmatch(name)
    }


def _iter_registry_packages(files: ProjectFiles) -> Iterator[tuple[str, str]]:
    for name, folder in find_released_packages(files).items():
        yield name, read_package_version(select_manifests(files, folder))
    for name, folder in map_released_packages(files).items():
        manifest = read_manifest(enter_folder(files, folder))
        if not manifest.get("private"):
            yield name, get_text(manifest, "version")
    for name, crate in map_crates(files).items():
        if crate.may_be_published:
            yield name, crate.version
