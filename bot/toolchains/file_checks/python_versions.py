"""Reads for which version of Python a file is written, as its project or the file itself states that."""

import re
from collections.abc import Iterable

from bot.toolchains.python.version_ranges import find_lower_bound

STATING_FILES = (
    *(".python-version", ".tool-versions", "mise.toml", ".mise.toml", "runtime.txt", "environment.yml", "pixi.toml"),
    *("pyproject.toml", "setup.cfg", "setup.py", "Pipfile", "ruff.toml", ".ruff.toml"),
)
"""The names of the files in which a project states its Python."""
_SETTING = re.compile(
    r"""(?: requires-python | python_requires | python_version | ^[ \t-]*python ) [ \t]* (?:=|(?=>))[ \t]* ["']?
    ([^"'\n]+)""",
    re.VERBOSE | re.MULTILINE,
)
_TARGET_OF_RUFF = re.compile(r"""target-version *= *["']py3(\d{1,2})\b""")
_BARE_VERSION = re.compile(r"(?m)^(?:#!.*\bpython|python[ \t]+|[a-z]+[-@]?)?3\.(\d{1,2})(?!\d)")
_MINOR_VERSION = re.compile(r"[\^~=]?3\.(\d{1,2})(?!\d)")
_SYNTAX_OF_3_12 = re.compile(r"(?m)^\s*(?:type \w+(?:\[.*\])? *=|(?:async def|def|class) \w+\[)")
_HEADER_CHARS = 2_000


def find_stated_minor_version(source: str, folders: Iterable[Iterable[str]]) -> int:
    """Return the N of the Python 3.N for which ``source`` is written, or 0 if nothing says so.

    ``folders`` has the texts of the ``STATING_FILES`` in each folder above it, the nearest first.
    """
    header = "".join(line for line in source[:_HEADER_CHARS].splitlines(keepends=True) if line.startswith("#"))
    for texts in ([header], *folders):
        if version := max(map(_read_minor_version, texts), default=0):
            return version
    return 12 if _SYNTAX_OF_3_12.search(source) else 0


def _read_minor_version(text: str) -> int:
    bounds = (find_lower_bound(version_range) or version_range for version_range in _SETTING.findall(text))
    stated = [match[1] for match in map(_MINOR_VERSION.match, bounds) if match]
    return max(map(int, (*stated, *_BARE_VERSION.findall(text), *_TARGET_OF_RUFF.findall(text))), default=0)
