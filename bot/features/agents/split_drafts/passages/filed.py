"""Finds the lines of a plan that earlier splits filed issues for, also after the plan has changed. Pure."""

from collections import Counter
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import takewhile

from bot.basics.vocabulary import IssueId
from bot.crews.split_draft import Passage
from bot.features.agents.split_drafts.passages.ranges import collect_line_numbers
from bot.features.agents.split_drafts.passages.tables import FILED_PASSAGES, PlanVersion
from bot.features.agents.split_drafts.passages.whole_plan import WholePlan, read_plan_version
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.lazy_pattern import compile_lazily
from bot.text.units.finder import find_units

MIN_REWORDING_SIMILARITY = 0.7
"""The share of words that a line must keep to count as the same line."""
MAX_COMPARED_LINES = 20
"""The maximum number of new lines that are compared with each changed line."""
_TICK_OR_ITEM_NAMES = compile_lazily(r"\[[ xX]\] | \((?:[\w./-]*#[0-9]+(?:, )?)+\)$")


@dataclass(frozen=True, slots=True)
class _FollowedIssue:
    """A filed issue with its passages, and what became of the lines that the plan had then."""

    item: IssueId
    passages: tuple[Passage, ...]
    old_lines: Sequence[str]
    moves: Mapping[int, int]
    """The present number of each old line that is still there."""


def find_filed_passages(plan: IssueId, whole: WholePlan, audience: Audience) -> dict[int, IssueId]:
    """Map the number of each line of ``whole`` that is in the passage of a filed issue to that issue.

    Empty lines are not listed. An issue that is no part of the plan any more does not count.
    """
    return {
        issue.moves[number]: issue.item
        for issue in _follow_issues(plan, whole, audience)
        for number in collect_line_numbers(issue.passages)
        if number in issue.moves
    }


def find_changed_passages(plan: IssueId, whole: WholePlan, audience: Audience) -> dict[IssueId, str]:
    """Map each open issue whose passage has changed to the first line in which issue and plan now differ.

    The plan's entries do not count, since their ticks and states change without changing the work. Nor
    does a change of the text that all units share, which agents read in the plan.
    """
    stored = PLAN_ENTRIES.of(audience.state).get(plan)
    entries = (*stored.entries, *stored.criteria) if stored else ()
    ignored = {whole.find_line_at(entry.start) for entry in entries}
    ignored |= find_units(whole.text).context
    changes = dict[IssueId, str]()
    for issue in _follow_issues(plan, whole, audience):
        snapshot = audience.state.items.get(issue.item)
        if snapshot and snapshot.body and audience.is_open(issue.item) and not whole.lacks_file:
            body = audience.words(snapshot.body) or ""
            if line := next(_list_differences(issue, body, whole, ignored), None):
                changes[issue.item] = line
    return changes


def _list_differences(issue: _FollowedIssue, body: str, whole: WholePlan, ignored: Container[int]) -> Iterator[str]:
    """Yield the new lines of the issue's passages that its ``body`` lacks, and the removed ones that it has."""
    body_lines = {line.strip() for line in body.splitlines()}
    known_lines = {"", *body_lines, *map(str.strip, issue.old_lines)}
    removed = dict[int, str]()
    for passage in issue.passages:
        numbers = [issue.moves[number] for number in passage.numbers if number in issue.moves]
        for number in range(min(numbers, default=1), max(numbers, default=0) + 1):
            line = whole.lines[number - 1].strip()
            if number not in ignored and line not in known_lines:
                yield line
        old_lines = issue.old_lines[passage.first - 1 : passage.last]
        for number, line in enumerate(map(str.strip, old_lines), start=passage.first):
            if line and number not in issue.moves and line in body_lines:
                removed[number] = line
    if removed:
        old_context = find_units("\n".join(issue.old_lines)).context
        yield from (line for number, line in removed.items() if number not in old_context)


def _follow_issues(plan: IssueId, whole: WholePlan, audience: Audience) -> Iterator[_FollowedIssue]:
    """Yield the parts of ``plan`` that were filed for passages."""
    followed = dict[PlanVersion, tuple[Sequence[str], dict[int, int]]]()
    for part in sorted(audience.work.get_neighbours(plan).parts):
        filed = FILED_PASSAGES.of(audience.state).get(part)
        if filed is None or filed.plan != plan:
            continue
        if filed.version not in followed:
            earlier = read_plan_version(plan, filed.version, audience.state, audience.words)
            old_lines = () if earlier.lacks_file else earlier.lines
            followed[filed.version] = old_lines, dict(follow_lines(old_lines, whole.lines))
        yield _FollowedIssue(part, filed.passages, *followed[filed.version])


def follow_lines(old_lines: Sequence[str], new_lines: Sequence[str]) -> Iterator[tuple[int, int]]:
    """Yield the old and the new number of each line with words that stayed, moved or was reworded in its place."""
    old, new = (
        {
            number: _TICK_OR_ITEM_NAMES.sub("", line.strip())
            for number, line in enumerate(lines, start=1)
            if line.strip()
        }
        for lines in (old_lines, new_lines)
    )
    old_numbers = [*old]
    new_numbers = [*new]
    for old_index, new_index in _pair_lines([*old.values()], [*new.values()]).items():
        yield old_numbers[old_index], new_numbers[new_index]


def _pair_lines(old: Sequence[str], new: Sequence[str]) -> dict[int, int]:
    """Pair the indices of the lines that each text has once, and look for each other line beside its neighbour.

    ``difflib`` takes quadratic time on code, whose lines repeat.
    """
    old_counts = Counter(old)
    new_counts = Counter(new)
    unique = {line: index for index, line in enumerate(new) if old_counts[line] == new_counts[line] == 1}
    pairs = {index: unique[line] for index, line in enumerate(old) if line in unique}
    free = {*range(len(new))} - {*pairs.values()}
    for step in (1, -1):
        for index in range(len(old))[::step]:
            if index not in pairs and index - step in pairs:
                beside = pairs[index - step] + step
                if beside in free and new[beside] == old[index]:
                    pairs[index] = beside
                    free.remove(beside)
    start = 0
    for index, line in enumerate(old):
        nearby = takewhile(free.__contains__, range(start, start + MAX_COMPARED_LINES))
        if index not in pairs and (best := _find_closest(line, new, [*nearby])) is not None:
            pairs[index] = best
            free.remove(best)
        start = pairs.get(index, start - 1) + 1
    return pairs


def _find_closest(line: str, lines: Sequence[str], indices: Sequence[int]) -> int | None:
    """Return the first of ``indices`` at which ``lines`` has ``line``, or else its closest rewording, if any."""
    words = {*line.split()}
    scores = dict[int, float]()
    for index in indices:
        if lines[index] == line:
            return index
        other_words = {*lines[index].split()}
        scores[index] = 2 * len(words & other_words) / (len(words) + len(other_words))
    best = max(scores, key=scores.__getitem__, default=None)
    return best if best is not None and scores[best] >= MIN_REWORDING_SIMILARITY else None
