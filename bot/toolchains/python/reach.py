"""Finds the projects that pytest reaches from its folder."""

import posixpath
import re
from collections.abc import Iterator
from fnmatch import fnmatchcase

from bot.toolchains.python.pytest_command import PYTEST_SETTINGS_FILES
from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import CommitFiles

_MAX_TESTS_READ = 200
_OPTIONS_WITH_PATH = ("--cov", "--ignore", "--ignore-glob", "--deselect", "--rootdir", "-c", "-k", "-m", "-o", "-p")
_TEST_FILE = re.compile(r"(?:.*/)?(?:test_[^/]*|[^/]*_test|conftest)\.py")
_IMPORT = re.compile(r"^[ \t]*(?:from|import) +(\w+)|\bsys\.path\b(.*)", re.MULTILINE)


def list_pytest_reach(call: Call, files: CommitFiles) -> Iterator[str]:
    """Yield where pytest starts to collect, the tests that it finds there, and the folders that these import."""
    settings = "\n".join(files.read_text(call.locate(name)) for name in PYTEST_SETTINGS_FILES)
    operands = (operand.partition("::")[0] for operand in call.list_operands(_OPTIONS_WITH_PATH))
    named = [path for path in map(call.locate, operands) if any(_is_within(other, path) for other in files.paths)]
    starts = named or [*map(call.locate, _read_setting(settings, "testpaths"))] or [call.folder]
    with_settings = Call((*call.words, *_read_setting(settings, "addopts")), call.folder)
    ignored = [*map(call.locate, with_settings.list_values(("--ignore", "--ignore-glob", "--deselect")))]
    ignored += (pattern for name in _read_setting(settings, "norecursedirs") for pattern in (name, f"*/{name}"))
    tests = sorted(
        path
        for path in filter(_TEST_FILE.fullmatch, files.paths)
        if any(_is_within(path, start) for start in starts)
        if not any(_is_within(path, pattern) for pattern in ignored)
    )
    yield from starts
    yield from (path for path in tests if posixpath.basename(path) != "conftest.py")
    yield from map(call.locate, _read_setting(settings, "pythonpath"))
    # The tests of a small project often lie beside its folder.
    imports = " ".join(map("".join, _IMPORT.findall("\n".join(map(files.read_text, tests[:_MAX_TESTS_READ])))))
    imported = {*map(call.locate, re.findall(r"[\w-]+", imports))}
    yield from imported.intersection(map(posixpath.dirname, files.paths))


def _read_setting(settings: str, key: str) -> list[str]:
    """Return the words of a setting of pytest, in TOML or INI."""
    values = re.findall(rf"^{key} *= *(\[[^\]]*|.*(?:\n[ \t]+.+)*)", settings, re.MULTILINE)
    return re.findall(r"""[^\s\[,"']+""", " ".join(values))


def _is_within(path: str, pattern: str) -> bool:
    return not pattern or fnmatchcase(f"{path}/", f"{pattern}/*")
