"""Lets ``/ecos unlink`` overrule a dependency that only the order of a plan implies.

The overruling lasts through edits of the plan, since each ticked box is an edit.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.plans.links.commands import Unlink
from bot.features.plans.links.texts import TEXTS
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import Speaker
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import render_link_command
from bot.record.kind import Fact, kind
from bot.record.link import Link, Provenance
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.message import Message
from bot.state.feature_tables.plans import OVERRULED_PREDECESSORS
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.work.status import build_work_for_readers
from bot.work.status_inputs import find_items_to_read_for_status


@kind("order-overruled")
class SequenceOverruled(Fact):
    """Records that the source of ``link`` need not wait for its target, although a plan's order says so."""

    link: Link
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        before = OVERRULED_PREDECESSORS.of(branch).get(self.link.source, ())
        OVERRULED_PREDECESSORS.put(branch, self.link.source, tuple(sorted({*before, self.link.target})), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} overruled the order by which {log.format_link(self.link)}"


@kind("overruling-confirmed")
class OverrulingConfirmed(Message):
    """The reply that confirms that a plan's order no longer makes the source of ``link`` wait."""

    link: Link

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].order_overruled(
            later=audience.render_item_link(self.link.source),
            earlier=audience.render_item_link(self.link.target),
            again=render_link_command(self.link, audience),
        )


def is_implied_only_by_sequence(link: Link, speaker: Speaker, state: State) -> bool:
    """Return whether the speaker sees a plan whose order alone makes the source of ``link`` wait for its target."""
    work = build_work_for_readers(state, speaker.repository.id if speaker.repository else None)
    return any(
        dependency.sequence and dependency.item == link.target
        for dependency in work.find_direct_dependencies(link.source)
    )


def list_sequence_keys(command: Unlink, here: IssueId | None, state: State) -> Iterator[str]:
    """Yield the state keys that a decision must read for :func:`is_implied_only_by_sequence`."""
    waiting_item = here
    if mention := command.target if command.inverse else command.source:
        repository = state.repositories.get(here.repo) if here else None
        resolved = name_lookup.look_up_mention(mention, repository.snapshot if repository else None, state)
        waiting_item = resolved[1] if resolved else None
    if waiting_item is not None and build_work_for_readers(state, None).find_predecessors_in_plan_sequence(
        waiting_item
    ):
        yield from map(make_item_key, find_items_to_read_for_status(waiting_item, state))
