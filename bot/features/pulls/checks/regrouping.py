"""Finds out whether a command would let a gated pull request merge by changing parts or duplicates.

``/ecos untrack`` ends the entries of a plan, and a blocker that becomes a parent no longer blocks. Both need
the permission to waive the check. The functions are pure.
"""

from collections.abc import Iterable, Iterator
from typing import ClassVar

from bot.basics.vocabulary import IssueId, Relation
from bot.features.pulls.checks.rendering import TEXTS
from bot.orchestrator.say.audience import Audience
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.model import State
from bot.work.graph import find_reachable
from bot.work.merge_dependencies import (
    find_merge_dependencies,
    list_unresolved_merge_blocker_references,
)
from bot.work.status import build_work_for_readers


@kind("gate-kept")
class GateKept(Message):
    """The refusal of a command after which ``pull`` would have fewer blockers, which the commenter may not waive."""

    failed: ClassVar[bool] = True

    pull: IssueId

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].gate_kept(
            pull=audience.render_item_link(self.pull), repository=audience.render_repo_name(self.pull.repo)
        )


def find_items_affected_by_regrouping(regrouped: Iterable[IssueId], state: State) -> Iterator[IssueId]:
    """Yield the items whose blockers may depend on the role of ``regrouped``, and the pull requests that close them."""
    work = build_work_for_readers(state, None)
    starts = set[IssueId]()
    for item in regrouped:
        for member in (
            item,
            *work.get_neighbours(item).named,
            *find_reachable(item, work.list_parts_inheriting_blockers),
        ):
            starts.add(member)
            starts.update(*map(work.find_stated_dependents, work.list_item_and_duplicates(member)))
    for item in sorted(starts.union(*(find_reachable(start, work.list_parts_inheriting_blockers) for start in starts))):
        yield item
        yield from (link.source for link in state.list_links_in_effect(item) if link.relation is Relation.CLOSES)


def collect_merge_blockers(pull: IssueId, state: State) -> set[object]:
    """Return what keeps ``pull`` from merging: its open dependencies as they are named, and its unresolved
    references.
    """
    work = build_work_for_readers(state, pull.repo)
    items = {
        dependency.named
        for dependency, _ in find_merge_dependencies(pull, work)
        if work.is_blocked_by(pull, dependency)
    }
    return {*items, *(reference.words for reference in list_unresolved_merge_blocker_references(pull, work))}
