"""Reads the Test Anything Protocol, which Node's runner, tape, Bats and many scripts print."""

import re

from msgspec import Struct, field

from bot.toolchains.suites.conventions import OutputReader, PrintedResults, RunCounts

_POINT = re.compile(r"( *)(not )?ok(?: (\d+))?(?:(?: -)? (?! )(.*))?")
_SUBTEST = re.compile(r"( *)# Subtest: (.*)")
_DIRECTIVE = re.compile(r"(?:^| )# *(?:(skip|todo)|time=).*", re.IGNORECASE)
_DETAIL = re.compile(r"""(location|failureType): ['"`]?(.*?)['"`]?""")
_PLAN = re.compile(r"^1\.\.(\d{1,9})(?: #.*)?$", re.MULTILINE)
_START = re.compile(r"^(?:TAP version \d+$|not ok \d|ok 1\b)", re.MULTILINE)
_BAIL_OUT = re.compile(r"^ *Bail out!", re.MULTILINE)
NODE_SUMMARY = re.compile(
    "".join(rf"^[#ℹ] {outcome} (\d{{1,9}})\n" for outcome in ("pass", "fail", "cancelled", "skipped", "todo")),
    re.MULTILINE,
)
"""The lines with which Node's runner ends, in TAP and in its own format."""


class TapPoint(Struct):
    """The result of one test."""

    titles: tuple[str, ...]
    """The titles of the tests around it, and then its own."""
    has_failed: bool
    is_skipped: bool
    indent: int
    details: dict[str, str] = field(default_factory=dict)
    """The keys ``location`` and ``failureType`` of the YAML below it."""


def list_points(output: str) -> list[TapPoint]:
    points: list[TapPoint] = []
    parents: dict[int, str] = {}
    details_margin: str | None = None
    for line in output.split("\n"):
        if details_margin is not None:
            # The message of an error may quote anything.
            if line == f"{details_margin}...":
                details_margin = None
            elif detail := _DETAIL.fullmatch(line.removeprefix(details_margin)):
                points[-1].details.setdefault(detail[1], detail[2])
        elif points and line == " " * points[-1].indent + "  ---":
            details_margin = line.removesuffix("---")
        elif subtest := _SUBTEST.fullmatch(line):
            parents[len(subtest[1])] = _unescape(subtest[2])
        elif point := _POINT.fullmatch(line):
            indent = len(point[1])
            parents = {depth: title for depth, title in parents.items() if depth < indent}
            directive = _DIRECTIVE.search(point[4] or "")
            is_skipped = bool(directive and directive[1])
            title = _unescape(_DIRECTIVE.sub("", point[4] or ""))
            points.append(TapPoint((*parents.values(), title), bool(point[2]) and not is_skipped, is_skipped, indent))
    return points


def _unescape(title: str) -> str:
    return re.sub(r"\\([#\\])", r"\1", title)


def _read_output(output: str) -> PrintedResults:
    if not _START.search(output) or NODE_SUMMARY.search(output):
        return PrintedResults()
    points = list_points(output)
    failed = [point for point in points if point.has_failed]
    passing = [" > ".join(point.titles) for point in points if not point.has_failed and not point.is_skipped]
    counts = RunCounts(passed=len(passing), failed=len(failed), skipped=len(points) - len(passing) - len(failed))
    outer_points = sum(point.indent == 0 for point in points)
    summaries = [counts if int(planned) == outer_points else None for planned in _PLAN.findall(output)]
    return PrintedResults(
        summaries=summaries,
        failing=[" > ".join(point.titles) for point in failed],
        passing=passing,
        # A number alone is no name, since it changes when a test is added.
        names_each_failure=summaries == [counts] and all(point.titles[-1] for point in failed),
        is_aborted=bool(_BAIL_OUT.search(output)),
    )


TAP_READER = OutputReader(_read_output, needs_whole_output=True)
