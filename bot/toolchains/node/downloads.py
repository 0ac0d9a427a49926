"""Says which package a lock file's entry downloads, and from where."""

import hashlib
import json
import re
from collections.abc import Iterable
from copy import replace

from bot.toolchains.node.specifiers import VERSION_PATTERN, parse_git_specifier, read_folder, read_ref
from bot.toolchains.toolchain import ResolvedPackage

DEFAULT_REGISTRY = "registry"
"""The source of an entry without an address, which comes from the registry that the user has configured."""
_CREDENTIALS_PATTERN = re.compile(r"(?<=://)[^/\\?#]*@")


def identify_download(name: str, version: str, address: str) -> ResolvedPackage:
    """Return the package that is downloaded from ``address``, or from the user's registry if that is empty."""
    if repository := parse_git_specifier(address):
        return ResolvedPackage(name, read_ref(address), f"git {repository} {read_folder(address)}".rstrip())
    address = _CREDENTIALS_PATTERN.sub("", address)
    archive = re.escape(f"{name.rpartition('/')[2]}-{version}.tgz")
    # The second form is that of GitHub Packages.
    file = rf"(?:-|download)/(?:@[\w.-]+/)?{archive}|{re.escape(version)}/\w+"
    match = re.fullmatch(rf"(https?://[^?#]+?)/{re.escape(name)}/(?:{file})", address)
    if VERSION_PATTERN.fullmatch(version) and (match or not address):
        return ResolvedPackage(name, version, f"{DEFAULT_REGISTRY} {match[1]}" if match else DEFAULT_REGISTRY)
    return ResolvedPackage(name, version, f"address {address}")


def is_from_git(package: ResolvedPackage) -> bool:
    return package.source.startswith("git ")


def rename_package(package: ResolvedPackage, name: str) -> ResolvedPackage:
    """Return ``package`` as it is installed under ``name``. An alias for a registry's package is another source."""
    is_alias = name != package.name and package.source.startswith(DEFAULT_REGISTRY)
    source = f"alias of {package.name} in {package.source}" if is_alias else package.source
    return replace(package, name=name, source=source)


def add_digest(package: ResolvedPackage, content: object) -> ResolvedPackage:
    return replace(package, digest=hashlib.sha256(json.dumps(content, sort_keys=True).encode()).hexdigest()[:32])


def format_specifier(package: ResolvedPackage) -> str:
    """Return the specifier of exactly this package if it comes from a registry or from git, and else ``file:``."""
    if is_from_git(package):
        repository, _, folder = package.source.removeprefix("git ").partition(" ")
        return f"git://{repository}#{package.version}" + (folder and f"&path:{folder}")
    return package.version if package.source.startswith(DEFAULT_REGISTRY) else "file:"


def list_git_requirements(declared: Iterable[tuple[str, object]]) -> set[ResolvedPackage]:
    """List the packages from git among these names and specifiers."""
    return {identify_download(name, "", str(text)) for name, text in declared if parse_git_specifier(str(text))}


def list_registries(packages: Iterable[ResolvedPackage]) -> set[str]:
    return {DEFAULT_REGISTRY, *(package.source for package in packages if package.source.startswith(DEFAULT_REGISTRY))}
