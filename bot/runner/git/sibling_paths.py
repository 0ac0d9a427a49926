"""Finds the siblings that a manifest names by their path. Such a path exists only beside the runner's workspace."""

import posixpath
import re
from collections.abc import Iterable
from pathlib import Path

_RELATIVE_PATH_PATTERN = re.compile(r"(?<![\w/.-])(?:\./+)*((?:\.\./+)+[\w.-]+)")
_ROOT_VARIABLE_PATTERN = re.compile(r"\{[\w:]+\}/")
"""Matches a variable for the project's folder, such as ``${PROJECT_ROOT}/`` or ``{root:uri}/``."""


def find_named_siblings(path: str, text: str, siblings: Iterable[Path]) -> set[Path]:
    """Return those of the folders ``siblings`` that the manifest at ``path`` names in ``text``."""
    if path == ".gitmodules":  # Its relative addresses are on GitHub.
        return set()
    text = _ROOT_VARIABLE_PATTERN.sub(" ", re.sub(r"\\+", "/", text)).casefold()
    # The paths in `.cargo/config.toml` begin in the folder above its own.
    folder = posixpath.dirname(path.removesuffix("/config.toml"))
    targets = {
        posixpath.normpath(posixpath.join(folder, relative))
        for relative in _RELATIVE_PATH_PATTERN.findall(text)
    }
    return {
        sibling
        for sibling in siblings
        if f"../{sibling.name.casefold()}" in targets
        or re.search(rf"{re.escape(sibling.as_posix().casefold())}(?![\w.-])", text)
    }
