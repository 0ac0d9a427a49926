"""How people take back the section of an issue's body. One that somebody edited belongs to that person, and stays."""

from collections.abc import Iterator
from functools import partial

from bot.features.drafts.facts import ASPECTS, SectionDeclined, SectionEnd, SectionEnded
from bot.features.drafts.meanings import JUDGING
from bot.features.drafts.messages import SectionRemoved
from bot.features.drafts.purposes import PURPOSES
from bot.features.drafts.table import SECTIONS
from bot.orchestrator.inputs.command_answer import Answer, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.reversal import Act, Reversal
from bot.record.draft import Purpose
from bot.state.model import State
from bot.vocabulary import IssueId


def _written(purpose: Purpose, item: IssueId, known: State) -> Iterator[Act]:
    own = known.own.get((item, ASPECTS[purpose]))
    if item not in SECTIONS[purpose].of(known) or own is None or own.text is None:
        return
    if SectionEnded(SectionEnd.THEIRS) not in own.details:
        yield Act(item, PURPOSES[purpose].undo, own.at)


def _take_back(purpose: Purpose, act: Act, speaker: Speaker, situation: Situation) -> Answer:
    declined = SectionDeclined(act.item, speaker.provenance, purpose)
    return Answer(SectionRemoved(act.item, purpose), (declined,))


REVERSALS = tuple(
    Reversal(partial(_written, purpose), partial(_take_back, purpose), needed=JUDGING)
    for purpose in Purpose
)
