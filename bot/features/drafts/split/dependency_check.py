"""Says which dependencies among a plan's issues are missing, and which of those may be linked. Pure."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from enum import StrEnum

from bot.crews.proposal import MOST_DEPENDENCIES, ProposedDependency
from bot.features.drafts.split.verify import item_named
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link
from bot.record.text import Span
from bot.state.visibility import may_link_items, may_readers_know
from bot.vocabulary import IssueId, Relation, RepoId
from bot.work.graph import find_reachable
from bot.work.plan import find_contained_work
from bot.work.status import Work, is_workable


class Obstacle(StrEnum):
    """Why a dependency cannot be linked. Each value is an entry of the macro ``problem``."""

    NOT_OF_PLAN = "not-of-plan"
    CYCLE = "cycle"
    TOO_MANY = "too-many-dependencies"


_ADVICE = {
    Obstacle.NOT_OF_PLAN: "Both must be open issues that are work of the plan, each written with its repository.",
    Obstacle.CYCLE: "It forms a cycle with other dependencies, or with the plan's own order.",
    Obstacle.TOO_MANY: f"Propose at most {MOST_DEPENDENCIES} dependencies.",
}
"""For the planner."""


class DependencyCheck:
    """Accepts dependencies one by one, so that together they form no cycle. ``accepted``: those that are new."""

    def __init__(self, plan: IssueId, audience: Audience) -> None:
        self._audience = audience
        self._state = audience.state
        self._work = Work(audience.state, audience.can_name_repo)
        # The approval makes the plan a master issue, and then more of its entries count.
        self._work.masters |= {plan}
        self._items = find_contained_work(plan, self._work)
        self._blockers = defaultdict[IssueId, list[IssueId]](list)
        self.accepted: list[Link] = []

    def list_ordered(self) -> Iterator[tuple[Link, Span]]:
        """List the dependencies that only the order of a plan gives, each with its words."""
        for item in self._items:
            for needed in self._work.find_direct_dependencies(item):
                if needed.order and self._may_join(item, needed.item):
                    yield Link(item, Relation.DEPENDS_ON, needed.item), needed.order

    def find_link(self, waiting: str, blocker: str) -> Link | None:
        """Find the link between the items with these names. A hidden item is treated like a missing one."""
        source = item_named(waiting, self._audience)
        target = item_named(blocker, self._audience)
        return Link(source, Relation.DEPENDS_ON, target) if source and target else None

    def accept(self, link: Link | None) -> Obstacle | None:
        """Accept ``link``, or say why not. One that is stated already, or no longer matters, is passed over."""
        if link is None or link.source not in self._items or link.target not in self._items:
            return Obstacle.NOT_OF_PLAN
        if link in self.accepted or self._is_needless(link):
            return None
        if not self._may_join(link.source, link.target):
            return Obstacle.NOT_OF_PLAN
        if self._closes_cycle(link):
            return Obstacle.CYCLE
        if len(self.accepted) == MOST_DEPENDENCIES:
            return Obstacle.TOO_MANY
        self.accepted.append(link)
        self._blockers[link.source].append(link.target)
        return None

    def accept_new(
        self, waiting: IssueId | None, repo: RepoId, blockers: Iterable[IssueId]
    ) -> Obstacle | None:
        """Let ``waiting`` wait for a new issue in ``repo``, or say why not. That one waits for ``blockers``."""
        if waiting is None or waiting not in self._items or not is_workable(waiting, self._state):
            return Obstacle.NOT_OF_PLAN
        if not may_readers_know(self._state, repo, waiting.repo):
            return Obstacle.NOT_OF_PLAN
        links = [Link(waiting, Relation.DEPENDS_ON, blocker) for blocker in blockers]
        if any(map(self._closes_cycle, links)):
            return Obstacle.CYCLE
        self._blockers[waiting] += (link.target for link in links)
        return None

    def _is_needless(self, link: Link) -> bool:
        work = self._work
        stated = (
            needed
            for needed in work.find_own_and_inherited_dependencies(link.source)
            if not needed.order
        )
        has_ended = not (work.is_open(link.source) and work.is_open(link.target))
        return has_ended or any(needed.item == link.target for needed in stated)

    def _may_join(self, item: IssueId, blocker: IssueId) -> bool:
        are_work = all(
            end in self._items and is_workable(end, self._state) for end in (item, blocker)
        )
        return are_work and may_link_items(self._state, item, blocker)

    def _closes_cycle(self, link: Link) -> bool:
        """The parts of an issue inherit its blockers, so the blocker may not wait for them either."""
        waiting = {link.source, *find_reachable(link.source, self._work.list_inheriting_parts)}
        return not waiting.isdisjoint(
            (link.target, *find_reachable(link.target, self._list_awaited))
        )

    def _list_awaited(self, item: IssueId) -> Iterator[IssueId]:
        yield from self._work.list_awaited_items(item)
        for holder in (item, *self._work.find_ancestors(item)):
            yield from self._blockers[holder]


def advise_on_dependencies(
    proposed: Sequence[ProposedDependency], plan: IssueId, audience: Audience
) -> Iterator[dict[str, str]]:
    """Tell the planner which of its dependencies are wrong."""
    if not proposed:
        return
    check = DependencyCheck(plan, audience)
    for dependency in proposed[:MOST_DEPENDENCIES]:
        for blocker in dependency.needs[:MOST_DEPENDENCIES]:
            if obstacle := check.accept(check.find_link(dependency.item, blocker)):
                text = f"In dependencies, it cannot need {blocker[:100]}. {_ADVICE[obstacle]}"
                yield {"key": dependency.item[:100], "text": text}
