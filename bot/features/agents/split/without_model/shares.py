"""Divides the units of a plan into the shares that still need an issue. Pure.

Usually a unit is one share. But an issue has one repository, and is either for agents or for a person.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from copy import replace
from dataclasses import dataclass, field
from itertools import pairwise

from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.split.open_lines import list_lines_without_work
from bot.features.agents.split.without_model.plan_lines import PlanLines
from bot.features.agents.split_drafts.facts import SPLIT_ISSUES
from bot.features.agents.split_drafts.passages.filed import find_filed_passages
from bot.features.agents.split_drafts.passages.whole_plan import WholePlan
from bot.orchestrator.say.audience import Audience
from bot.text.plan.steps import is_manual_task, is_postponed
from bot.text.units.sequence import runs_beside
from bot.text.units.unit import PlanUnits, Unit, UnitKind
from bot.text.units.wording import asks_for_change, find_named_files, is_only_check, list_created_paths
from bot.work.listing import build_plan_entry_listing

_MAX_NOTES_ON_NEW_FILE = 2
FilesByRepo = Mapping[RepoId, Collection[str]]
"""The paths on the base branch of each repository whose files are known."""


@dataclass(frozen=True, slots=True)
class Destination:
    """What the tasks of a unit must have in common to be in one issue."""

    repo: RepoId
    is_manual: bool = False
    is_postponed: bool = False
    exists: bool = False
    """Whether the tasks create files that the repository has already."""
    apart: int = 0
    """The line of a task that stands alone."""
    after_step: int = 0
    """The line of the unit's last manual step before the tasks, or of the task elsewhere that they wait for."""


@dataclass(eq=False)
class Share:
    """The part of a unit that becomes one issue. Its numbers are lines of the plan's whole text."""

    unit: Unit
    destination: Destination
    tasks: list[int] = field(default_factory=list)
    """The open checkboxes and steps, without the unit's summaries. A unit in prose has none."""
    lines: set[int] = field(default_factory=set)
    is_whole_unit: bool = False
    is_parallel: bool = False
    """Whether the plan lets it run beside the unit's other shares."""
    joined: list[Unit] = field(default_factory=list)
    """The other units whose tasks it has, because neither could be finished first."""

    @property
    def group(self) -> tuple[int, ...]:
        """The lines by which the share takes part in the plan's order."""
        return tuple(self.tasks) or (self.unit.first,)


