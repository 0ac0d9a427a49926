"""Finds the lines of a plan that earlier splits filed issues for, also after the plan has changed. Pure."""

from collections.abc import Iterator, Sequence
from difflib import SequenceMatcher

from bot.features.split.passages.tables import FILED_PASSAGES, PlanVersion
from bot.features.split.passages.whole_plan import WholePlan, read_plan_version
from bot.orchestrator.say.audience import Audience
from bot.vocabulary import IssueId

MIN_REWORDING_SIMILARITY = 0.7
"""The share of words that a line must keep to count as the same line."""
MAX_COMPARED_LINES = 20
"""The maximum number of new lines that are compared with each changed line."""


def find_filed_passages(plan: IssueId, whole: WholePlan, audience: Audience) -> dict[int, IssueId]:
    """Map the number of each line of ``whole`` that is in the passage of a filed issue to that issue.

    Empty lines are not listed. An issue that is no part of the plan any more does not count.
    """
    moves_by_version = dict[PlanVersion, dict[int, int]]()
    issue_by_line = dict[int, IssueId]()
    for part in sorted(audience.work.get_neighbours(plan).parts):
        filed = FILED_PASSAGES.of(audience.state).get(part)
        if filed is None or filed.plan != plan:
            continue
        if filed.version not in moves_by_version:
            earlier = read_plan_version(filed.version, audience.words)
            moves_by_version[filed.version] = dict(follow_lines(earlier.lines, whole.lines))
        moves = moves_by_version[filed.version]
        for passage in filed.passages:
            issue_by_line |= {moves[number]: part for number in passage.numbers if number in moves}
    return issue_by_line


def follow_lines(old_lines: Sequence[str], new_lines: Sequence[str]) -> Iterator[tuple[int, int]]:
    """Yield the old and the new number of each line with words that stayed, moved or was reworded in its place."""
    old, new = (
        {number: line.strip() for number, line in enumerate(lines, start=1) if line.strip()}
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
