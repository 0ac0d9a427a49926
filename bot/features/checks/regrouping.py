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
from bot.work.graph import reached
from bot.work.status import for_readers


@kind("gate-kept")
class GateKept(Message):
    """A command was refused: ``pull`` would wait for less, and the commenter may not waive that."""

    failed: ClassVar[bool] = True

    pull: IssueId


def find_items_below(regrouped: Iterable[IssueId], state: State) -> Iterator[IssueId]:
    """Yield the items whose blockers may depend on the role of ``regrouped``, and the pull requests that close them."""
    work = for_readers(state, None)
    starts = set[IssueId]()
    for item in regrouped:
        for member in (item, *work.near(item).named, *reached(item, work.heirs)):
            starts.add(member)
            starts.update(*map(work.needed_by, work.stood_for(member)))
    for item in sorted(starts.union(*(reached(start, work.heirs) for start in starts))):
        yield item
        yield from (
            link.source for link in state.links_at(item) if link.relation is Relation.CLOSES
        )


def collect_holds(pull: IssueId, state: State) -> set[object]:
    """Collect what keeps ``pull`` from merging: the items as they are named, and the unresolved words."""
    work = for_readers(state, pull.repo)
    items = {needed.named for needed, _ in work.to_merge(pull) if work.holds_up(pull, needed)}
    return {*items, *(reference.words for reference in work.unresolved_to_merge(pull))}


def _render_refusal(message: GateKept, audience: Audience) -> str:
    return TEXTS[audience.language].gate_kept(
        pull=audience.name(message.pull), repository=audience.repository(message.pull.repo)
    )


WORDING = MessageRenderer(GateKept, _render_refusal)
