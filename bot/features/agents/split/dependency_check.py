"""Says which dependencies among a plan's issues are missing, and which of those may be linked. Pure."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from enum import StrEnum

from bot.basics.vocabulary import IssueId, Relation, RepoId
from bot.crews.split_draft import MAX_PROPOSED_DEPENDENCIES, ProposedDependency
from bot.features.agents.split_drafts.names import resolve_item_name
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link
from bot.record.text import Span
from bot.state.visibility import may_link_items, may_readers_know
from bot.work.graph import find_reachable
from bot.work.plan import find_contained_work
from bot.work.status import WorkModel, is_open_issue_in_served_repo


class DependencyObstacle(StrEnum):
    """The reason why a dependency cannot be linked. Each value is an entry of the macro ``problem``."""

    NOT_OF_PLAN = "not-of-plan"
    CYCLE = "cycle"
    TOO_MANY = "too-many-dependencies"


_PLANNER_ADVICE = {
    DependencyObstacle.NOT_OF_PLAN: (
        "Both must be open issues that are work of the plan, each written with its repository."
    ),
    DependencyObstacle.CYCLE: "It forms a cycle with other dependencies, or with the plan's own order.",
    DependencyObstacle.TOO_MANY: f"Propose at most {MAX_PROPOSED_DEPENDENCIES} dependencies.",
}
"""What the planner is told to do about each obstacle."""


class DependencyCheck:
    """Accepts dependencies among a plan's issues one by one, so that together they form no cycle."""

    def __init__(self, plan: IssueId, audience: Audience) -> None:
        self._audience = audience
        self._state = audience.state
        self._work = WorkModel(audience.state, audience.can_name_repo)
        # The approval makes the plan a master issue, and then more of its entries count.
        self._work.masters |= {plan}
        self._plan_items = find_contained_work(plan, self._work)
        self._accepted_blockers = defaultdict[IssueId, list[IssueId]](list)
        self.accepted: list[Link] = []
        """The accepted dependencies that are new."""

    def list_implied_by_sequence(self) -> Iterator[tuple[Link, Span]]:
        """List the dependencies that follow only from the order of a plan, each with the span of the words
        that imply it.
        """
        for item in self._plan_items:
            for dependency in self._work.find_direct_dependencies(item):
                if dependency.sequence and self._can_link(item, dependency.item):
                    yield Link(item, Relation.DEPENDS_ON, dependency.item), dependency.sequence

    def resolve_link(self, waiting: str, blocker: str) -> Link | None:
        """Return the link by which the item named ``waiting`` depends on the one named ``blocker``.

        Return None if either is missing. A hidden item is treated like a missing one.
        """
        source = resolve_item_name(waiting, self._audience)
        target = resolve_item_name(blocker, self._audience)
        return Link(source, Relation.DEPENDS_ON, target) if source and target else None

    def accept_link(self, link: Link | None) -> DependencyObstacle | None:
        """Accept the dependency ``link``, or return the obstacle to it.

        A dependency that is stated already, or no longer matters, is skipped without an obstacle.
        """
        if link is None or link.source not in self._plan_items or link.target not in self._plan_items:
            return DependencyObstacle.NOT_OF_PLAN
        if link in self.accepted or self._is_redundant(link):
            return None
        if not self._can_link(link.source, link.target):
            return DependencyObstacle.NOT_OF_PLAN
        if self._would_close_cycle(link):
            return DependencyObstacle.CYCLE
        if len(self.accepted) == MAX_PROPOSED_DEPENDENCIES:
            return DependencyObstacle.TOO_MANY
        self.accepted.append(link)
        self._accepted_blockers[link.source].append(link.target)
        return None

    def accept_dependency_on_new_issue(
        self, waiting: IssueId | None, repo: RepoId, blockers: Iterable[IssueId]
    ) -> DependencyObstacle | None:
        """Accept that the issue ``waiting`` depends on a proposed issue in ``repo``, or return the obstacle to it.

        ``blockers`` are the items that the proposed issue itself waits for.
        """
        if waiting is None or waiting not in self._plan_items or not is_open_issue_in_served_repo(waiting, self._state):
            return DependencyObstacle.NOT_OF_PLAN
        if not may_readers_know(self._state, repo, waiting.repo):
            return DependencyObstacle.NOT_OF_PLAN
        links = [Link(waiting, Relation.DEPENDS_ON, blocker) for blocker in blockers]
        if any(map(self._would_close_cycle, links)):
            return DependencyObstacle.CYCLE
        self._accepted_blockers[waiting] += (link.target for link in links)
        return None

    def _is_redundant(self, link: Link) -> bool:
        """Return whether the dependency is stated already, or one of its two issues has ended."""
        work = self._work
        stated = (
            dependency
            for dependency in work.find_own_and_inherited_dependencies(link.source)
            if not dependency.sequence
        )
        has_ended = not (work.is_open(link.source) and work.is_open(link.target))
        return has_ended or any(dependency.item == link.target for dependency in stated)

    def _can_link(self, item: IssueId, blocker: IssueId) -> bool:
        """Return whether both issues are workable items of the plan, and ``item`` may be linked to ``blocker``."""
        are_work = all(
            end in self._plan_items and is_open_issue_in_served_repo(end, self._state) for end in (item, blocker)
        )
        return are_work and may_link_items(self._state, item, blocker)

    def _would_close_cycle(self, link: Link) -> bool:
        """Return whether adding the dependency ``link`` would form a cycle.

        The parts of an issue inherit its blockers, so the blocker may not wait for those parts either.
        """
        waiting = {link.source, *find_reachable(link.source, self._work.list_parts_inheriting_blockers)}
        return not waiting.isdisjoint((link.target, *find_reachable(link.target, self._list_blockers)))

    def _list_blockers(self, item: IssueId) -> Iterator[IssueId]:
        """Yield the items that ``item`` waits for, including the blockers accepted for it and for its ancestors."""
        yield from self._work.list_awaited_items(item)
        for holder in (item, *self._work.find_ancestors(item)):
            yield from self._accepted_blockers[holder]


def advise_on_dependencies(
    proposed: Sequence[ProposedDependency], plan: IssueId, audience: Audience
) -> Iterator[dict[str, str]]:
    """Yield advice for the planner on each of its proposed dependencies that cannot be linked."""
    if not proposed:
        return
    check = DependencyCheck(plan, audience)
    for dependency in proposed[:MAX_PROPOSED_DEPENDENCIES]:
        for blocker in dependency.needs[:MAX_PROPOSED_DEPENDENCIES]:
            if obstacle := check.accept_link(check.resolve_link(dependency.item, blocker)):
                text = f"In dependencies, it cannot need {blocker[:100]}. {_PLANNER_ADVICE[obstacle]}"
                yield {"key": dependency.item[:100], "text": text}