class ShareFinder:
    """Compares the units of ``plan`` with the work that it has already."""

    def __init__(self, plan: IssueId, whole: WholePlan, units: PlanUnits, audience: Audience) -> None:
        self._units = units
        self._layout = units.layout
        self.plan_lines = PlanLines(plan, whole.description, audience)
        self.start_by_task = {
            whole.find_line_at(entry.start): entry.start for entry in list_lines_without_work(plan, audience)
        }
        """The offset in the description of each task that has no work yet."""
        listing = build_plan_entry_listing(plan, audience.work, as_master=True)
        self.items_by_line = {whole.find_line_at(entry.start): entry.items for entry in listing.entries}
        """The items of each task, and of each filed unit that has no tasks."""
        filed = find_filed_passages(plan, whole, audience)
        neighbours = audience.work.get_neighbours(plan)
        work = {*neighbours.parts, *neighbours.served_by}
        self._has_work = bool(work)
        self._is_tracked_by_people = bool(work) and not any(item in SPLIT_ISSUES.of(audience.state) for item in work)
        for unit in units.units:
            if unit.first in filed and (unit.lines - unit.attached).isdisjoint(self.items_by_line):
                self.items_by_line[unit.first] = (filed[unit.first],)

    def list_shares(self, files: FilesByRepo, possible_duplicates: Collection[int]) -> list[Share]:
        """List the shares in the order of the text. Each of the lines ``possible_duplicates`` stands alone."""
        shares: list[Share] = []
        for unit in self._units.units:
            own = [*self._divide_unit(unit, files, possible_duplicates)]
            if not own and self._is_new_prose(unit):
                own = [Share(unit, self._find_destination_of_prose(unit))]
            self._assign_lines(unit, own)
            for share in own:
                if self._creates_only_existing_files(share, files):
                    share.destination = replace(share.destination, exists=True)
            shares += own
        return shares

    def list_created_paths(self, lines: Collection[int]) -> list[str]:
        """List the files that ``lines`` ask to create."""
        heads = (unit.head.words for unit in self._units.units if unit.head and unit.first in lines)
        words = (*heads, *(block.words for block in self._layout.list_blocks_at(lines)))
        return [*dict.fromkeys(path for line in words for path in list_created_paths(line))]

    def _do_files_exist(self, lines: Collection[int], repo: RepoId, files: FilesByRepo) -> bool:
        paths = self.list_created_paths(lines) if repo in files else []
        return bool(paths) and all(path in files[repo] for path in paths)

    def _creates_only_existing_files(self, share: Share, files: FilesByRepo) -> bool:
        """Return whether a task's new files all exist, and it changes no others. A phase is never judged so."""
        is_task = share.unit.head is not None and share.unit.kind is not UnitKind.GROUP
        lines = share.lines - share.unit.attached - share.unit.summaries
        if not (is_task and self._do_files_exist(lines, share.destination.repo, files)):
            return False
        other_changes = (
            block.first
            for block in self._layout.list_blocks_at(lines)
            if asks_for_change(block.words) and not list_created_paths(block.words)
        )
        created = self.list_created_paths(lines)
        named = find_named_files(self._layout.join_lines(other_changes))
        return all(any(path.endswith(name) for path in created) for name in named)

    def _is_done_part_of_group(self, task: int, unit: Unit, repo: RepoId, files: FilesByRepo) -> bool:
        """Return whether ``task`` creates a file that exists. One that lists the file's contents may ask for more."""
        block = self._layout.block_at.get(task)
        has_details = block is not None and len(block.below) > _MAX_NOTES_ON_NEW_FILE
        return unit.kind is UnitKind.GROUP and not has_details and self._do_files_exist([task], repo, files)

    def _is_new_prose(self, unit: Unit) -> bool:
        """Return whether ``unit`` has no checkbox or step, and no issue may be its work already."""
        may_have_issue = self._is_tracked_by_people if unit.head else self._has_work
        names_item = unit.head is not None and bool(unit.head.mentions)
        blocks = self._layout.list_blocks_at(unit.lines)
        done = {block.first for block in blocks if block.is_task and not block.is_open_task}
        is_listed = not (unit.lines - unit.attached - done).isdisjoint(self.items_by_line)
        return unit.is_open and not (may_have_issue or names_item or is_listed)

    def _find_destination_of_prose(self, unit: Unit) -> Destination:
        details = self._layout.details
        hints = details.list_repository_hints(unit.head) if unit.head else details.list_plan_hints()
        repo, _ = self.plan_lines.choose_repository(hints)
        block = self._layout.block_at.get(unit.first) if unit.head else None
        if block is None:
            return Destination(repo)
        return Destination(repo, is_manual_task(block.place), is_postponed(block.place))

    def _divide_unit(self, unit: Unit, files: FilesByRepo, possible_duplicates: Collection[int]) -> Iterator[Share]:
        """Yield the shares of a unit's open tasks. A manual step parts the tasks before it from those after it."""
        tasks_by_destination = defaultdict[Destination, list[int]](list)
        followers: list[int] = []
        last_step = 0
        for task in sorted(unit.lines & self.start_by_task.keys()):
            start = self.start_by_task[task]
            repo, title = self.plan_lines.read_repo_and_title(start)
            is_manual = self.plan_lines.is_manual(start)
            if not is_manual and (task in unit.attached or is_only_check(title) or self._is_parent(task)):
                followers.append(task)
                continue
            last_step = max(last_step, self._find_awaited_turn(task, repo, tasks_by_destination))
            exists = self._is_done_part_of_group(task, unit, repo, files)
            destination = Destination(
                repo=repo,
                is_manual=is_manual,
                is_postponed=self.plan_lines.is_postponed(start),
                exists=exists,
                apart=task if is_manual or task in possible_duplicates else 0,
                after_step=0 if exists else last_step,
            )
            tasks_by_destination[destination].append(task)
            last_step = task if is_manual else last_step
        shares = [Share(unit, *pair) for pair in tasks_by_destination.items()]
        for previous, share in pairwise(shares):
            blocks = self._layout.list_blocks_at((previous.tasks[0], share.tasks[0]))
            share.is_parallel = len(blocks) == 2 and runs_beside(blocks[1], blocks[0])
        if followers and not shares:
            shares = [Share(unit, self._find_destination_of_prose(unit))]
        for task in followers:
            host = _choose_host(shares, task)
            host.tasks = sorted((*host.tasks, task))
        yield from shares

    def _find_awaited_turn(self, task: int, repo: RepoId, earlier: Mapping[Destination, list[int]]) -> int:
        """Find the last task of another repository that ``task`` waits for amid the work in ``repo``, or 0."""
        awaited = self.plan_lines.sequence.stated.get(self.start_by_task[task], ())
        first = min((tasks[0] for place, tasks in earlier.items() if place.repo == repo), default=task)
        others = (line for place, tasks in earlier.items() if place.repo != repo for line in tasks)
        return max((line for line in others if line > first and self.start_by_task[line] in awaited), default=0)

    def is_leftover_check(self, share: Share) -> bool:
        """Return whether ``share`` only checks or commits, while the work before it is done."""
        tasks = self._layout.list_blocks_at(share.tasks)
        if not tasks or share.destination.is_manual:
            return False
        before = [block for block in self._layout.blocks if block.is_task and block.first < tasks[0].first]
        return (
            bool(before)
            and not before[-1].is_open_task
            and all(
                is_only_check(task.words) and not any(asks_for_change(inner.words) for inner in task.below)
                for task in tasks
            )
        )

    def _is_parent(self, task: int) -> bool:
        block = self._layout.block_at.get(task)
        return block is not None and any(inner.first in self.start_by_task for inner in block.below)

    def _assign_lines(self, unit: Unit, shares: list[Share]) -> None:
        """Give each share the unit's text, without the tasks that other issues have."""
        taken = {line for line in unit.lines if self.items_by_line.get(line)}
        taken.update(task for share in shares for task in share.tasks)
        for share in shares:
            share.lines = {*unit.lines}
            share.is_whole_unit = taken <= {*share.tasks}
            for block in self._layout.list_blocks_at(taken):
                if block.first in share.tasks:
                    share.lines.update(block.lines)
                else:
                    share.lines.difference_update(block.lines)
        if shares:
            _choose_host(shares, max(unit.lines)).lines |= unit.summaries


def _choose_host(shares: list[Share], line: int) -> Share:
    """Choose the share for a ``line`` that is no work by itself: the last one for agents before it, or the first."""
    hosts = [
        share
        for share in shares
        if not (share.destination.apart or share.destination.is_postponed or share.destination.exists)
    ] or shares
    return next((share for share in reversed(hosts) if share.group[0] <= line), hosts[0])
