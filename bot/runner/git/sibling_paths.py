"""Finds the siblings that a manifest names by their path. Such a path exists only beside the runner's workspace."""

import json
import posixpath
import re
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from bot.toolchains.table import is_manifest
from bot.toolchains.unchecked import as_table, omit_keys

_OTHER_DEPENDENCY_FILES = (
    *("Pipfile", "Pipfile.lock", "poetry.lock", "pdm.lock", "yarn.lock"),
    *("Gemfile", "Gemfile.lock", "composer.json", "composer.lock"),
)
"""The manifests and lock files of package managers that the table of toolchains lacks."""
_RELATIVE_PATH_PATTERN = re.compile(r"(?<![\w/.-])(?:\./+)*((?:\.\./+)+[\w.-]+)")
_PATH_PREFIX_PATTERN = re.compile(r"\{[\w:]+\}/|(?:file://|(?<!\S)-e)(?=\.)")
"""Matches what may touch the start of a relative path: ``file://``, ``-e``, or a variable such as ``{root:uri}/``."""
_STRING_OR_COMMENT_PATTERN = re.compile(r"""("(?:\\.|[^"\\\n])*"|'[^'\n]*')|(?:#|^[ \t]*;|(?<!\S)//).*""", re.MULTILINE)


def is_dependency_file(path: str) -> bool:
    """Return whether the file ``path`` is a manifest or lock file, in which a path to a sibling is looked for."""
    return is_manifest(path) or posixpath.basename(path) in _OTHER_DEPENDENCY_FILES


def find_named_siblings(path: str, text: str, siblings: Iterable[Path]) -> set[Path]:
    """Return those of the folders ``siblings`` that the manifest at ``path`` names in ``text``."""
    if path == ".gitmodules":  # Its relative addresses are on GitHub.
        return set()
    text = _remove_comments_and_scripts(text)
    text = _PATH_PREFIX_PATTERN.sub(" ", re.sub(r"\\+", "/", text)).casefold()
    # The paths in `.cargo/config.toml` begin in the folder above its own.
    folder = posixpath.dirname(path.removesuffix("/config.toml"))
    targets = {
        posixpath.normpath(posixpath.join(folder, relative)) for relative in _RELATIVE_PATH_PATTERN.findall(text)
    }
    return {
        sibling
        for sibling in siblings
        if f"../{sibling.name.casefold()}" in targets
        or re.search(rf"{re.escape(sibling.as_posix().casefold())}(?![\w.-])", text)
    }


def _remove_comments_and_scripts(text: str) -> str:
    """Return a manifest without the parts in which a path is no dependency."""
    with suppress(ValueError, RecursionError):
        if document := as_table(json.loads(text.removeprefix("\ufeff"))):
            # JSON has no comments, so people write them under the key `//`.
            return json.dumps(omit_keys(document, ("scripts", "//")), ensure_ascii=False)
    return _STRING_OR_COMMENT_PATTERN.sub(r"\1", text)
