"""Describes the packages of Python's files in one form, for a review and for the guard."""

import re
from collections.abc import Collection
from hashlib import sha256

from bot.toolchains.python.requirements import Requirement
from bot.toolchains.toolchain import ResolvedPackage


def describe_git_requirement(requirement: Requirement) -> ResolvedPackage:
    source = describe_source(requirement.address, requirement.folder)
    return ResolvedPackage(requirement.package, requirement.wanted or "HEAD", source)


def describe_source(address: str, folder: str = "") -> str:
    """Return ``address`` without credentials and optional endings, and with the package's ``folder`` there."""
    plain = re.sub(r"^(?:git\+)?(\w+://)(?:[^/\\?#]*@)?", r"\1", address).rstrip("/").removesuffix(".git")
    return f"{plain}#subdirectory={folder}" if folder else plain


def build_digest(parts: Collection[str]) -> str:
    return sha256(ascii(sorted(parts)).encode()).hexdigest()[:32] if parts else ""
