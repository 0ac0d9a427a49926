"""Renders the part of a prompt that says what lies beside the workspace, and what ecos has linked."""

from collections.abc import Sequence
from dataclasses import dataclass

_INTRODUCTION = """\
## Other repositories

These folders have the files of repositories that this work builds on. Read them, but do not change them:
changes there are undone before the tests, and never published.
"""
_LINKED = "ecos has linked it already: your commands and the tests use this code in place of the pinned `{package}`."
_NOT_LINKED = """\
The tests will use this code in place of the pinned `{package}`.
  Your commands may lack it, since the set-up of this workspace has failed."""
_LINK_RULE = """\
  Do not install or link it yourself, and leave its version in manifests, lock files and submodules as it is:
  ecos moves that pin. If the new code needs other versions of further packages, let this project allow them too."""
_PATH_RULE = "Add no path to these folders to a manifest or lock file: no other checkout has them.\n"


@dataclass(frozen=True, slots=True)
class SiblingNote:
    """What an agent is told of one sibling."""

    name: str
    commit: str
    is_unmerged: bool = False
    package: str = ""
    """The pinned package for which the sibling stands in, if there is one."""


def render_siblings_section(siblings: Sequence[SiblingNote], *, is_set_up: bool) -> str:
    entries = "".join(f"- {_describe_sibling(sibling, is_set_up=is_set_up)}\n" for sibling in siblings)
    return f"{_INTRODUCTION}\n{entries}\n{_PATH_RULE}"


def _describe_sibling(sibling: SiblingNote, *, is_set_up: bool) -> str:
    content = "unmerged work" if sibling.is_unmerged else "its base branch"
    sentence = f"`../{sibling.name}` has {content} at commit {sibling.commit[:12]}."
    if not sibling.package:
        return sentence
    link = _LINKED if is_set_up else _NOT_LINKED
    return f"{sentence} {link.format(package=sibling.package)}\n{_LINK_RULE}"
