"""Keeps an upgrade of ecos from copying old dependencies to GitHub.

A part's dependency on its own plan is not copied. If the upgrade reads the plan again and the item is no
longer a part of it, that dependency would be copied now, although nobody wrote anything.
"""

from bot.basics.vocabulary import Index, Instant, Relation
from bot.features.plans.native.mirror_rules import should_mirror
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import Inbound, TextRereadDue
from bot.record.kind import Fact, kind
from bot.record.link import Link
from bot.record.log_text import LogFormatter
from bot.state import graph
from bot.state.model import State
from bot.state.native_relations import NO_NATIVE_RELATION


@kind("mirror-postponed")
class MirrorPostponed(Fact):
    """The fact that ``link`` is copied to GitHub only once a new text or a command states it."""

    link: Link

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        graph.record_mirror_undone(branch, self.link, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the upgrade does not copy to GitHub that {log.format_link(self.link)}"


def postpone_mirrors(inbound: Inbound, situation: Situation) -> Decision:
    """Postpone the mirroring of dependencies near a plan whose entries are read again, if they are not mirrored yet."""
    if not isinstance(inbound, TextRereadDue) or not inbound.for_entries:
        return EMPTY_DECISION
    state = situation.known
    linked_items = {
        end for link in state.list_links_in_effect(inbound.origin.item) for end in (link.source, link.target)
    }
    facts = tuple(
        MirrorPostponed(link)
        for link in sorted({link for item in linked_items for link in state.list_links_in_effect(item)})
        if link.relation is Relation.DEPENDS_ON
        if state.links[link].native == NO_NATIVE_RELATION and should_mirror(link, state)
    )
    return Decision(facts) if facts else EMPTY_DECISION
