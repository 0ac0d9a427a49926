"""Works out what each share of a plan waits for, from the order of its units and of its lines. Pure."""

from collections import defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from itertools import combinations

from bot.basics.vocabulary import IssueId
from bot.features.agents.split.without_model.line_sequence import LineSequence
from bot.features.agents.split.without_model.shares import Share
from bot.text.sequence.implied_sequence import TaskSequence
from bot.text.units.unit import Unit


def renumber_sequence(sequence: TaskSequence, find_line_at: Callable[[int], int]) -> TaskSequence:
    """Return the dependencies of ``sequence`` with the numbers of lines in place of their offsets."""
    renumbered = TaskSequence()
    for start, earlier in sequence.stated.items():
        renumbered.stated[find_line_at(start)] = {*map(find_line_at, earlier)}
    for start, earlier in sequence.usual.items():
        renumbered.usual[find_line_at(start)] = {*map(find_line_at, earlier)}
    for start, rows in sequence.in_cells.items():
        renumbered.in_cells[find_line_at(start)] = [*map(find_line_at, rows)]
    return renumbered


def arrange_shares(
    shares: list[Share], line_sequence: TaskSequence, items: Mapping[int, Sequence[IssueId]]
) -> LineSequence:
    """Build the order among ``shares`` and the lines that have open ``items``.

    Shares whose tasks wait for each other are joined in place, since neither could be finished first.
    """
    while True:
        anchors = {*items, *(line for share in shares for line in share.group)}
        sequence = LineSequence(
            [share.group for share in shares],
            _apply_sequence_of_units(shares, line_sequence, anchors),
            items,
            likely_done=[share.group for share in shares if share.destination.exists and not share.is_whole_unit],
        )
        pair = _find_entangled_pair(shares, sequence)
        if pair is None:
            return sequence
        first, second = pair
        first.tasks = sorted((*first.tasks, *second.tasks))
        first.lines |= second.lines
        first.joined += (second.unit, *second.joined)
        shares.remove(second)


def _apply_sequence_of_units(
    shares: Sequence[Share], line_sequence: TaskSequence, anchors: Collection[int]
) -> TaskSequence:
    """Return ``line_sequence`` with the order of the units in place of what it implies between them."""
    sequence = TaskSequence(stated=line_sequence.stated, usual=defaultdict(set, line_sequence.usual))
    for share in shares:
        unit = share.unit
        if unit.after is None:
            continue
        for line in unit.lines & sequence.usual.keys():
            in_cells = line_sequence.in_cells.get(line, ())
            sequence.usual[line] = (line_sequence.usual.get(line, set()) & unit.lines).union(in_cells)
    for share in shares:
        if share.unit.states_sequence or not _is_placed_by_its_lines(share, line_sequence):
            earlier = _collect_lines_before(share.unit, anchors)
            sequence.usual[share.group[0]] = sequence.usual[share.group[0]] | earlier
        for other in share.unit.always_after:
            sequence.usual[share.group[0]] = sequence.usual[share.group[0]] | other.lines.intersection(anchors)
    for first, second in combinations(shares, 2):
        if first.unit is second.unit and _follows_in_other_repo(second, first):
            sequence.usual[second.group[0]] = sequence.usual[second.group[0]] | {first.group[0]}
    return sequence


def _follows_in_other_repo(share: Share, earlier: Share) -> bool:
    is_free = share.is_parallel or earlier.destination.is_postponed or earlier.destination.apart
    return share.destination.repo != earlier.destination.repo and not is_free


def _is_placed_by_its_lines(share: Share, line_sequence: TaskSequence) -> bool:
    """Return whether the plan states what the share waits for as a whole, for example in a drawing."""
    unit = share.unit
    tasks = [task for task in share.tasks if task not in unit.attached]
    if len(tasks) < 2 and tasks != [unit.first]:
        return False
    common = set.intersection(*(line_sequence.stated.get(task, set()) for task in tasks))
    return bool(common - unit.lines)


def _collect_lines_before(unit: Unit, anchors: Collection[int]) -> set[int]:
    """Return the ``anchors`` in the units that ``unit`` waits for, looking through those that are done."""
    lines = set[int]()
    units = [*(unit.after or ())]
    for earlier in units:
        own = earlier.lines.intersection(anchors)
        lines |= own
        if not own and earlier.states_sequence:
            units += [other for other in earlier.after or () if other not in units]
    return lines


def _find_entangled_pair(shares: Sequence[Share], sequence: LineSequence) -> tuple[Share, Share] | None:
    """Find two shares that may be one issue, and that wait for each other only because their tasks are grouped."""
    awaited = {share: sequence.collect_with_dependencies([share.group]) for share in shares}
    for first, second in combinations(shares, 2):
        is_cycle = first.group in awaited[second] and second.group in awaited[first]
        is_grouped = len(first.tasks) + len(second.tasks) > 2
        if is_cycle and is_grouped and first.destination == second.destination:
            return first, second
    return None
