"""Reads the output of Pester 5 and 6. Only its detailed form names the tests that pass."""

import re
from copy import replace

from bot.toolchains.suites.conventions import OutputReader, PrintedResults, RunCounts
from bot.toolchains.suites.summaries import names_each_failure

_SUMMARY = re.compile(
    r"^Tests completed in .*\nTests Passed: (\d{1,9}), Failed: (\d{1,9}), Skipped: (\d{1,9})(.*)", re.MULTILINE
)
_LINE = re.compile(
    r"^(?:Running tests from '(?P<file>.+)'"
    r"|(?P<margin> *)(?:Describing|Context) (?P<block>.+)"
    r"| *\[-\] (?:Discovery in )?(?P<failed_file>.+\.ps1) failed with:"
    r"| *\[-\] (?:Describe|Context) (?P<failed_block>.+) failed"
    r"|(?P<indent> *)\[(?P<mark>[-+])\] (?P<test>.+?) [\d.,]+m?s(?: \([\d.,]+m?s\|[\d.,]+m?s\))?)$",
    re.MULTILINE,
)
_PLACE = re.compile(r"^ *at <ScriptBlock>, (.+\.ps1):\d+$", re.MULTILINE)


def _read_output(output: str) -> PrintedResults:
    if not re.search(r"^(?:Starting discovery in|Running tests from|Tests completed in) ", output, re.MULTILINE):
        return PrintedResults()
    failing: list[str] = []
    passing: list[str] = []
    failed_groups: list[str] = []
    file = ""
    blocks: dict[int, str] = {}
    lines = list(_LINE.finditer(output))
    for line, end in zip(lines, [*(line.start() for line in lines), len(output)][1:], strict=True):
        # In the short form, only the stack of an error names the file.
        place = (file or "".join(_PLACE.findall(output, line.end(), end)[-1:])).replace("\\", "/")
        if line["file"]:
            file = line["file"]
        elif line["block"]:
            blocks = {depth: block for depth, block in blocks.items() if depth < len(line["margin"])}
            blocks[len(line["margin"])] = line["block"]
        elif line["failed_file"]:
            failed_groups.append(line["failed_file"].replace("\\", "/"))
        elif line["failed_block"]:
            failed_groups.append(f"{place} > {line['failed_block']}")
        elif line["mark"] == "-" or file:
            # A test stands two columns to the right of its block.
            around = (block for depth, block in blocks.items() if depth <= len(line["indent"]) - 2)
            (failing if line["mark"] == "-" else passing).append(f"{place} > {'.'.join((*around, line['test']))}")
    summaries = [
        RunCounts(int(passed), int(failed), int(skipped) + sum(map(int, re.findall(r"\d{1,9}", others))))
        for passed, failed, skipped, others in _SUMMARY.findall(output)
    ]
    return PrintedResults(
        summaries=[replace(counts, failed=max(counts.failed, len(failing + failed_groups))) for counts in summaries],
        failing=failing + failed_groups,
        passing=passing,
        # If a block's set-up fails, its tests count as failed, and only the block is named.
        names_each_failure=names_each_failure(summaries, failing) or bool(summaries and failed_groups),
    )


PESTER_READER = OutputReader(_read_output)
