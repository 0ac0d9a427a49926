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
_TEST_HEADING = re.compile(r"=== (?:RUN|PAUSE|CONT|NAME) *(\S*)")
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


def _ask_for_counts(command: tuple[str, ...]) -> tuple[str, ...]:
    # `-C` must stay the first option. GOFLAGS would reach scripts too, but hides the value of `go env -w`.
    options = {word.partition("=")[0] for word in command}
    if command[1:2] != ("test",) or options & {"-v", "-json", "-C"}:
        return command
    return (*command[:2], "-v", *command[2:])


def _shorten_output(output: str) -> str:
    """Remove what passed and skipped tests wrote, so that it does not crowd out the failures."""
    kept = dict(enumerate(output.splitlines(keepends=True)))
    line_numbers: dict[str, list[int]] = {}
    current_test = ""
    for number, line in list(kept.items()):
        if heading := _TEST_HEADING.match(line):
            current_test = heading[1]
            del kept[number]
        elif result := _TEST_RESULT.search(line):
            current_test = ""
            own_numbers = [*line_numbers.pop(result[2], []), number]
            if result[1] != "FAIL":
                for own_number in own_numbers:
                    del kept[own_number]
        elif _PACKAGE_RESULT.match(line):
            current_test = ""
            line_numbers.clear()
        else:
            line_numbers.setdefault(current_test, []).append(number)
    return "".join(kept.values())


def _refine_role(path: str, role: FileRole, change: Change, _calls: Collection[Call]) -> FileRole:
    folder, name = posixpath.split(path)
    if name == "go.mod" and _list_ignored(change.before.read_text(path)) != _list_ignored(change.after.read_text(path)):
        return FileRole.UNTOLD
    if path in change.before.paths:
        return role
    if name.endswith("_test.go") and _AFFECTS_OTHER_TESTS.search(change.after.read_text(path)):
        return FileRole.CONFIGURATION
    # `go test ./...` leaves out a folder that has become a module of its own.
    if name == "go.mod" and any(
        other.startswith(f"{folder}/") and other.endswith("_test.go") for other in change.before.paths
    ):
        return FileRole.CONFIGURATION
    return role


def _list_ignored(manifest: str) -> list[str]:
    return re.findall(r"^ignore\b *(\([^)]*|.*)", manifest, re.MULTILINE)


GO_SUITE = SuiteConventions(
    source_suffixes=(".go",),
    test_patterns=("*_test.go",),
    test_call_patterns=("go test",),
    readers={
        "go": OutputReader(
            _list_summaries,
            r"--- FAIL: (\S+) \(|^FAIL\t(\S+ \[(?:build|setup) failed\])",
            needs_whole_output=True,
            ask_for_counts=_ask_for_counts,
            shorten_output=_shorten_output,
        )
    },
    refine_role=_refine_role,
)
