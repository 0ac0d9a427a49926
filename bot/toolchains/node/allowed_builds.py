"""Reads the keys with which pnpm lets one version or commit of a package run its build scripts."""

from collections.abc import Collection

from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.node.specifiers import VERSION_PATTERN, convert_archive, parse_git_specifier, read_folder, read_ref
from bot.toolchains.unchecked import Table

BUILD_SETTINGS = ("allowBuilds", "onlyBuiltDependencies", "permissions")


def split_key(key: str) -> tuple[str, str]:
    """Return the name in a key such as ``@acme/lib@1.0.0``, and the version or address, if it has one."""
    name, _, version = key[1:].partition("@")
    return key[:1] + name, version


def mask_allowed_versions(settings: Table, packages: Collection[str]) -> Table:
    """Return ``settings`` without what a move changes in these keys: commits, and the versions of ``packages``."""

    def mask(key: object) -> object:
        name, version = split_key(str(key))
        specifier = convert_archive(version)
        if (address := parse_git_specifier(specifier)) and is_commit_id(read_ref(specifier)):
            return name, address, read_folder(specifier)
        return (name,) if name in packages and VERSION_PATTERN.fullmatch(version) else key

    def mask_entries(value: object) -> object:
        if isinstance(value, dict):
            return [(mask(key), mask_entries(entry) if key == "rules" else entry) for key, entry in value.items()]
        return tuple(map(mask, value)) if isinstance(value, list) else value

    return {key: mask_entries(value) if key in BUILD_SETTINGS else value for key, value in settings.items()}
