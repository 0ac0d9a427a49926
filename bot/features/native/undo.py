"""Undoes a relation that ecos made on GitHub. Its link stays."""

from collections.abc import Iterator

from bot.features.native.facts import MirrorDeclined
from bot.features.native.texts import MirrorRemoved
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.reversal import UndoableAct, UndoHandler, find_link_stated_time
from bot.state.model import State
from bot.vocabulary import IssueId, Relation

_NAMES = {Relation.PART_OF: "sub-issue", Relation.DEPENDS_ON: "dependency"}


def _made(item: IssueId, known: State) -> Iterator[UndoableAct]:
    for link in known.list_links_in_effect(item):
        record = known.links[link]
        # A relation belongs to the parent, or to the blocked issue. It belongs to the other end too only if the
        # thread of that end states the link.
        home = link.target if link.relation is Relation.PART_OF else link.source
        here = item == home or find_link_stated_time(item, link, known) is not None
        if here and record.native.is_made_by_ecos and record.is_confirmed_by_text_or_command:
            yield UndoableAct(item, _NAMES[link.relation], record.native.made_at, link)


def _take_back(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    assert act.link is not None, "each of these acts shows a link"
    return CommandAnswer(MirrorRemoved(act.link), (MirrorDeclined(act.link, speaker.provenance),))


REVERSAL = UndoHandler(_made, _take_back)
