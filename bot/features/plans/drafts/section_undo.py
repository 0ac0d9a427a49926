"""Carries out `/ecos undo` for a section of an issue's body, and for the links that its approval has made. Pure.

A section that somebody edited belongs to that person, and stays.
"""

from collections.abc import Iterator
from functools import partial

from bot.basics.vocabulary import IssueId
from bot.features.plans.drafts.details import SECTION_ASPECTS, SectionEnd, SectionEnded
from bot.features.plans.drafts.facts import SectionDeclined
from bot.features.plans.drafts.handlers import APPROVAL_PERMISSION
from bot.features.plans.drafts.messages import SectionRemoved
from bot.features.plans.drafts.new_links import list_links_of_last_approval
from bot.features.plans.drafts.purposes import get_purpose_definition
from bot.features.plans.drafts.table import SECTION_TABLES
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.undoable_acts import UndoableAct, UndoHandler
from bot.record.draft import DraftPurpose
from bot.record.link import Link
from bot.record.link_facts import LinkDeclinedByCommand
from bot.state.model import State
from bot.state.visibility import may_readers_know


def _list_undoable_section(purpose: DraftPurpose, item: IssueId, state: State) -> Iterator[UndoableAct]:
    """Yield the section of ``item`` as an act if ecos wrote it and no person has edited it, or if it made links."""
    if item not in SECTION_TABLES[purpose].of(state):
        return
    declarations = (state.links[link].declaration for link in _list_links_of_section(purpose, item, state))
    times = [declaration.at for declaration in declarations if declaration]
    last_write = state.written_aspects.get((item, SECTION_ASPECTS[purpose]))
    if last_write and last_write.text is not None and SectionEnded(SectionEnd.THEIRS) not in last_write.details:
        times.append(last_write.at)
    if times:
        yield UndoableAct(item, get_purpose_definition(purpose).undo_name, max(times))


def _list_links_of_section(purpose: DraftPurpose, item: IssueId, state: State) -> tuple[Link, ...]:
    """List the links that go with the section of ``item``. One to an item that is hidden by now stays."""
    links = list_links_of_last_approval(item, state) if purpose is DraftPurpose.LINK_THEORY else ()
    return tuple(link for link in links if may_readers_know(state, link.source.repo, item.repo))


def _undo_section(purpose: DraftPurpose, act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Have ecos remove the section, and take its links back."""
    links = _list_links_of_section(purpose, act.item, situation.known)
    unlinked = (LinkDeclinedByCommand(link, speaker.provenance, undoes_draft=True) for link in links)
    declined = SectionDeclined(act.item, speaker.provenance, purpose)
    return CommandAnswer(SectionRemoved(act.item, purpose, len(links)), (declined, *unlinked))


REVERSALS = tuple(
    UndoHandler(
        partial(_list_undoable_section, purpose),
        partial(_undo_section, purpose),
        needed=APPROVAL_PERMISSION,
        further_links=partial(_list_links_of_section, purpose),
    )
    for purpose in SECTION_TABLES
)
