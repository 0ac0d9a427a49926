"""Lets `/ecos undo` remove a native relation that ecos made on GitHub. The link that it mirrored stays."""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId, Relation
from bot.features.plans.native.facts import MirrorDeclined
from bot.features.plans.native.texts import MirrorRemoved
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.undoable_acts import UndoableAct, UndoHandler, find_link_stated_time
from bot.state.model import State

_RELATION_NAMES = {Relation.PART_OF: "sub-issue", Relation.DEPENDS_ON: "dependency"}


def _list_undoable_relations(item: IssueId, state: State) -> Iterator[UndoableAct]:
    """Yield the native relations that ecos created and that can be undone in the thread of ``item``."""
    for link in state.list_links_in_effect(item):
        record = state.links[link]
        # A relation belongs to the parent, or to the blocked issue. It belongs to the other end too only if the
        # thread of that end states the link.
        owning_item = link.target if link.relation is Relation.PART_OF else link.source
        belongs_to_item = item == owning_item or find_link_stated_time(item, link, state) is not None
        if belongs_to_item and record.native.is_made_by_ecos and record.is_confirmed_by_text_or_command:
            yield UndoableAct(item, _RELATION_NAMES[link.relation], record.native.made_at, link)


def _undo_relation(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Answer `/ecos undo` by recording that the speaker declines the relation, so that ecos removes it."""
    assert act.link is not None, "each of these acts shows a link"
    return CommandAnswer(MirrorRemoved(act.link), (MirrorDeclined(act.link, speaker.provenance),))


REVERSAL = UndoHandler(_list_undoable_relations, _undo_relation)
