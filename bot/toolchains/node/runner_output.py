"""Reads the output of ``node --test``. It names the file only of a failed test, so passed tests stay unnamed."""

import re
from collections import defaultdict, deque
from collections.abc import Iterator, Sequence
from copy import replace

from bot.toolchains.suites.conventions import PrintedResults, RunCounts
from bot.toolchains.suites.summaries import names_each_failure
from bot.toolchains.suites.tap import NODE_SUMMARY, list_points

_TREE_LINE = re.compile(r"^( *)([▶✖✔]) (.+?)( \([\d.]+ms\))?( # .*)?$", re.MULTILINE)
_LISTED_FAILURE = re.compile(r"^test at (.+)\n✖ (.+?)(?: \([\d.]+ms\))?( # .*)?$", re.MULTILINE)
_LIST_HEADING = "\n✖ failing tests:\n"
NODE_RUN_END = rf"{NODE_SUMMARY.pattern}.*\n(?:{_LIST_HEADING}(?:test at .+\n.*\n|(?: .*)?\n)*)?"
_POSITION = re.compile(r":\d+:\d+$")


def read_node_output(output: str) -> PrintedResults:
    summaries = list(_list_summaries(output))
    if not summaries:
        return PrintedResults()
    if re.search(r"^# pass \d+$", output, re.MULTILINE):
        points = [point for point in list_points(output) if point.has_failed]
        failing = [
            _name_test(point.details.get("location", ""), point.titles)
            for point in points
            if point.details.get("failureType") != "subtestsFailed"
        ]
        failed_titles = [point.titles for point in points]
    else:
        tree, _, failure_list = output.partition(_LIST_HEADING)
        failed_titles = list(_list_failures_in_tree(tree))
        failing = _name_listed_failures(failed_titles, failure_list)
    # The summary also counts a test that fails only because of its subtests.
    has_all_failures = names_each_failure(summaries, [titles[-1] for titles in failed_titles])
    # It does not count a suite whose own code fails.
    summaries = [replace(counts, failed=max(counts.failed, len(failing))) for counts in summaries]
    return PrintedResults(
        summaries, failing, names_each_failure=has_all_failures and bool(failing or not failed_titles)
    )


def _list_summaries(output: str) -> Iterator[RunCounts]:
    for numbers in NODE_SUMMARY.findall(output):
        passed, failed, cancelled, skipped, todo = map(int, numbers)
        yield RunCounts(passed=passed, failed=failed + cancelled, skipped=skipped + todo)


def _list_failures_in_tree(tree: str) -> Iterator[tuple[str, ...]]:
    """Yield the title of each failed test and suite, after those of the suites around it."""
    parents: dict[int, str] = {}
    for margin, mark, title, duration, directive in _TREE_LINE.findall(tree):
        parents = {depth: parent for depth, parent in parents.items() if depth < len(margin)}
        if mark == "▶" and not duration:
            parents[len(margin)] = title + directive
        elif mark == "✖" and not directive:
            yield (*parents.values(), title)


def _name_listed_failures(failed_titles: Sequence[tuple[str, ...]], failure_list: str) -> list[str]:
    """Join the tree, which has the suites of each failed test, with the list below it, which has its file."""
    parents = {titles[:-1] for titles in failed_titles}
    listed = [
        (location, title) for location, title, directive in _LISTED_FAILURE.findall(failure_list) if not directive
    ]
    if not listed:  # Node 18
        return [_name_test("", titles) for titles in failed_titles if titles not in parents]
    by_title = defaultdict[str, deque[tuple[str, ...]]](deque)
    for titles in sorted(failed_titles, key=parents.__contains__):
        by_title[titles[-1]].append(titles)
    return [
        _name_test(location, by_title[title].popleft() if by_title[title] else (title,)) for location, title in listed
    ]


def _name_test(location: str, titles: Sequence[str]) -> str:
    file = re.sub(r"\\+", "/", _POSITION.sub("", location))
    own_title = re.sub(r"\\+", "/", titles[-1]).removeprefix("./")
    is_whole_file = location.endswith(":1:1") and (
        f"/{file}".endswith(f"/{own_title}") or own_title.endswith(f"/{file}")
    )
    return file if is_whole_file else " > ".join(filter(None, (file, *titles)))
