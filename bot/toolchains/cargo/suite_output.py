"""Reads the output of ``cargo test``."""

import re

from bot.toolchains.project_command import Command
from bot.toolchains.suites.calls import add_options
from bot.toolchains.suites.conventions import OutputReader, PrintedResults
from bot.toolchains.suites.summaries import count_outcomes, names_each_failure

_TARGET = re.compile(r"^ +Running (?:unittests )?(.+) \(.*[/\\](.+)-[0-9a-f]{16}(?:\.exe)?\)$", re.MULTILINE)
_START = re.compile(r"^running \d+ tests?$", re.MULTILINE)
_RESULT = re.compile(r"^test result: .*", re.MULTILINE)
_OUTCOME = re.compile(r"^test (.+?)(?: - should panic| - compile(?: fail)?)? \.\.\. (ok|FAILED)$", re.MULTILINE)
_FAILURE_LIST = re.compile(r"^failures:\n((?:    .+\n)+)", re.MULTILINE)
_EXAMPLE_LINE = re.compile(r" \(line \d+\)$")
_BUILD_FAILURE = re.compile(r"^error: could not compile `(.+?)`( \(.+?\))?", re.MULTILINE)
_WENT_ON = re.compile(r"^error: (?:\d+ targets? failed|doctest failed)", re.MULTILINE)


def _read_output(output: str) -> PrintedResults:
    runs = _START.split(output)[1:]
    unbuilt = ["".join(target) for target in _BUILD_FAILURE.findall(output)]
    if not runs:
        return PrintedResults(failing=unbuilt)
    failing: list[str] = []
    passing: list[str] = []
    for target, run in zip(_name_targets(output, runs), runs, strict=True):
        outcomes = _OUTCOME.findall(run)
        lists = _FAILURE_LIST.findall(run)
        failed = lists[-1].splitlines() if lists else [test for test, outcome in outcomes if outcome == "FAILED"]
        failing += [target + _EXAMPLE_LINE.sub("", test.strip()) for test in failed]
        passing += [target + _EXAMPLE_LINE.sub("", test) for test, outcome in outcomes if outcome == "ok"]
    results = _RESULT.findall(output)
    summaries = [count_outcomes(" ".join(results)) if len(results) == len(runs) else None]
    # A target with a harness of its own can fail without naming a test.
    failed_targets = len(re.findall(r"^error: test failed", output, re.MULTILINE))
    has_silent_failure = failed_targets > sum("FAILED" in result for result in results)
    return PrintedResults(
        summaries=summaries,
        failing=failing + unbuilt,
        passing=passing,
        names_each_failure=names_each_failure(summaries, failing) and not has_silent_failure,
        is_aborted=bool(unbuilt) or ("test result: FAILED" in runs[-1] and not _WENT_ON.search(output)),
    )


def _name_targets(output: str, runs: list[str]) -> list[str]:
    """Return what comes before the names of tests in each run. The name of an example has its file already."""
    # Targets go to standard error and tests to standard output, so only their order is reliable.
    targets = [f"{path} ({crate}) > ".replace("\\", "/") for path, crate in _TARGET.findall(output)]
    example_runs = len(re.findall(r"^ +Doc-tests \S+$", output, re.MULTILINE))
    if len(targets) + example_runs > len(runs):  # A target with a harness of its own has printed no run.
        targets = []
    return targets + [""] * (len(runs) - len(targets))


def _ask_for_names(arguments: Command, _report_path: str) -> Command:
    return arguments if "--no-fail-fast" in arguments else add_options(arguments, "--no-fail-fast")


READERS = {
    "cargo": OutputReader(_read_output, needs_whole_output=True, subcommand="test", ask_for_names=_ask_for_names)
}
