"""Tells a file's role from its path."""

import posixpath
import re
from collections.abc import Collection, Iterable
from pathlib import PurePosixPath

from bot.toolchains.suites.change import FileRole
from bot.toolchains.table import SUITES, is_manifest


def _compile_patterns(patterns: Iterable[str]) -> re.Pattern[str]:
    choices = "|".join(re.escape(pattern).replace(r"\*", "[^/]*") for pattern in patterns)
    return re.compile(f"(?:.*/)?(?:{choices})", re.DOTALL)


SOURCE_SUFFIXES = tuple(suffix for suite in SUITES for suffix in suite.source_suffixes)
_TEST_FILE = _compile_patterns(pattern for suite in SUITES for pattern in suite.test_patterns)
_CONFIGURATION = _compile_patterns(pattern for suite in SUITES for pattern in suite.configuration_patterns)
_CERTAIN_FOLDER = re.compile(
    r"__(?:tests|snapshots|fixtures)__|test[-_]?(?:data|fixtures|utils?|helpers?)|(?:.+[-_.](?:unit)?)?tests"
)
_TOP_FOLDERS = ("spec", "specs", "testing", "e2e", "cypress")
_TOP_DATA_FOLDERS = ("fixtures", "golden", "goldens", "snapshots")


class Layout:
    """The places in which a project keeps its tests."""

    def __init__(self, paths: Collection[str]) -> None:
        self._paths = paths
        self._folders_with_tests = {
            folder for path in paths if _TEST_FILE.fullmatch(path) for folder in PurePosixPath(path).parents
        }

    def find_role(self, path: str) -> FileRole:
        if _CONFIGURATION.fullmatch(path):
            return FileRole.CONFIGURATION
        folders = PurePosixPath(path).parents
        # The dependencies of tests stay the new ones. A manifest further down is a test's data.
        if is_manifest(path) and not any(map(self._is_test_folder, folders[1:])):
            is_data = any(map(self._is_test_folder, folders)) and path.endswith(SOURCE_SUFFIXES)
            return FileRole.TEST if is_data else FileRole.NEITHER
        if _TEST_FILE.fullmatch(path) or any(map(self._is_test_folder, folders)):
            return FileRole.TEST
        if path.endswith(SOURCE_SUFFIXES):
            return FileRole.CODE
        return FileRole.TEST if any(map(self._is_data_folder, folders)) else FileRole.NEITHER

    def belongs_to_tests(self, folder: str) -> bool:
        """Return whether ``folder`` holds tests or their data, or lies in a folder that does."""
        path = PurePosixPath(folder)
        return any(self._is_test_folder(part) or self._is_data_folder(part) for part in (path, *path.parents))

    def _is_data_folder(self, folder: PurePosixPath) -> bool:
        return folder.name.lower() in _TOP_DATA_FOLDERS and self._is_at_top(folder)

    def _is_test_folder(self, folder: PurePosixPath) -> bool:
        name = folder.name.lower()
        if name == "test":
            # `django/test/` is a part of the product.
            return folder in self._folders_with_tests or self._is_at_top(folder)
        if name in _TOP_FOLDERS:
            return folder in self._folders_with_tests and self._is_at_top(folder)
        if name.endswith(("_tests", "-tests")):
            return folder in self._folders_with_tests
        return _CERTAIN_FOLDER.fullmatch(name) is not None

    def _is_at_top(self, folder: PurePosixPath) -> bool:
        """Return whether ``folder`` is in the root of the repository or of a package, or is ``src/test``."""
        parent = posixpath.dirname(folder)
        manifests = (f"{parent}/{name}" for suite in SUITES for name in suite.package_manifests)
        return not parent or folder.match("src/test") or any(path in self._paths for path in manifests)
