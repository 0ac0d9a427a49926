"""Finds the lines of a plan that earlier splits filed issues for, also after the plan has changed. Pure."""

from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher

from bot.crews.proposal import Passage
from bot.features.split.passages.ranges import collect_line_numbers
from bot.features.split.passages.tables import FILED_PASSAGES, PlanVersion
from bot.features.split.passages.whole_plan import WholePlan, read_plan_version
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.lazy_pattern import compile_lazily
from bot.vocabulary import IssueId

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


def find_changed_passages(
    plan: IssueId, whole: WholePlan, audience: Audience
) -> dict[IssueId, str]:
    """Map each open issue whose passage has changed to the first line in which issue and plan now differ.

    The plan's entries do not count, since their ticks and states change without changing the work.
    """
    stored = PLAN_ENTRIES.of(audience.state).get(plan)
    entries = (*stored.entries, *stored.criteria) if stored else ()
    entry_lines = {whole.find_line_at(entry.start) for entry in entries}
    changes = dict[IssueId, str]()
    for issue in _follow_issues(plan, whole, audience):
        snapshot = audience.state.items.get(issue.item)
        if snapshot and snapshot.body and audience.is_open(issue.item) and not whole.lacks_file:
            body = audience.words(snapshot.body) or ""
            if line := next(_list_differences(issue, body, whole, entry_lines), None):
                changes[issue.item] = line
    return changes


def _list_differences(
    issue: _FollowedIssue, body: str, whole: WholePlan, ignored: Container[int]
) -> Iterator[str]:
    """Yield the new lines of the issue's passages that its ``body`` lacks, and the removed ones that it has."""
    body_lines = {line.strip() for line in body.splitlines()}
    known_lines = {"", *body_lines, *map(str.strip, issue.old_lines)}
    for passage in issue.passages:
        numbers = [issue.moves[number] for number in passage.numbers if number in issue.moves]
        for number in range(min(numbers, default=1), max(numbers, default=0) + 1):
            line = whole.lines[number - 1].strip()
            if number not in ignored and line not in known_lines:
                yield line
        old_lines = issue.old_lines[passage.first - 1 : passage.last]
        for number, line in enumerate(map(str.strip, old_lines), start=passage.first):
            if line and number not in issue.moves and line in body_lines:
                yield line


def _follow_issues(plan: IssueId, whole: WholePlan, audience: Audience) -> Iterator[_FollowedIssue]:
    """Yield the parts of ``plan`` that were filed for passages."""
    followed = dict[PlanVersion, tuple[Sequence[str], dict[int, int]]]()
    for part in sorted(audience.work.get_neighbours(plan).parts):
        filed = FILED_PASSAGES.of(audience.state).get(part)
        if filed is None or filed.plan != plan:
            continue
        if filed.version not in followed:
            earlier = read_plan_version(filed.version, audience.words)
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
    if old == new:
        yield from zip(old, new, strict=True)
        return
    old_numbers, new_numbers = [*old], [*new]
    changes = list[tuple[list[int], list[int]]]()
    for change, *ends in SequenceMatcher(None, [*old.values()], [*new.values()]).get_opcodes():
        before, after = old_numbers[slice(*ends[:2])], new_numbers[slice(*ends[2:])]
        if change == "equal":
            yield from zip(before, after, strict=True)
        else:
            changes.append((before, after))
    added = dict[str, list[int]]()
    for number in (number for _, after in changes for number in after):
        added.setdefault(new[number], []).append(number)
    moves = {
        number: added[old[number]].pop(0)
        for before, _ in changes
        for number in before
        if added.get(old[number])
    }
    yield from moves.items()
    taken = {*moves.values()}
    for before, after in changes:
        free = [number for number in after if number not in taken]
        for number in (number for number in before if number not in moves):
            scores = {
                other: SequenceMatcher(None, old[number].split(), new[other].split()).quick_ratio()
                for other in free[:MAX_COMPARED_LINES]
            }
            best = max(scores, key=scores.__getitem__, default=None)
            if best is not None and scores[best] >= MIN_REWORDING_SIMILARITY:
                free.remove(best)
                yield number, best
