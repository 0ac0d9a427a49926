"""Presents who uses whom as data for the map, ``ecos graph`` and ``ecos scan``."""

from collections.abc import Iterable
from typing import TypedDict

from bot.state.feature_tables.uses import Use, find_newer_target
from bot.state.model import State
from bot.toolchains.git_addresses import is_commit_id


class UseRow(TypedDict):
    library: str
    user: str
    folder: str
    package: str
    pin: str
    """The version, or the branch or tag with its commit. It may be unknown."""
    behind: str | None
    """The version or commit of the library's default branch, if the pin is known to be behind that."""
    follows_branch: bool


def describe_uses(state: State, uses: Iterable[Use]) -> list[UseRow]:
    """Return a row for each of ``uses``, ordered by library."""
    rows: list[UseRow] = [
        {
            "library": str(state.repositories[use.library].snapshot.name),
            "user": str(state.repositories[use.user].snapshot.name),
            "folder": use.folder,
            "package": use.package,
            "pin": _format_pin(use),
            "behind": _shorten_commit(find_newer_target(state, use)) or None,
            "follows_branch": use.follows_branch,
        }
        for use in uses
    ]
    return sorted(rows, key=lambda row: (row["library"].casefold(), row["user"].casefold()))


def _format_pin(use: Use) -> str:
    ref = "" if use.ref == "HEAD" or use.current.startswith(use.ref) else use.ref
    return f"{ref} {_shorten_commit(use.current)}".strip()


def _shorten_commit(text: str) -> str:
    return text[:7] if is_commit_id(text) else text
