"""How ecos writes the section in an issue's body: its text, and what the receipt says about it.

The whole section is removed when one of the repositories that it names may not be named there any more.
"""

from dataclasses import replace

from bot.features.drafts.facts import ASPECTS, SectionEnd, SectionEnded
from bot.features.drafts.lines.write import rested
from bot.features.drafts.purposes import PURPOSES
from bot.features.drafts.section import Plan, section, settle_section
from bot.features.drafts.table import SECTIONS, Section
from bot.features.drafts.texts import TEXTS
from bot.github.writes.task import Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.log_text import LogFormatter
from bot.record.action import Refresh
from bot.record.draft import DraftPurpose
from bot.record.payload import Done
from bot.state.kept import MaintainedAspect
from bot.state.model import State
from bot.text.section import digest


def _section(action: Refresh, state: State) -> Section | None:
    return SECTIONS[DraftPurpose(action.aspect)].of(state).get(action.item)


def section_text(action: Refresh, audience: Audience) -> str | None:
    """The section's text; ``None`` if there should be none, or if its words are erased."""
    section = _section(action, audience.state)
    if section is None or not all(map(audience.can_name_repo, section.names)):
        return None
    audience.named.update(section.names)
    return audience.words(section.body)


def worded(task: Task, action: Refresh, audience: Audience) -> Task:
    """``task`` with its section, and with what was written last: an approval is valid until its text was written."""
    text = section_text(action, audience)
    section = _section(action, audience.state)
    own = audience.state.own.get((action.item, action.aspect))
    wrote = own.text if own else None
    approved = section is not None and section.by_hand and text is not None
    by_hand = approved and text is not None and wrote != digest(text)
    noticed = own is not None and SectionEnded(SectionEnd.UNPLACED) in own.details
    notice = None if noticed else str(TEXTS[audience.language].unplaced(purpose=action.aspect))
    return replace(task, text=text, plan=Plan(wrote, by_hand, notice))


def _stands(done: Done) -> bool | None:
    """Whether the section exists after a receipt; ``None`` (as before) if a person edited it or it did not fit."""
    if done.text is not None:
        return True
    return False if SectionEnded(SectionEnd.GONE) in done.details else None


def _describe(action: Refresh, log: LogFormatter) -> str:
    return (
        f"update the {PURPOSES[DraftPurpose(action.aspect)].undo} of {log.format_item(action.item)}"
    )


KEPT = tuple(
    MaintainedAspect(ASPECTS[purpose], _stands, body=SECTIONS[purpose]) for purpose in SECTIONS
)

_WRITE = WriteKind(
    action=Refresh,
    target=make_item_target("body"),
    urgency=Urgency.ANSWER,
    late_duplicate=LateWriteHarm.STALE,
    perform=section,
    settle=settle_section,
    describe=_describe,
    rested=rested,
    worded=worded,
    shown=lambda action, audience: section_text(action, audience) or "(no section)",
)
WRITES = tuple(replace(_WRITE, aspect=aspect) for aspect in ASPECTS.values())
"""All rows have the same target, so the sections of an issue are written one after the other."""
