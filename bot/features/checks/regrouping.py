"""Tells whether a command would open a gate by changing what is a part or a duplicate of what.

``/ecos untrack`` ends the entries of a plan, and a blocker that becomes a parent blocks no more. Both take the right to
waive the check. Pure.
"""

from collections.abc import Iterable, Iterator
from typing import ClassVar

from bot.features.checks.verdict import TEXTS
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.model import State
from bot.vocabulary import IssueId, Relation
from bot.work.graph import find_reachable
from bot.work.status import build_work_for_readers


@kind("gate-kept")
class GateKept(Message):
    """A command was refused: ``pull`` would wait for less, and the commenter may not waive that."""

    failed: ClassVar[bool] = True

    pull: IssueId


def find_items_below(regrouped: Iterable[IssueId], state: State) -> Iterator[IssueId]:
    """Yield the items whose blockers may depend on the role of ``regrouped``, and the pull requests that close them."""
    work = build_work_for_readers(state, None)
    starts = set[IssueId]()
    for item in regrouped:
        for member in (
            item,
            *work.get_neighbours(item).named,
            *find_reachable(item, work.list_inheriting_parts),
        ):
            starts.add(member)
            starts.update(*map(work.find_stated_dependents, work.list_item_and_duplicates(member)))
    for item in sorted(
        starts.union(*(find_reachable(start, work.list_inheriting_parts) for start in starts))
    ):
        yield item
        yield from (
            link.source
            for link in state.list_links_in_effect(item)
            if link.relation is Relation.CLOSES
        )


def collect_holds(pull: IssueId, state: State) -> set[object]:
    """Collect what keeps ``pull`` from merging: the items as they are named, and the unresolved words."""
    work = build_work_for_readers(state, pull.repo)
    items = {
        needed.named
        for needed, _ in work.find_merge_dependencies(pull)
        if work.is_blocked_by(pull, needed)
    }
    return {*items, *(reference.words for reference in work.list_unresolved_merge_references(pull))}


def _render_refusal(message: GateKept, audience: Audience) -> str:
    return TEXTS[audience.language].gate_kept(
        pull=audience.render_item_link(message.pull),
        repository=audience.render_repo_name(message.pull.repo),
    )


WORDING = MessageRenderer(GateKept, _render_refusal)
