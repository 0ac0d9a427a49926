"""How Go projects keep their tests, and what ``go test`` prints."""

import posixpath
import re
from collections import Counter
from collections.abc import Collection, Iterator

from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import Change, FileRole
from bot.toolchains.suites.conventions import OutputReader, RunCounts, SuiteConventions

_PACKAGE_RESULT = re.compile(r"^(?:ok  |FAIL|\?   )\t\S+.*", re.MULTILINE)
_TEST_START = re.compile(r"=== RUN   (\S+)$", re.MULTILINE)
_TEST_RESULT = re.compile(r"--- (PASS|FAIL|SKIP): (\S+) \([\d.]+s\)$", re.MULTILINE)
_AFFECTS_OTHER_TESTS = re.compile(r"\bfunc\s+(?:TestMain|init)\b|\.Exit\(")


def _list_summaries(output: str) -> Iterator[RunCounts | None]:
    packages = _PACKAGE_RESULT.findall(output)
    if not packages:
        return
    results = _TEST_RESULT.findall(output)
    started = Counter(_TEST_START.findall(output))
    if all(line.endswith(("[no test files]", "[no tests to run]")) for line in packages):
        yield RunCounts()
    elif started and started == Counter(name for _, name in results):
        outcomes = Counter(outcome for outcome, _ in results)
        yield RunCounts(passed=outcomes["PASS"], failed=outcomes["FAIL"], skipped=outcomes["SKIP"])
    else:
        # Without -v, Go names only the tests that fail.
        yield None


def _refine_role(path: str, role: FileRole, change: Change, _calls: Collection[Call]) -> FileRole:
    folder, name = posixpath.split(path)
    if name == "go.mod" and _list_ignored(change.before.read_text(path)) != _list_ignored(
        change.after.read_text(path)
    ):
        return FileRole.UNTOLD
    if path in change.before.paths:
        return role
    if name.endswith("_test.go") and _AFFECTS_OTHER_TESTS.search(change.after.read_text(path)):
        return FileRole.CONFIGURATION
    # `go test ./...` leaves out a folder that has become a module of its own.
    if name == "go.mod" and any(
        other.startswith(f"{folder}/") and other.endswith("_test.go")
        for other in change.before.paths
    ):
        return FileRole.CONFIGURATION
    return role


def _list_ignored(manifest: str) -> list[str]:
    return re.findall(r"^ignore\b *(\([^)]*|.*)", manifest, re.MULTILINE)


GO_SUITE = SuiteConventions(
    source_suffixes=(".go",),
    test_patterns=("*_test.go",),
    readers={
        "go": OutputReader(
            _list_summaries,
            r"--- FAIL: (\S+) \(|^FAIL\t(\S+ \[(?:build|setup) failed\])",
            needs_whole_output=True,
        )
    },
    refine_role=_refine_role,
)
