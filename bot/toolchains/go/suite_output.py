"""Reads the output of ``go test``."""

import re
from collections import Counter

from bot.toolchains.project_command import Command
from bot.toolchains.suites.conventions import OutputReader, PrintedResults, RunCounts

_PACKAGE_RESULT = re.compile(r"^(ok  |FAIL|\?   )\t(\S+)(.*)", re.MULTILINE)
_TEST_START = re.compile(r"=== RUN   (\S+)$", re.MULTILINE)
_TEST_RESULT = re.compile(r"--- (PASS|FAIL|SKIP): (\S+) \([\d.]+s\)$", re.MULTILINE)
_TEST_HEADING = re.compile(r"=== (?:RUN|PAUSE|CONT|NAME) *(\S*)")
_ORDINAL = re.compile(r"(?<!/)#\d{2,}(?=/|$)")
"""What Go adds to the name of a subtest if an earlier one has the same."""
_NORMAL_END = re.compile(r"^(?:FAIL|PASS)$", re.MULTILINE)
_FAIL_FAST = re.compile(r"\bgo test .*-failfast\b")


def _read_output(output: str) -> PrintedResults:
    names: dict[str, list[str]] = {"PASS": [], "FAIL": [], "SKIP": []}
    packages = list(_PACKAGE_RESULT.finditer(output))
    is_aborted = bool(_FAIL_FAST.search(output))
    start = 0
    # Go names a package after its tests.
    for package in packages:
        text = output[start : package.start()]
        start = package.end()
        results = _TEST_RESULT.findall(text)
        for outcome, test in results:
            names[outcome].append(f"{package[2]}.{_ORDINAL.sub('', test)}")
        if package[1] == "FAIL":
            if all(outcome != "FAIL" for outcome, _ in results):
                names["FAIL"].append(package[2])
            # After a panic or a call of `os.Exit`, the package's other tests do not run.
            is_aborted |= not package[3].endswith(" failed]") and not _NORMAL_END.search(text)
    unfinished = [test for outcome, test in _TEST_RESULT.findall(output, start) if outcome == "FAIL"]
    if not packages:
        return PrintedResults(failing=unfinished)

    started = Counter(_TEST_START.findall(output))
    ended = Counter(test for _, test in _TEST_RESULT.findall(output))
    has_no_test = all(package[3].endswith(("[no test files]", "[no tests to run]")) for package in packages)
    # Without -v, Go names only the tests that fail.
    has_counts = has_no_test or (started and started == ended)
    counts = RunCounts(passed=len(names["PASS"]), failed=len(names["FAIL"]), skipped=len(names["SKIP"]))
    # Before Go 1.24, a missing import keeps the tests of all packages from running.
    is_aborted |= all(package[3].endswith("[setup failed]") for package in packages)
    return PrintedResults(
        summaries=[counts if has_counts else None],
        failing=names["FAIL"] + unfinished,
        passing=names["PASS"] if started else [package[2] for package in packages if package[1] == "ok  "],
        names_each_failure=not started or started == ended,
        is_aborted=is_aborted or bool(unfinished),
    )


def _ask_for_names(arguments: Command, _report_path: str) -> Command:
    # `-C` must stay the first option. GOFLAGS would reach scripts too, but hides the value of `go env -w`.
    arguments = tuple(word for word in arguments if word not in ("-failfast", "--failfast"))
    options = {word.partition("=")[0] for word in arguments}
    return arguments if options & {"-v", "-json", "-C"} else ("-v", *arguments)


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


READERS = {
    "go": OutputReader(
        _read_output,
        needs_whole_output=True,
        subcommand="test",
        ask_for_names=_ask_for_names,
        shorten_output=_shorten_output,
    )
}
